package io.quorate.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.WriteConcern;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    /** Keeps every payload under its LSN. */
    static final class Keep implements Application {
        @Override
        public String name() {
            return "keep";
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction transaction) {
            transaction.put(key(entry.lsn()), entry.payload());
            return ApplyResult.OK;
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return view.get(query).orElse(Bytes.EMPTY);
        }
    }

    private static Bytes key(Lsn lsn) {
        return Bytes.utf8(String.format("%019d", lsn.value()));
    }

    private static AppendOutcome append(
            InProcessCluster cluster, ShardDescriptor shard, String text, WriteConcern concern) {
        return cluster.onLeader(shard, leader -> leader.append(record(text), concern, TIMEOUT));
    }

    /** Appends 1,000 entries at once, checks that their LSNs have no gap, and returns the last. */
    private static Lsn appendInOrder(ManagedShard leader) {
        LeaderEpoch epoch = new LeaderEpoch(leader);
        long before = epoch.join(leader.readBarrier(ReadConsistency.LINEARIZABLE, TIMEOUT))
                .value();
        List<CompletableFuture<AppendOutcome>> outcomes = new ArrayList<>();
        for (int i = 1; i <= 1000; i++) {
            outcomes.add(leader.append(record("entry " + i), WriteConcern.MAJORITY, TIMEOUT));
        }
        for (int i = 1; i <= 1000; i++) {
            AppendOutcome outcome = epoch.join(outcomes.get(i - 1));
            assertThat(outcome).isInstanceOf(AppendOutcome.Committed.class);
            assertThat(((AppendOutcome.Committed) outcome).lsn().value()).isEqualTo(before + i);
        }
        return new Lsn(before + 1000);
    }

    private static LogRecord record(String text) {
        return LogRecord.sessionless(EntryKind.USER, Bytes.utf8(text));
    }

    @Test
    void appendsAreCommittedInOrderAndReadBackEverywhere() {
        try (InProcessCluster cluster = new InProcessCluster(directory, List.of(Keep::new), UnaryOperator.identity())) {
            ShardDescriptor shard = cluster.found(3, "s1", "keep");
            Lsn first = cluster.onLeader(shard, leader -> leader.readBarrier(ReadConsistency.LINEARIZABLE, TIMEOUT));
            assertThat(first).isEqualTo(Lsn.ZERO);
            Lsn last = LeaderEpoch.repeatAndGet(() -> appendInOrder(cluster.leader(shard)));
            for (String node : cluster.runningNodes()) {
                ManagedShard replica = cluster.shard(node, shard);
                Bytes value = cluster.onLeader(
                                shard, leader -> replica.query(key(last), ReadConsistency.LINEARIZABLE, TIMEOUT))
                        .value();
                assertThat(value.utf8()).isEqualTo("entry 1000");
            }
            AppendOutcome all = append(cluster, shard, "all", WriteConcern.ALL);
            assertThat(all).isInstanceOf(AppendOutcome.Committed.class);
            assertThat(((AppendOutcome.Committed) all).missing()).isEmpty();
            AppendOutcome one = append(cluster, shard, "one", WriteConcern.ONE);
            assertThat(one).isNotInstanceOfAny(AppendOutcome.Rejected.class, AppendOutcome.Indeterminate.class);
        }
    }

    @Test
    void everythingIsThereAfterARestartOfAllNodes() {
        try (InProcessCluster cluster = new InProcessCluster(directory, List.of(Keep::new), UnaryOperator.identity())) {
            ShardDescriptor shard = cluster.found(3, "s1", "keep");
            TreeMap<Lsn, String> acknowledged = new TreeMap<>();
            for (int i = 1; i <= 50; i++) {
                AppendOutcome outcome = append(cluster, shard, "entry " + i, WriteConcern.MAJORITY);
                assertThat(outcome).isInstanceOf(AppendOutcome.Committed.class);
                acknowledged.put(((AppendOutcome.Committed) outcome).lsn(), "entry " + i);
                if (i == 25) {
                    cluster.leader(shard).checkpoint(TIMEOUT).join();
                }
            }
            assertThat(acknowledged).hasSize(50);
            List.of("n1", "n2", "n3").forEach(cluster::stop);
            List.of("n1", "n2", "n3").forEach(cluster::start);
            cluster.awaitLeader(shard);
            for (String node : cluster.runningNodes()) {
                ManagedShard replica = cluster.shard(node, shard);
                Awaitility.await()
                        .atMost(TIMEOUT)
                        .until(() -> replica.status().applied().compareTo(acknowledged.lastKey()) >= 0);
                acknowledged.forEach(
                        (lsn, text) -> assertThat(replica.query(key(lsn), ReadConsistency.EVENTUAL, TIMEOUT)
                                        .join()
                                        .value()
                                        .utf8())
                                .isEqualTo(text));
            }
        }
    }
}
