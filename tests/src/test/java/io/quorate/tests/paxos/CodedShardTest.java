package io.quorate.tests.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.Partition;
import io.quorate.tests.cluster.PartitionedPaxos;
import io.quorate.tests.cluster.Replicas;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.WriteConcern;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A Paxos shard on five nodes that splits large entries into three data shares and two parity shares. */
@Tag("integration")
class CodedShardTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int VALUE_BYTES = 512 << 10;
    private static final int VALUES = 8;

    @TempDir
    Path directory;

    private final Random random = new Random(1);
    private final NavigableMap<Lsn, Bytes> acknowledged = new TreeMap<>();

    @Test
    void threeNodesRestoreEveryValueFromTheirSharesWhenTheLeaderAndAnotherAreLost() {
        try (Partition partition = new Partition();
                InProcessCluster cluster = new InProcessCluster(
                                directory, List.of(Ledger::new), UnaryOperator.identity())
                        .using(PartitionedPaxos.ENGINE.with("coding", "3"))) {
            ShardDescriptor shard = cluster.found(5, "s1", Ledger.NAME);
            partition.withholdMissingShares();
            appendValues(cluster, shard);
            List<String> lost = List.of(cluster.awaitLeader(shard), cluster.follower(shard));
            lost.forEach(cluster::stop);
            for (String node : cluster.runningNodes()) {
                assertThat(cluster.shard(node, shard).status().applied())
                        .as("%s has only shares, so it cannot apply", node)
                        .isLessThan(acknowledged.lastKey());
            }

            partition.heal();
            appendValues(cluster, shard); // Three nodes can commit only full copies.
            assertAllHoldEveryValue(cluster, shard);

            lost.forEach(cluster::start);
            appendValues(cluster, shard);
            assertAllHoldEveryValue(cluster, shard);
        }
    }

    private void appendValues(InProcessCluster cluster, ShardDescriptor shard) {
        for (int i = 0; i < VALUES; i++) {
            byte[] value = new byte[VALUE_BYTES + i]; // Not every length divides by three.
            random.nextBytes(value);
            LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.wrap(value));
            AppendOutcome outcome = Awaitility.await("a leader that takes the value")
                    .atMost(PATIENCE)
                    .until(
                            () -> cluster.leader(shard)
                                    .append(record, WriteConcern.MAJORITY, PATIENCE)
                                    .join(),
                            ended -> !(ended instanceof Rejected));
            assertThat(outcome).isInstanceOf(Committed.class);
            acknowledged.put(((Committed) outcome).lsn(), record.payload());
        }
    }

    private void assertAllHoldEveryValue(InProcessCluster cluster, ShardDescriptor shard) {
        assertThat(Replicas.assertEqualState(cluster, shard)).isEqualTo(acknowledged.lastKey());
        for (String node : cluster.runningNodes()) {
            ManagedShard replica = cluster.shard(node, shard);
            acknowledged.forEach((lsn, value) -> {
                Bytes held = replica.query(Ledger.key(lsn), ReadConsistency.EVENTUAL, PATIENCE)
                        .join()
                        .value();
                assertThat(held.equals(value))
                        .as("%s holds entry %s", node, lsn)
                        .isTrue();
            });
        }
        assertThat(Replicas.problems(cluster, shard)).isEmpty();
    }
}
