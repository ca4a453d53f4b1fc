package io.quorate.tests.builds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.ApplyGate;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.WriteConcern;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An application that does not return from an entry. */
@Tag("integration")
class HungApplyTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @TempDir
    private Path directory;

    private final ApplyGate gate = new ApplyGate();
    private final Set<String> hanging = ConcurrentHashMap.newKeySet();

    private InProcessCluster cluster(String engine) {
        Function<String, List<Supplier<Application>>> applications = node -> List.of(() -> new Ledger(entry -> {
            if (hanging.contains(node)) {
                gate.accept(entry);
            }
        }));
        return new InProcessCluster(directory, applications, UnaryOperator.identity()).using(Consensus.of(engine));
    }

    private static CompletableFuture<AppendOutcome> append(ManagedShard replica, String text) {
        return replica.append(LogRecord.sessionless(EntryKind.USER, Bytes.utf8(text)), WriteConcern.MAJORITY, TIMEOUT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "paxos"})
    void aLeaderThatAloneHangsGivesWayAndCanLeadAgainLater(String engine) {
        try (InProcessCluster cluster = cluster(engine);
                gate) {
            ShardDescriptor shard = cluster.found(3, "s1", Ledger.NAME);
            String first = cluster.awaitLeader(shard);
            ManagedShard hung = cluster.shard(first, shard);
            hanging.add(first);

            CompletableFuture<AppendOutcome> held = append(hung, "hold");

            await().atMost(TIMEOUT)
                    .until(() -> cluster.leaderNow(shard)
                            .filter(node -> !node.equals(first))
                            .isPresent());
            assertThat(held)
                    .as("its writer is free to try the new leader")
                    .succeedsWithin(TIMEOUT)
                    .isNotInstanceOf(Committed.class);
            assertThat(append(cluster.leader(shard), "next").join()).isInstanceOf(Committed.class);

            gate.open();
            await().atMost(TIMEOUT).ignoreExceptions().until(() -> {
                cluster.leader(shard)
                        .membership()
                        .transferLeadership(cluster.peer(first).id(), TIMEOUT)
                        .join();
                return append(hung, "again").join() instanceof Committed;
            });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "paxos"})
    void anEntryThatHangsEverywhereCausesNoElection(String engine) {
        try (InProcessCluster cluster = cluster(engine);
                gate) {
            ShardDescriptor shard = cluster.found(3, "s1", Ledger.NAME);
            hanging.addAll(cluster.runningNodes());
            append(cluster.leader(shard), "hold");

            await().atMost(TIMEOUT)
                    .until(() -> hanging.stream()
                            .allMatch(node ->
                                    cluster.shard(node, shard).status().health().isPresent()));

            // A replica that has stood down would not lead, and one that asks does so every second.
            await().atMost(TIMEOUT)
                    .during(Duration.ofSeconds(4))
                    .until(() -> hanging.stream()
                            .anyMatch(
                                    node -> cluster.shard(node, shard).status().leads()));
        }
    }
}
