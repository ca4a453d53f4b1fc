package io.quorate.tests.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.raft.NodeConfig;
import io.quorate.statemachine.raft.RatisSettings;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.Replicas;
import io.quorate.tests.cluster.StripedCluster;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The node n3 misses more log than the readers' window, and the other two restart meanwhile. */
@Tag("integration")
public class AbsentMemberTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> PRESENT = List.of("n1", "n2");

    private final Random random = new Random(1);
    private InProcessCluster cluster;
    private ShardDescriptor shard;
    private long reserveBytes = 64 << 20;
    private long lastOfAbsent;

    @TempDir
    private Path directory;

    private NodeConfig configure(NodeConfig config) {
        return config.withRaft(RatisSettings.manyShards())
                .withCheckpoints(Duration.ofDays(1), 1L << 40)
                .withDiskReserve(reserveBytes);
    }

    @BeforeEach
    void missWrites() {
        cluster = new InProcessCluster(directory, List.of(Ledger::new), this::configure);
        shard = cluster.found(3, "s1", Ledger.NAME);
        write(4);
        Replicas.awaitSameLsn(cluster, shard);
        lastOfAbsent = cluster.shard("n3", shard).status().appliedIndex();
        cluster.stop("n3");
        write(28);
        checkpoint();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void write(int quarterMebibytes) {
        for (int i = 0; i < quarterMebibytes; i++) {
            byte[] payload = new byte[256 << 10];
            random.nextBytes(payload);
            LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.wrap(payload));
            StripedCluster.patiently("a write commits")
                    .pollDelay(Duration.ZERO)
                    .until(() -> Replicas.leader(cluster, shard)
                                    .append(record, WriteConcern.MAJORITY, TIMEOUT)
                                    .join()
                            instanceof Committed);
        }
    }

    private void checkpoint() {
        Replicas.awaitSameLsn(cluster, shard);
        PRESENT.forEach(node -> cluster.shard(node, shard).checkpoint(TIMEOUT).join());
    }

    private void restartAndWrite() {
        PRESENT.forEach(cluster::stop);
        PRESENT.forEach(cluster::start);
        write(1);
    }

    private boolean reachesAbsent(String node) {
        return Replicas.firstLoggedIndex(cluster, node, shard) <= lastOfAbsent + 1;
    }

    @Test
    void theMemberCatchesUpFromTheLogWhichThenGoesWithoutAWrite() {
        restartAndWrite();
        checkpoint();
        assertThat(PRESENT).allMatch(this::reachesAbsent);

        cluster.start("n3");
        Replicas.assertEqualState(cluster, shard);
        assertThat(reachesAbsent("n3")).as("n3 has received no checkpoint").isTrue();
        StripedCluster.patiently("the log is released")
                .atMost(Duration.ofSeconds(30))
                .until(() -> PRESENT.stream().noneMatch(this::reachesAbsent));
    }

    @Test
    void theLogIsGivenUpWhileWritesStillFindRoom() throws IOException {
        reserveBytes = Files.getFileStore(directory).getUsableSpace() / 3 * 2;
        restartAndWrite();

        StripedCluster.patiently("the log is given up")
                .atMost(Duration.ofSeconds(30))
                .until(() -> PRESENT.stream().noneMatch(this::reachesAbsent));
        write(1);
        cluster.start("n3");
        Replicas.assertEqualState(cluster, shard);
    }
}
