package io.quorate.tests.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.raft.NodeConfig;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.Load;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardDescriptor;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a leader's process ends, the others need not wait until they miss its heartbeats. */
@Tag("integration")
class SuccessionTest {
    /** Far beyond the patience of all tests. */
    private static final Duration NEVER = Duration.ofHours(1);

    @TempDir
    Path directory;

    @Test
    void withElectionTimeoutsOfAnHourALeaderIsFoundWhenTheLastOneEnds() {
        AtomicBoolean patient = new AtomicBoolean();
        UnaryOperator<NodeConfig> tuning = config -> patient.get()
                ? config.withRaft(config.raft().withElectionTimeout(NEVER, NEVER.multipliedBy(2)))
                : config;
        try (InProcessCluster cluster = new InProcessCluster(directory, List.of(Ledger::new), tuning)) {
            ShardDescriptor shard = cluster.found(3, "s1", Ledger.NAME);
            patient.set(true);
            String leader = cluster.awaitLeader(shard);
            for (String node : List.copyOf(cluster.runningNodes())) {
                if (!node.equals(leader)) {
                    cluster.stop(node);
                    cluster.start(node);
                }
            }
            cluster.awaitLeader(shard);
            try (QuorateClient client = cluster.client(UnaryOperator.identity());
                    Load load = Load.start(client.shard(shard.shard()), 4, 0)) {
                load.awaitMore(20);
                cluster.stop(leader);
                load.awaitMore(20);
                load.stop();
            }
        }
    }

    @Test
    void aSuccessorThatAppliesItsLogSlowlyHandsOverToOneThatHasAppliedIt() {
        Set<String> slow = ConcurrentHashMap.newKeySet();
        Function<String, List<Supplier<Application>>> applications = node -> List.of(() -> new Ledger(entry -> {
            if (slow.contains(node)) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
            }
        }));
        try (InProcessCluster cluster =
                new InProcessCluster(directory, applications, UnaryOperator.identity()).using(Consensus.of("raft"))) {
            ShardDescriptor shard = cluster.found(3, "s1", Ledger.NAME);
            String leader = cluster.awaitLeader(shard);
            List<String> successors = cluster.runningNodes().stream()
                    .filter(node -> !node.equals(leader))
                    .toList();
            slow.add(successors.get(0));
            try (QuorateClient client = cluster.client(UnaryOperator.identity());
                    Load load = Load.start(client.shard(shard.shard()), 1, 0)) {
                load.awaitMore(300);
                load.stop();
                long last = cluster.shard(leader, shard).status().committedIndex();
                await().atMost(Duration.ofSeconds(60))
                        .until(() -> successors.stream()
                                .allMatch(node ->
                                        cluster.shard(node, shard).status().committedIndex() >= last));

                cluster.stop(leader);

                try (Load next = Load.start(client.shard(shard.shard()), 1, 0)) {
                    next.awaitMore(1);
                    next.stop();
                }
                assertThat(cluster.awaitLeader(shard)).isEqualTo(successors.get(1));
            } finally {
                slow.clear();
            }
        }
    }
}
