package io.quorate.tests.shipping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.codahale.metrics.Gauge;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.raft.NodeConfig;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.SlotStatus;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.Load;
import io.quorate.tests.cluster.LoggedLines;
import io.quorate.tests.cluster.Partition;
import io.quorate.tests.cluster.Replicas;
import io.quorate.tests.cluster.SmallSegments;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.LogTruncatedException;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.slot.Slot.Condition;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.SlotCommand.Operation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replication slots on real nodes, whose consensus log goes as soon as it may. */
public class SlotTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final LogVersions WITH_SLOTS = new LogVersions(VersionSupport.SLOTS, 1);

    @TempDir
    Path directory;

    public static NodeConfig forgetful(NodeConfig config) {
        return config.withRaft(SmallSegments.keeping(10, 1L << 20)).withCheckpoints(Duration.ofMillis(300), 1 << 20);
    }

    /** Raises the feature level to the first that has slots. */
    static void raiseVersions(InProcessCluster cluster, ShardDescriptor shard) {
        AppendOutcome raised = cluster.onLeader(shard, leader -> leader.raiseVersions(WITH_SLOTS, PATIENCE));
        assertThat(raised).isInstanceOf(Committed.class);
    }

    private static AppendOutcome change(InProcessCluster cluster, ShardDescriptor shard, SlotCommand command) {
        return cluster.onLeader(shard, leader -> leader.changeSlot(command, PATIENCE));
    }

    private static Lsn create(InProcessCluster cluster, ShardDescriptor shard, String name, long maxBytes) {
        SlotCommand command = new SlotCommand(Operation.CREATE, name, Lsn.ZERO, maxBytes);
        Committed created = (Committed) change(cluster, shard, command);
        assertThat(created.result().refused()).isFalse();
        return created.lsn();
    }

    /** What a replica has of the application's entries behind an LSN, by LSN. */
    private static Map<Lsn, String> read(ManagedShard replica, Lsn behind, Lsn last) {
        Map<Lsn, String> read = new TreeMap<>();
        Lsn next = behind.next();
        while (next.compareTo(last) <= 0) {
            LogSlice slice = replica.tail(next, SliceLimits.DEFAULT, Duration.ofSeconds(1))
                    .join();
            for (LogEntry entry : slice.entries()) {
                if (entry.lsn().compareTo(last) <= 0) {
                    read.put(entry.lsn(), entry.payload().utf8());
                }
            }
            next = slice.next();
        }
        return read;
    }

    private static void assertHoldsAll(
            InProcessCluster cluster, ShardDescriptor shard, Lsn behind, Map<Lsn, String> acknowledged) {
        Lsn last = Replicas.awaitSameLsn(cluster, shard);
        assertThat(cluster.runningNodes().stream()
                        .map(node -> cluster.shard(node, shard).slots().stream()
                                .map(SlotStatus::slot)
                                .toList())
                        .distinct())
                .as("slots of the members")
                .hasSize(1);
        Map<Lsn, String> wanted = new TreeMap<>(acknowledged);
        wanted.keySet().removeIf(lsn -> lsn.compareTo(behind) <= 0);
        for (String node : cluster.runningNodes()) {
            await(node + " has all that the slot needs")
                    .atMost(PATIENCE)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(read(cluster.shard(node, shard), behind, last))
                            .containsAllEntriesOf(wanted));
        }
    }

    @Tag("integration")
    @Test
    void whatASlotNeedsIsOnEveryMemberWhateverBecomesOfThem() {
        try (InProcessCluster cluster = new InProcessCluster(directory, List.of(Ledger::new), SlotTest::forgetful)) {
            AtomicBoolean withheld = new AtomicBoolean();
            for (String node : List.of("n1", "n2", "n3")) {
                cluster.intercept(node, Partition.refusing("quorate.Peer/Entries", withheld));
            }
            ShardDescriptor shard = cluster.found(3, "s1", Ledger.NAME);
            SlotCommand early = new SlotCommand(Operation.CREATE, "reader", Lsn.ZERO, 0);
            assertThat(change(cluster, shard, early)).isInstanceOf(Rejected.class);
            raiseVersions(cluster, shard);
            try (QuorateClient client = cluster.client(UnaryOperator.identity());
                    Load load = Load.paced(client.shard(shard.shard()), 4, 4000)) {
                load.awaitMore(50);
                Lsn begin = create(cluster, shard, "reader", 0);
                load.awaitMore(200);
                String behind = cluster.follower(shard);
                cluster.stop(behind);
                long lastOfBehind = cluster.leader(shard).status().committedIndex() + 100;
                awaitPurged(cluster, shard, lastOfBehind);
                cluster.start(behind); // installs a snapshot

                withheld.set(true);
                Peer fresh = cluster.define("n4");
                cluster.start("n4");
                cluster.open("n4", shard);
                cluster.leader(shard).membership().put(fresh, PATIENCE).join();
                await("what is being fetched is not said to be gone")
                        .atMost(PATIENCE)
                        .ignoreExceptions()
                        .untilAsserted(() -> assertThat(cluster.shard("n4", shard)
                                        .tail(begin.next(), SliceLimits.DEFAULT, Duration.ZERO))
                                .failsWithin(PATIENCE)
                                .withThrowableThat()
                                .withCauseInstanceOf(ReadUnavailableException.class)
                                .withMessageContaining("not here yet"));
                withheld.set(false);
                cluster.stop(cluster.awaitLeader(shard)); // a failover
                load.awaitMore(100);
                load.stop();
                assertHoldsAll(cluster, shard, begin, load.acknowledged());

                for (String node : List.copyOf(cluster.runningNodes())) {
                    cluster.stop(node);
                    cluster.start(node);
                }
                assertHoldsAll(cluster, shard, begin, load.acknowledged());
                assertThat(Replicas.problems(cluster, shard)).isEmpty();

                Lsn last = Replicas.awaitSameLsn(cluster, shard);
                change(cluster, shard, new SlotCommand(Operation.CONFIRM, "reader", last, 0));
                ManagedShard leader = cluster.leader(shard);
                assertThat(leader.slots())
                        .extracting(status -> status.slot().confirmed())
                        .containsExactly(last);
                change(cluster, shard, SlotCommand.of(Operation.DROP, "reader"));
                await("nothing is held back any more").atMost(PATIENCE).until(() -> isGone(leader, begin.next()));
            }
        }
    }

    private static boolean isGone(ManagedShard replica, Lsn lsn) {
        return replica.tail(lsn, SliceLimits.DEFAULT, Duration.ZERO)
                .handle((slice, failure) -> failure != null && failure.getCause() instanceof LogTruncatedException)
                .join();
    }

    static void awaitPurged(InProcessCluster cluster, ShardDescriptor shard, long index) {
        String leader = cluster.awaitLeader(shard);
        await("the log of the leader up to " + index + " purged")
                .atMost(PATIENCE)
                .until(() -> Replicas.firstLoggedIndex(cluster, leader, shard) > index);
    }

    @Test
    void aSlotThatHoldsBackTooMuchIsInvalidated() {
        try (InProcessCluster cluster = new InProcessCluster(directory, List.of(Ledger::new), SlotTest::forgetful)) {
            ShardDescriptor shard = cluster.found(1, "s1", Ledger.NAME);
            raiseVersions(cluster, shard);
            try (QuorateClient client = cluster.client(UnaryOperator.identity());
                    LoggedLines lines = new LoggedLines("io.quorate.statemachine");
                    Load load = Load.start(client.shard(shard.shard()), 4, 2000)) {
                Gauge<?> invalidated =
                        cluster.leader(shard).metrics().getGauges().get("quorate.slots.invalidated;shard=s1");
                assertThat(((Number) invalidated.getValue()).longValue()).isZero();
                create(cluster, shard, "greedy", 100_000);
                create(cluster, shard, "patient", 0);
                await("invalidated").atMost(PATIENCE).until(() -> {
                    List<Condition> conditions = cluster.leader(shard).slots().stream()
                            .map(SlotStatus::slot)
                            .map(slot -> slot.condition())
                            .toList();
                    return conditions.equals(List.of(Condition.INVALIDATED, Condition.ACTIVE));
                });
                assertThat(((Number) invalidated.getValue()).longValue()).isOne();
                assertThat(lines.all())
                        .anyMatch(line -> line.matches("WARN .*slot greedy retains .* it is invalidated.*"));
                load.stop();
                assertThat(load.unacknowledged()).isEmpty();
            }
        }
    }
}
