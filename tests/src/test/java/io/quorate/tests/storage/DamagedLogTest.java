package io.quorate.tests.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.raft.NodeConfig;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.RaftOnly;
import io.quorate.tests.cluster.Replicas;
import io.quorate.tests.cluster.SmallSegments;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A disk that changes what lies in the log of a leader that runs, where it has to be read again for a follower that was away. */
@Tag("integration")
@RaftOnly("damages the segments of Ratis' log")
class DamagedLogTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    /** Small segments, of which few stay in memory, and all on the disk while the follower lacks them. */
    private static NodeConfig rememberingLittle(NodeConfig config) {
        return config.withRaft(SmallSegments.keeping(40, 1L << 30)).withCheckpoints(Duration.ofDays(1), 1L << 40);
    }

    private static void fill(ManagedShard leader, int appends) {
        Bytes payload = Bytes.wrap(new byte[12_000]);
        for (int i = 0; i < appends; i++) {
            assertThat(leader.append(LogRecord.sessionless(EntryKind.USER, payload), WriteConcern.MAJORITY, PATIENCE)
                            .join())
                    .isInstanceOf(Committed.class);
        }
    }

    private InProcessCluster cluster() {
        return new InProcessCluster(directory, List.of(Ledger::new), DamagedLogTest::rememberingLittle);
    }

    /** Whatever the others have on their disks. */
    @Test
    void whoLacksWhatItsLeaderCannotReadIsSentTheState() throws IOException {
        try (InProcessCluster cluster = cluster()) {
            ShardDescriptor shard = cluster.found(3, "s1", Ledger.NAME);
            String away = cluster.follower(shard);
            cluster.stop(away);
            String damaged = cluster.awaitLeader(shard);
            fill(cluster.shard(damaged, shard), 200);
            String[] segments = damageSegments(cluster.directory(damaged));

            cluster.start(away);

            Awaitility.await("complaint")
                    .atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(
                                    cluster.shard(damaged, shard).status().health())
                            .hasValueSatisfying(why -> assertThat(why)
                                    .containsAnyOf(segments)
                                    .contains("cannot be read here", "quorate repair --scrub")));
            fill(cluster.leader(shard), 10);
            Replicas.assertEqualState(cluster, shard);
            assertThat(cluster.awaitLeader(shard)).isEqualTo(damaged);

            fill(cluster.leader(shard), 100);
            cluster.leader(shard).checkpoint(PATIENCE).join();
            Awaitility.await("the damage is purged")
                    .atMost(PATIENCE)
                    .until(() -> cluster.shard(damaged, shard).status().health().isEmpty());
        }
    }

    @Test
    void aLogWithoutEntriesIsNotDamaged() {
        try (InProcessCluster cluster = cluster()) {
            ShardDescriptor shard = cluster.found(1, "s1", Ledger.NAME);
            cluster.define("n2");
            cluster.start("n2");
            cluster.open("n2", shard);

            assertThat(cluster.shard("n2", shard).status().health()).isEmpty();
        }
    }

    /** All that are closed: which of them the leader has in memory depends on how often it has tried to send them. */
    private static String[] damageSegments(Path node) throws IOException {
        String[] segments;
        try (Stream<Path> files = Files.walk(node)) {
            segments = files.filter(file -> file.getFileName().toString().matches("log_\\d+-\\d+"))
                    .map(Path::toString)
                    .toArray(String[]::new);
        }
        for (String segment : segments) {
            try (RandomAccessFile file = new RandomAccessFile(segment, "rw")) {
                file.seek(file.length() / 2);
                int before = file.read();
                file.seek(file.length() / 2);
                file.write(before ^ 1);
            }
        }
        return segments;
    }
}
