package io.quorate.tests.kit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.tests.kit.Scores.Fault;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The kit passes correct upgrades, and names each planted fault. */
class UpgradeCheckTest {
    private static final CommandGenerator COMMANDS =
            oneOf("add ann", "add ann", "add ann", "add bob", "total", "double bob");

    /** Stores the last command. Its second apply version uses another key. */
    private record Last(int version, int movesAt) implements Application {
        @Override
        public String name() {
            return "last";
        }

        @Override
        public int oldestVersion() {
            return 1;
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction state) {
            state.put(Bytes.utf8(state.applyVersion() >= movesAt ? "new" : "old"), entry.payload());
            return ApplyResult.OK;
        }

        @Override
        public Bytes query(Bytes query, StateView state) {
            return Bytes.EMPTY;
        }
    }

    private static CommandGenerator oneOf(String... texts) {
        List<String> all = List.of(texts);
        return random -> Bytes.utf8(all.get(random.nextInt(all.size())));
    }

    private static ApplicationCheck check(
            Supplier<? extends Application> old, Supplier<? extends Application> current) {
        return ApplicationCheck.of(current, COMMANDS)
                .upgradeFrom(old)
                .queries(oneOf("ann", "bob", "?players"))
                .seed(1)
                .histories(8, 50)
                .otherJvms(0);
    }

    @Tag("integration")
    @ParameterizedTest
    @CsvSource({"1, NONE, 2", "2, NONE, 3", "2, NONE, 2", "1, HAS_NO_DIGEST, 2"})
    void aCorrectUpgradePassesThoughItAddsAQueryOrADigest(int from, Fault old, int to) {
        assertThat(check(() -> new Scores(from, old), () -> Scores.release(to))
                        .check()
                        .histories())
                .isEqualTo(8);
    }

    @Tag("integration")
    @ParameterizedTest
    @CsvSource({
        "DROPS_THE_OLD_VERSION, BUILDS_DIFFER, no apply version in common",
        "TAKES_THE_NEW_COMMAND_EARLY, BUILDS_DIFFER, command 'total'",
        "REWORDS_A_RESULT, BUILDS_DIFFER, no such command",
        "REWORDS_AN_ANSWER, BUILDS_DIFFER, points",
        "DROPS_A_QUERY, BUILDS_DIFFER, instead of a refusal",
        "SETS_A_TIMER, BUILDS_DIFFER, timers",
        "TRIMS_EARLY, BUILDS_DIFFER, trimsSinceVersion",
        "HASHES_THE_NEW_FORMAT_EARLY, BUILDS_DIFFER, digest",
        "SAVES_THE_NEW_FORMAT_EARLY, SAVE_NOT_PORTABLE, 'in the old build (1..1), which opened the save of the new build'",
        "CANNOT_READ_THE_OLD_FORMAT, SAVE_NOT_PORTABLE, 'in the new build (1..2), which opened the save of the old build'",
        "MISREADS_THE_OLD_FORMAT, SAVE_NOT_PORTABLE, digest",
        "MIGRATES_ONLY_WHEN_OPENED, RAISE_DIFFERS, from apply version 1 to 2",
        "MIGRATES_ONLY_WHAT_IT_APPLIED, RAISE_DIFFERS, from apply version 1 to 2"
    })
    void aFaultOfAnOwnStateIsNamed(Fault fault, Finding finding, String text) {
        assertThatThrownBy(check(() -> Scores.release(1), () -> new Scores(2, fault))::check)
                .hasMessageContainingAll(text, ".upgradeFrom(...).seed(1L)")
                .isInstanceOfSatisfying(
                        CheckFailedError.class, e -> assertThat(e.finding()).isEqualTo(finding));
    }

    @Test
    void keysMayMoveOnlyOnceTheVersionIsRaised() {
        check(() -> new Last(1, 2), () -> new Last(2, 2)).histories(3, 10).check();

        assertThatThrownBy(check(() -> new Last(1, 2), () -> new Last(2, 1))::check)
                .hasMessageContainingAll("BUILDS_DIFFER", "key 'new'", "at apply version 1");
    }

    @Test
    void everySharedVersionIsCompared() {
        assertThatThrownBy(check(() -> new Last(3, 2), () -> new Last(4, 3))::check)
                .hasMessageContainingAll("BUILDS_DIFFER", "at apply version 2");
    }

    @Test
    void buildsThatAreSwappedOrOfAnotherApplicationAreRefused() {
        assertThatThrownBy(check(() -> new Last(2, 2), () -> new Last(1, 2))::check)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("the old build (1..2) is newer than the new build (1..1)");
        assertThatThrownBy(check(KvApplication::new, () -> new Last(1, 2))::check)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("'kv'", "'last'");
    }
}
