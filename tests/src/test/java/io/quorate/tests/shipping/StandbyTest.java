package io.quorate.tests.shipping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.raft.BatchLimits;
import io.quorate.statemachine.raft.NodeConfig;
import io.quorate.statemachine.raft.RatisSettings;
import io.quorate.statemachine.store.StateDigest;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.ShipProgress;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.Load;
import io.quorate.tests.cluster.Replicas;
import io.quorate.tests.cluster.Shipping;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.SlotCommand.Operation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A shard of one cluster that follows a shard of another, over real connections. */
public class StandbyTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String SLOT = "dr";

    @TempDir
    Path directory;

    private static void follow(
            InProcessCluster primary, ShardDescriptor shard, InProcessCluster standby, boolean awaited) {
        primary.onLeader(shard, leader -> leader.raiseVersions(new LogVersions(VersionSupport.SLOTS, 1), PATIENCE));
        String target = standby.runningNodes().stream()
                .map(node -> standby.peer(node).address())
                .collect(Collectors.joining(","));
        SlotCommand create = new SlotCommand(Operation.CREATE, SLOT, Lsn.ZERO, 0, target + " compress=lz4", awaited);
        commitOnce(primary, shard, leader -> leader.changeSlot(create, PATIENCE));
    }

    /** Commits a command that takes effect once. It may be refused only if an earlier attempt was undecided, and so may have done it. */
    private static Committed commitOnce(
            InProcessCluster cluster,
            ShardDescriptor shard,
            Function<ManagedShard, CompletableFuture<AppendOutcome>> command) {
        AtomicBoolean undecided = new AtomicBoolean();
        AppendOutcome outcome = cluster.onLeader(
                shard,
                leader -> command.apply(leader)
                        .whenComplete((attempt, failure) ->
                                undecided.compareAndSet(false, attempt instanceof AppendOutcome.Indeterminate)));
        assertThat(outcome).isInstanceOf(Committed.class);
        Committed committed = (Committed) outcome;
        if (!undecided.get()) {
            assertThat(committed.result().refused()).isFalse();
        }
        return committed;
    }

    /** Waits until all replicas of both are at the same entry, and compares what they have. */
    private static void assertSame(
            InProcessCluster primary, ShardDescriptor shard, InProcessCluster standby, ShardDescriptor copy) {
        // what the standby has is confirmed by an entry now and then, which has to arrive there, too
        List<StateDigest> both = await("the standby has all that the primary has")
                .atMost(PATIENCE)
                .until(
                        () -> List.of(
                                primary.leader(shard).digest().join(),
                                standby.leader(copy).digest().join()),
                        digests -> digests.get(0)
                                .position()
                                .lsn()
                                .equals(digests.get(1).position().lsn()));
        assertThat(both.get(0).sha256()).isEqualTo(both.get(1).sha256());
        await().atMost(PATIENCE).untilAsserted(() -> {
            Replicas.assertEqualState(primary, shard);
            Replicas.assertEqualState(standby, copy);
        });
        assertThat(Replicas.problems(standby, copy)).isEmpty();
    }

    private static AppendOutcome append(ManagedShard shard, String text) {
        return shard.append(LogRecord.sessionless(EntryKind.USER, Bytes.utf8(text)), WriteConcern.MAJORITY, PATIENCE)
                .join();
    }

    @Test
    void aStandbyFollowsThroughFailuresOnBothSidesAndGoesOnByItself() {
        try (InProcessCluster primary =
                        new InProcessCluster(directory.resolve("p"), List.of(Ledger::new), UnaryOperator.identity());
                InProcessCluster standby =
                        new InProcessCluster(directory.resolve("s"), List.of(Ledger::new), UnaryOperator.identity())) {
            ShardDescriptor shard = primary.found(3, "s1", Ledger.NAME);
            ShardDescriptor copy = standby.foundStandby(3, "s1", Ledger.NAME);
            await("refused, once its leader has applied the log")
                    .atMost(PATIENCE)
                    .until(() -> append(standby.leader(copy), "mine") instanceof Rejected rejected
                            && rejected.reason() == RejectReason.STANDBY);
            follow(primary, shard, standby, false);
            try (Shipping shipping = new Shipping(primary);
                    QuorateClient client = primary.client(UnaryOperator.identity());
                    Load load = Load.start(client.shard(shard.shard()), 8, 100)) {
                load.awaitMore(200);
                await("the standby follows")
                        .atMost(PATIENCE)
                        .until(() -> standby.leader(copy).status().applied().value() > 100);
                String away = standby.awaitLeader(copy);
                standby.stop(away);
                load.awaitMore(200);
                String before = primary.awaitLeader(shard);
                primary.stop(before);
                load.awaitMore(200);
                standby.start(away);
                primary.start(before);
                load.stop();
                Lsn acknowledged = Collections.max(load.acknowledged().keySet());
                await("the standby has what was acknowledged")
                        .atMost(PATIENCE)
                        .until(() -> standby.leader(copy).status().applied().compareTo(acknowledged) >= 0);
                assertSame(primary, shard, standby, copy);
                Replicas.assertExactlyOnce(standby.leader(copy), load.acknowledged());
                await("the leader ships")
                        .atMost(PATIENCE)
                        .until(() -> shipping.progress(shard, SLOT).isPresent());

                Lsn last = standby.leader(copy).status().applied();
                Committed promoted =
                        commitOnce(standby, copy, leader -> leader.shipping().promote(false, PATIENCE));
                assertThat(promoted.lsn())
                        .as("its own first entry, behind what came meanwhile")
                        .isGreaterThan(last);
                LogRecord mine = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("mine"));
                AppendOutcome own =
                        standby.onLeader(copy, leader -> leader.append(mine, WriteConcern.MAJORITY, PATIENCE));
                assertThat(own).isInstanceOf(Committed.class);
                await("the old primary takes no more appends")
                        .atMost(PATIENCE)
                        .until(() -> append(primary.leader(shard), "late") instanceof Rejected rejected
                                && rejected.reason() == RejectReason.STANDBY);
            }
        }
    }

    private static NodeConfig forgetful(NodeConfig config) {
        RatisSettings small = new RatisSettings(
                Duration.ofSeconds(1),
                Duration.ofSeconds(2),
                1 << 20,
                1200 << 10,
                1 << 20,
                1 << 20,
                10,
                64 << 10,
                new BatchLimits(512 << 10, 512 << 10, 64, 4, 4096, 4 << 20),
                RatisSettings.lan().sendDelay());
        return config.withRaft(small).withCheckpoints(Duration.ofMillis(300), 1 << 20);
    }

    @Tag("integration")
    @Test
    void aStandbyBeginsWithTheStateWhereTheLogIsGoneAndTheTwoChangePlacesWithoutLoss() {
        try (InProcessCluster first =
                        new InProcessCluster(directory.resolve("a"), List.of(Ledger::new), StandbyTest::forgetful);
                InProcessCluster second =
                        new InProcessCluster(directory.resolve("b"), List.of(Ledger::new), StandbyTest::forgetful)) {
            ShardDescriptor shard = first.found(3, "s1", Ledger.NAME);
            ShardDescriptor copy = second.foundStandby(3, "s1", Ledger.NAME);
            try (Shipping ships = new Shipping(first);
                    Shipping back = new Shipping(second);
                    QuorateClient client = first.client(UnaryOperator.identity());
                    Load load = Load.start(client.shard(shard.shard()), 8, 4000)) {
                load.awaitMore(300);
                await("the beginning of the log is gone")
                        .atMost(PATIENCE)
                        .until(() -> Replicas.firstLoggedIndex(first, first.awaitLeader(shard), shard) > 10);
                follow(first, shard, second, false);
                load.awaitMore(300);
                await("the standby has the state, and follows")
                        .atMost(PATIENCE)
                        .until(() -> second.leader(copy).status().applied().value() > 300);
                ManagedShard standby = second.leader(copy);
                await("reads that may be a little old")
                        .atMost(PATIENCE)
                        .ignoreExceptions()
                        .until(() -> standby.readBarrier(
                                                new ReadConsistency.BoundedStaleness(Duration.ofSeconds(5)), PATIENCE)
                                        .join()
                                        .value()
                                > 300);
                assertThat(standby.readBarrier(ReadConsistency.LINEARIZABLE, PATIENCE))
                        .failsWithin(PATIENCE)
                        .withThrowableOfType(ExecutionException.class)
                        .withMessageContaining("standby");
                await("but not older than is asked for")
                        .atMost(PATIENCE)
                        .untilAsserted(() -> assertThat(second.leader(copy)
                                        .readBarrier(new ReadConsistency.BoundedStaleness(Duration.ZERO), PATIENCE))
                                .failsWithin(PATIENCE)
                                .withThrowableOfType(ExecutionException.class)
                                .withMessageContaining("ms old, more than 0 ms"));

                await().atMost(PATIENCE)
                        .until(() -> ships.progress(shard, SLOT)
                                .filter(now -> now.problem().isEmpty())
                                .isPresent());
                first.leader(shard)
                        .shipping()
                        .demote(Optional.empty(), PATIENCE)
                        .join();
                load.stop();
                assertSame(first, shard, second, copy);
                Replicas.assertExactlyOnce(second.leader(copy), load.acknowledged());

                second.leader(copy).shipping().promote(false, PATIENCE).join();
                follow(second, copy, first, false);
                assertThat(append(second.leader(copy), "the other way")).isInstanceOf(Committed.class);
                assertSame(second, copy, first, shard);
                await().atMost(PATIENCE)
                        .until(() -> back.progress(copy, SLOT)
                                .filter(now -> now.problem().isEmpty())
                                .isPresent());
                assertThat(first.leader(shard).slots())
                        .as("slots of what follows now")
                        .isEmpty();
            }
        }
    }

    @Tag("integration")
    @Test
    void whoeverHasEntriesOfItsOwnIsNotTakenForAStandby() {
        try (InProcessCluster first =
                        new InProcessCluster(directory.resolve("a"), List.of(Ledger::new), UnaryOperator.identity());
                InProcessCluster second =
                        new InProcessCluster(directory.resolve("b"), List.of(Ledger::new), UnaryOperator.identity())) {
            ShardDescriptor shard = first.found(1, "s1", Ledger.NAME);
            ShardDescriptor copy = second.foundStandby(1, "s1", Ledger.NAME);
            follow(first, shard, second, false);
            append(first.leader(shard), "shared");
            try (Shipping ships = new Shipping(first)) {
                await("the standby follows")
                        .atMost(PATIENCE)
                        .until(() -> second.leader(copy).status().applied().value() > 0
                                && ships.progress(shard, SLOT).orElseThrow().lagEntries() == 0);
            }
            for (int i = 0; i < 20; i++) {
                append(Replicas.leader(first, shard), "cut off"); // nobody ships any more
            }
            second.leader(copy).shipping().promote(false, PATIENCE).join();
            first.leader(shard).shipping().demote(Optional.empty(), PATIENCE).join();
            follow(second, copy, first, true);
            try (Shipping back = new Shipping(second)) {
                await("its own entries are told of")
                        .atMost(PATIENCE)
                        .until(() -> back.progress(copy, SLOT)
                                .flatMap(ShipProgress::problem)
                                .filter(problem -> problem.contains("in another way"))
                                .isPresent());
                assertThat(back.progress(copy, SLOT).orElseThrow().applied()).isEqualTo(Lsn.ZERO);
                AppendOutcome alone = second.leader(copy)
                        .append(
                                LogRecord.sessionless(EntryKind.USER, Bytes.utf8("x")),
                                WriteConcern.MAJORITY,
                                Duration.ofMillis(300))
                        .join();
                assertThat(alone)
                        .isInstanceOfSatisfying(
                                Committed.class,
                                committed -> assertThat(committed.missing()).containsExactly("standby " + SLOT));
            }
            try (Shipping late = new Shipping(first)) {
                await("the former primary knows where they went apart")
                        .atMost(PATIENCE)
                        .until(() ->
                                first.leader(shard).shipping().standing().fork().isPresent());
                assertThat(late.progress(shard, SLOT)).isPresent();
            }
        }
    }

    @Tag("integration")
    @Test
    void whereWritesWaitForTheStandbyNothingIsLostWithThePrimary() {
        try (InProcessCluster primary =
                        new InProcessCluster(directory.resolve("p"), List.of(Ledger::new), UnaryOperator.identity());
                InProcessCluster standby =
                        new InProcessCluster(directory.resolve("s"), List.of(Ledger::new), UnaryOperator.identity())) {
            ShardDescriptor shard = primary.found(1, "s1", Ledger.NAME);
            ShardDescriptor copy = standby.foundStandby(1, "s1", Ledger.NAME);
            follow(primary, shard, standby, true);
            ManagedShard leader = primary.leader(shard);
            AtomicInteger attempts = new AtomicInteger();
            for (WriteConcern concern : List.of(WriteConcern.ALL, WriteConcern.ONE)) {
                AppendOutcome alone = await("a commit within its deadline")
                        .atMost(PATIENCE)
                        .until(
                                () -> leader.append(
                                                LogRecord.sessionless(
                                                        EntryKind.USER,
                                                        Bytes.utf8("alone " + attempts.incrementAndGet())),
                                                concern,
                                                Duration.ofMillis(300))
                                        .join(),
                                Committed.class::isInstance);
                assertThat(alone)
                        .isInstanceOfSatisfying(
                                Committed.class,
                                committed -> assertThat(committed.missing()).containsExactly("standby " + SLOT));
            }
            try (Shipping shipping = new Shipping(primary);
                    QuorateClient client = primary.client(UnaryOperator.identity());
                    Load load = Load.start(client.shard(shard.shard()), 8, 100)) {
                load.awaitMore(300);
                assertThat(shipping.progress(shard, SLOT)).isPresent();
                primary.stop("n1"); // in the middle, and for good
                standby.leader(copy).shipping().promote(false, PATIENCE).join();
                Replicas.assertExactlyOnce(standby.leader(copy), load.acknowledged());
            }
        }
    }
}
