package io.quorate.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.host.HostedShard;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.WriteConcern;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A peer that is being added has no vote and is nobody's majority until it has caught up. */
class StagingTest {
    private static final Duration PATIENCE = Duration.ofSeconds(50);
    private static final Duration SHORT = Duration.ofMillis(500);

    @TempDir
    Path directory;

    private static Committed append(HostedShard leader, String text, WriteConcern concern, Duration timeout) {
        return (Committed) leader.append(LogRecord.sessionless(EntryKind.USER, Bytes.utf8(text)), concern, timeout)
                .join();
    }

    private static Peer letObserve(InProcessCluster cluster, ShardDescriptor shard) {
        Peer second = cluster.define("n2");
        cluster.start("n2");
        cluster.open("n2", shard);
        cluster.leader(shard)
                .membership()
                .put(second.withRole(Role.OBSERVER), PATIENCE)
                .join();
        return second;
    }

    private static void awaitApplied(HostedShard replica, Committed entry) {
        await().atMost(PATIENCE).until(() -> replica.status().applied().equals(entry.lsn()));
    }

    @Test
    void anObserverOutlivesItsLeaderAndVotesOnceItCounts() {
        try (Partition partition = new Partition();
                InProcessCluster cluster =
                        new InProcessCluster(directory, List.of(Ledger::new), UnaryOperator.identity())) {
            ShardDescriptor shard = cluster.found(1, "s1", Ledger.NAME);
            append(cluster.leader(shard), "alone", WriteConcern.ALL, PATIENCE);
            Peer second = letObserve(cluster, shard);
            HostedShard observer = cluster.shard("n2", shard);
            awaitApplied(observer, append(cluster.leader(shard), "observed", WriteConcern.ALL, PATIENCE));
            cluster.stop("n1");
            cluster.start("n1");
            HostedShard leader = cluster.leader(shard);
            awaitApplied(observer, append(leader, "again", WriteConcern.ALL, PATIENCE));

            long joint = leader.status().committedIndex() + 1;
            partition.withholdBehind(second.id().toString(), joint);
            leader.membership().put(second, PATIENCE);
            await().atMost(PATIENCE).until(() -> leader.status().committedIndex() == joint);
            cluster.stop("n1");
            partition.heal();
            cluster.start("n1");

            assertThat(append(cluster.leader(shard), "elected by both", WriteConcern.ALL, PATIENCE)
                            .missing())
                    .isEmpty();
        }
    }

    @Test
    void whoCameAsAnObserverCommitsEntriesWhileTheNextIsBroughtUpToDate() {
        try (InProcessCluster cluster =
                new InProcessCluster(directory, List.of(Ledger::new), UnaryOperator.identity())) {
            ShardDescriptor shard = cluster.found(1, "s1", Ledger.NAME);
            HostedShard leader = cluster.leader(shard);
            append(leader, "alone", WriteConcern.ALL, PATIENCE);
            Peer second = letObserve(cluster, shard);
            leader.membership().put(second, PATIENCE).join();
            assertThatThrownBy(leader.membership().put(second.withRole(Role.OBSERVER), PATIENCE)::join)
                    .hasMessageContaining("remove it and add it again");

            CompletableFuture<Void> neverStarted = leader.membership().put(cluster.define("n3"), PATIENCE);
            for (int i = 0; i < 20; i++) {
                assertThat(append(leader, "both " + i, WriteConcern.MAJORITY, PATIENCE)
                                .missing())
                        .isEmpty();
            }
            assertThat(neverStarted).isNotDone();
        }
    }

    @Test
    void whoHasNotCaughtUpIsNotCounted() {
        try (Partition partition = new Partition();
                InProcessCluster cluster =
                        new InProcessCluster(directory, List.of(Ledger::new), UnaryOperator.identity())) {
            ShardDescriptor shard = cluster.found(3, "s1", Ledger.NAME);
            HostedShard leader = cluster.leader(shard);
            append(leader, "before", WriteConcern.ALL, PATIENCE);
            Peer fourth = cluster.define("n4");
            cluster.start("n4");
            cluster.open("n4", shard);
            // nothing reaches the new one, nor one of the old: of four voters two would be no majority
            Peer away = cluster.peer(cluster.follower(shard));
            partition.isolate(fourth.id().toString());
            partition.isolate(away.id().toString());
            CompletableFuture<Void> added = leader.membership().put(fourth, PATIENCE);
            for (int i = 0; i < 20; i++) {
                assertThat(append(leader, "without both " + i, WriteConcern.MAJORITY, PATIENCE)
                                .missing())
                        .isEmpty();
            }
            assertThat(append(leader, "all", WriteConcern.ALL, SHORT).missing())
                    .as("voters that are missing")
                    .containsExactly(away.id().toString());
            assertThat(added).isNotDone();
            assertThat(leader.status().leads()).isTrue();
            assertThat(leader.status().peers()).hasSize(3).doesNotContain(fourth);

            partition.heal();
            added.join();
            HostedShard leading = cluster.leader(shard);
            assertThat(leading.status().peers()).hasSize(4).contains(fourth);
            assertThat(append(leading, "all four", WriteConcern.ALL, PATIENCE).missing())
                    .isEmpty();
            partition.isolate(fourth.id().toString());
            assertThat(append(leading, "three of four", WriteConcern.ALL, SHORT).missing())
                    .as("now it counts")
                    .containsExactly(fourth.id().toString());
            partition.heal();
            Replicas.assertEqualState(cluster, shard);
        }
    }
}
