package io.quorate.cli.command.standby;

import static io.quorate.cli.command.TwoClusters.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.TwoClusters;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Primaries that were restored from a backup of their disk and took writes, and whose standbys were then promoted. Each test has its own
 * shard. Every standby has five entries that its primary has lost.
 */
@Tag("integration")
class DivergedStandbyTest {
    private static final int FORGOTTEN = 5;

    /** The number of entries that each primary takes after it is restored. */
    private static final Map<String, Integer> WRITTEN = new TreeMap<>(
            Map.of("longer", 20, "shorter", 2, "equal", 0, "unchanged", 0, "truncated", 20, "unreachable", 2));

    @TempDir
    private static Path directory;

    private static TwoClusters two;

    @BeforeAll
    static void diverge() throws IOException {
        two = new TwoClusters(directory, 1, "", "");
        two.found();
        Map<String, Lsn> shared = new TreeMap<>();
        for (String shard : WRITTEN.keySet()) {
            two.atA("shards create " + shard + " --replicas 1");
            two.atB("standby create " + shard + " --replicas 1");
            two.atA("standby attach " + shard + " " + two.b.address(1));
            shared.put(shard, put(shard, "shared", 1));
        }
        shared.forEach(DivergedStandbyTest::awaitConfirmed);
        Path disk = directory.resolve("a/n1");
        two.a.stopAll();
        copy(disk, directory.resolve("backup"));
        two.a.start(1);
        WRITTEN.keySet().forEach(shard -> put(shard, "forgotten", FORGOTTEN));
        WRITTEN.keySet().forEach(shard -> awaitSent(shard, two.a));
        two.a.stopAll();
        long end = two.b.replicas("equal").get(0).status().applied().value();
        two.b.stopAll();
        Files.move(disk, directory.resolve("broken"));
        Files.move(directory.resolve("backup"), disk);
        Files.delete(disk.resolve("PLACE")); // as an operator does to start a node on a copy
        two.a.start(1);
        WRITTEN.put("equal", (int) (end - put("equal", "restored", 0).value()));
        WRITTEN.forEach((shard, count) -> put(shard, "restored", count));
        two.a.stopAll();
        two.b.start(1);
        WRITTEN.keySet().forEach(shard -> two.atB("standby promote " + shard + " --yes"));
        two.b.replicas("truncated").get(0).checkpoint(PATIENCE).join();
        two.b.stopAll();
        two.b.start(1);
        two.a.start(1);
        WRITTEN.keySet()
                .forEach(shard -> await().atMost(PATIENCE)
                        .until(() -> primary(shard).shipping().standing().fork().isPresent()));
    }

    @AfterAll
    static void stop() throws IOException {
        two.close();
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    private static ManagedShard primary(String shard) {
        return two.a.replicas(shard).get(0);
    }

    /** Returns the LSN of the last entry. */
    private static Lsn put(String shard, String prefix, int count) {
        two.atA("kv scan " + shard); // waits for a leader
        Lsn last = primary(shard).status().applied();
        for (int i = 0; i < count; i++) {
            Bytes key = Bytes.utf8(prefix + i);
            LogRecord record = LogRecord.sessionless(
                    EntryKind.USER, KvCommand.put(key, key).encode());
            last = ((Committed) primary(shard)
                            .append(record, WriteConcern.MAJORITY, PATIENCE)
                            .join())
                    .lsn();
        }
        return last;
    }

    private static void awaitSent(String shard, LocalCluster from) {
        TwoClusters.awaitAll("standby list " + shard + " --server " + from.address(1));
    }

    private static void awaitConfirmed(String shard, Lsn lsn) {
        await().atMost(PATIENCE)
                .until(() -> primary(shard).slots().get(0).slot().confirmed().equals(lsn));
        awaitSent(shard, two.a);
    }

    private static CommandRun rejoin(String shard) {
        return CommandRun.of(("standby rejoin " + shard + " --yes --json --timeout 60s --save "
                        + directory.resolve(shard) + " --server " + two.a.address(1))
                .split(" "));
    }

    /** Checks that the file has every entry that only the restored primary had, and returns what the command printed. */
    private static JsonNode assertSaved(String shard) throws IOException {
        CommandRun run = rejoin(shard);
        assertThat(run.status()).as("%s", run).isZero();
        List<String> expected = IntStream.range(0, WRITTEN.get(shard))
                .mapToObj(i -> "restored" + i)
                .toList();
        assertThat(Files.readAllLines(directory.resolve(shard)).stream().map(DivergedStandbyTest::keyIn))
                .containsExactlyElementsOf(expected);
        return LocalCluster.ONE_OBJECT.readTree(run.out());
    }

    private static String keyIn(String line) {
        return line.replaceAll(".*((restored|shared)\\d+).*", "$1");
    }

    private static void assertFollows(String shard) {
        awaitSent(shard, two.b);
        assertThat(two.a.digest(shard)).isEqualTo(two.b.digest(shard));
    }

    private static void assertAttachIsRefusedUntilItRejoins(String shard) throws IOException {
        String before = two.a.digest(shard);
        two.atB("standby attach " + shard + " " + two.a.address(1));
        String list = await().atMost(PATIENCE)
                .until(
                        () -> two.atB("standby list " + shard),
                        text -> text.matches("(?s).*(differ|, 0 entries behind).*"));
        assertThat(list).contains("the logs differ", "standby rejoin");
        assertThat(two.a.digest(shard)).isEqualTo(before);

        assertThat(assertSaved(shard).path("exact").asBoolean()).isTrue();
        assertFollows(shard);
    }

    @Test
    void rejoinSavesTheEntriesFromBeforeThePromotionToo() throws IOException {
        assertThat(assertSaved("longer").path("exact").asBoolean()).isTrue();
    }

    @Test
    void aFormerPrimaryThatIsShorterThanItsSuccessorIsNotAttachedOverItsOwnEntries() throws IOException {
        assertAttachIsRefusedUntilItRejoins("shorter");
    }

    @Test
    void aFormerPrimaryThatEndsAtThePromotionIsNotAttachedOverItsOwnEntries() throws IOException {
        assertThat(primary("equal").shipping().standing().fork())
                .contains(primary("equal").status().applied());
        assertAttachIsRefusedUntilItRejoins("equal");
    }

    @Test
    void aRestoredPrimaryThatTookNoWritesFollowsWithoutRejoining() {
        assertThat(rejoin("unchanged").out()).contains("has nothing that its successor lacks");
        two.atB("standby attach unchanged " + two.a.address(1));
        assertFollows("unchanged");
    }

    @Test
    void allUnconfirmedEntriesAreSavedIfTheSuccessorsLogIsTruncated() throws IOException {
        assertThat(assertSaved("truncated").path("exact").asBoolean()).isFalse();
    }

    @Test
    void allUnconfirmedEntriesAreSavedIfTheSuccessorIsGone() throws IOException {
        two.atB("shards remove unreachable --yes");
        await().atMost(PATIENCE)
                .until(() -> CommandRun.of("status", "--server", two.a.address(1))
                        .out()
                        .contains("was removed since"));
        assertThat(assertSaved("unreachable").path("exact").asBoolean()).isFalse();
        assertThat(two.atA("salvage list")).contains("a successor that had been removed");
    }
}
