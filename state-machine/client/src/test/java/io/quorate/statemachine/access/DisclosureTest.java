package io.quorate.statemachine.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DisclosureTest {
    private static final ShardId MINE = new ShardId("mine");
    private static final ShardId THEIRS = new ShardId("theirs");
    private static final Caller READER = new Caller("token all", true, Optional.of(AccessRole.READER));
    private static final Caller TENANT = new Caller(
            "token tenant",
            true,
            Optional.empty(),
            new ShardRoles(Map.of("mine", AccessRole.READER)),
            Optional.empty());

    private final List<String> log = new ArrayList<>();
    private long nowNanos;
    private final Disclosure disclosure = new Disclosure(new NodeId("n1"), log::add, () -> nowNanos);

    @Test
    void aCallerSeesOnlyTheTextsOfShardsThatItMayRead() {
        String message = StoredText.of(MINE, "apple") + StoredText.of(THEIRS, "pear") + StoredText.ofAnyShard("plum");

        assertThat(disclosure.shownTo(READER, message)).isEqualTo(message);
        assertThat(disclosure.shownTo(TENANT, message)).contains("apple").doesNotContain("pear", "plum");
        assertThat(disclosure.shownTo(READER, StoredText.of(ShardId.METADATA, "fig")))
                .doesNotContain("fig");
    }

    @Test
    void theLogHasTheTextOnceUnderTheIdThatTheCallerGets() {
        String message = "failed: " + StoredText.of(THEIRS, "pear\nplum") + "; try again";
        String shown = disclosure.shownTo(TENANT, message);

        assertThat(disclosure.shownTo(TENANT, message)).isEqualTo(shown);
        assertThat(shown).matches("failed: \\(withheld; see \\w{16} in the log of node n1\\); try again");
        assertThat(log)
                .singleElement()
                .asString()
                .contains(shown.split(" ")[3], "token tenant", "pear", "plum")
                .doesNotContain("\n");
    }

    @Test
    void noValueEndsItsMarkEarly() {
        for (String value : List.of(">>", ">>>", "a>", StoredText.of(MINE, "a"), "<<data of mine: ", "\"", "\\")) {
            assertThat(disclosure.shownTo(TENANT, StoredText.of(THEIRS, value + "pear" + value) + "!"))
                    .matches("\\(withheld[^)]*\\)!");
        }
    }

    @Test
    void aTextOfAnotherShardInsideOneOfTheCallersIsWithheld() {
        assertThat(disclosure.shownTo(TENANT, StoredText.of(MINE, "apple " + StoredText.of(THEIRS, "pear"))))
                .contains("apple")
                .doesNotContain("pear");
    }

    @Test
    void aMarkThatWasCutOffEndsWithItsJsonString() {
        Bytes json = Bytes.utf8("{\"a\":\"<<data of theirs: \\\"pear\\\" and \\\\\",\"b\":\"apple\"}");

        assertThat(disclosure.jsonShownTo(TENANT, json).utf8())
                .matches("\\{\"a\":\"\\(withheld[^\"]*\\)\",\"b\":\"apple\"}");
    }

    @Test
    void aFloodIsStillWithheldButNotLoggedUntilTheNextMinute() {
        for (int i = 0; i < 2 * Disclosure.MAX_LINES_PER_MINUTE; i++) {
            assertThat(disclosure.shownTo(TENANT, StoredText.of(THEIRS, "pear" + i)))
                    .doesNotContain("pear");
        }
        assertThat(log).hasSize(Disclosure.MAX_LINES_PER_MINUTE);

        nowNanos += Duration.ofMinutes(1).toNanos();
        disclosure.shownTo(TENANT, StoredText.of(THEIRS, "plum"));
        assertThat(log.getLast()).contains("plum");
    }
}
