package io.quorate.statemachine.node.lineage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.node.lineage.core.Declaration;
import io.quorate.statemachine.node.lineage.core.Family;
import io.quorate.statemachine.node.lineage.core.FamilyKey;
import io.quorate.statemachine.node.lineage.core.Side;
import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.LogHistory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LineageFileTest {
    private static final String VERSION_1 = """
            QUORATE-LINEAGE 1 ad08e7a1
            {"items":[{"key":{"shard":"s","root":"00000000-0000-0000-0000-000000000007"},"family":{"sites":[{"side":{"clus\
            ter":"00000000-0000-0000-0000-000000000001","shard":"s"},"stamp":1,"addresses":["a:1"]}],"presences":[{"side":\
            {"cluster":"00000000-0000-0000-0000-000000000001","shard":"s"},"generation":2,"stamp":2,"guarded":true,"held":\
            true,"removedUpTo":1}],"links":[{"standby":{"cluster":"00000000-0000-0000-0000-000000000002","shard":"t"},"sta\
            mp":3,"attachment":{"primary":{"cluster":"00000000-0000-0000-0000-000000000001","shard":"s"},"generation":1,"s\
            lot":"standby","addresses":["http://b:80"]},"stage":"IDLE"}],"promotions":[{"side":{"cluster":"00000000-0000-0\
            000-0000-000000000002","shard":"t"},"generation":1,"history":"AAIAAAAAAAAAAAAAAAAAAAAHAAAAAAAAAAAAAAAAAAAAAAAA\
            AAAAAAAACAAAAAAAAAAFAA==","stamp":4}],"copies":["AAIAAAAAAAAAAAAAAAAAAAAHAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAACQAAA\
            AAAAAAGAA=="]}}]}
            """;

    private final FamilyKey key = new FamilyKey(new ShardId("s"), new UUID(0, 7));

    @TempDir
    private Path directory;

    private static Family family() {
        Side a = new Side(new ClusterId(new UUID(0, 1)), new ShardId("s"));
        Side b = new Side(new ClusterId(new UUID(0, 2)), new ShardId("t"));
        LogHistory first = LogHistory.of(new UUID(0, 7));
        Family.Attachment attachment = new Family.Attachment(a, 1, "standby", List.of("http://b:80"), false);
        return new Family(
                List.of(new Family.Site(a, 1, List.of("a:1"))),
                List.of(new Family.Presence(a, 2, 2, true, true, 1)),
                List.of(new Family.Link(b, 3, attachment, Family.Stage.IDLE)),
                List.of(new Family.Promotion(b, 1, first.promoted(new UUID(0, 8), new Lsn(5), false), 4)),
                List.of(first.promoted(new UUID(0, 9), new Lsn(6), false)),
                List.of());
    }

    private LineageStore load() throws IOException {
        LineageStore store = new LineageStore();
        new LineageFile(directory, store).load();
        return store;
    }

    @Test
    void version1IsWrittenAndRead() throws IOException {
        LineageStore store = load();
        store.add(new Lineage(List.of(new Lineage.Item(key, family()))));

        assertThat(new LineageFile(directory, store).flush()).isTrue();
        assertThat(directory.resolve("LINEAGE")).hasContent(VERSION_1);
        assertThat(load().get(key)).isEqualTo(family());
    }

    @Test
    void aDamagedFileIsKeptAndTheNodeStartsWithoutIt() throws IOException {
        Files.writeString(directory.resolve("LINEAGE"), VERSION_1.replace("a:1", "a:2"));

        assertThat(load().isEmpty()).isTrue();
        assertThat(directory.resolve("LINEAGE.damaged")).exists();
    }

    @Test
    void aChangeTakesEffectWhileItCannotBeWrittenAndIsWrittenLater() throws IOException {
        LineageStore store = new LineageStore();
        LineageFile file = new LineageFile(directory.resolve("absent"), store);
        store.add(new Lineage(List.of(new Lineage.Item(key, family()))));

        assertThat(file.flush()).isFalse();
        assertThat(store.get(key)).isEqualTo(family());
        Files.createDirectory(directory.resolve("absent"));
        assertThat(file.flush()).isTrue();
    }

    @Test
    void declarationsKeepTheirStoredFormAndMayBeAbsent() {
        String side = "{\"cluster\":\"00000000-0000-0000-0000-000000000001\",\"shard\":\"s\"}";
        String released = "{\"sites\":[],\"presences\":[],\"links\":[],\"promotions\":[],\"copies\":[]";
        String declared = released + ",\"declarations\":[{\"side\":" + side
                + ",\"item\":\"LOSSES\",\"subject\":\"\",\"stamp\":7,\"value\":2,\"example\":\"damage\"}]}";

        assertThat(LineageFile.print(Family.EMPTY)).isEqualTo(released + "}");
        assertThat(LineageFile.parse(released + "}", Family.class)).isEqualTo(Family.EMPTY);
        assertThat(LineageFile.print(LineageFile.parse(declared, Family.class))).isEqualTo(declared);
        assertThat(Stream.of(Declaration.Item.values()).map(Enum::name))
                .contains(
                        "VOTERS",
                        "FILES",
                        "LOSSES",
                        "RECOVERED_STANDBY",
                        "RESTORED",
                        "SPLIT",
                        "REPORTED",
                        "GIVEN_UP",
                        "REPLACED",
                        "OF_COPY",
                        "ARBITER");
    }
}
