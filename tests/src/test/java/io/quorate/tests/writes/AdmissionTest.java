package io.quorate.tests.writes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.raft.BatchLimits;
import io.quorate.statemachine.raft.NodeConfig;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.ApplyGate;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.LeaderEpoch;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.Replicas;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Indeterminate;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.WriteConcern;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a leader does with appends that it cannot log or commit: everything is answered, with the truth. */
class AdmissionTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration SHORT = Duration.ofMillis(300);
    private static final int QUEUE = 8;

    @TempDir
    Path directory;

    private static NodeConfig narrow(NodeConfig config) {
        BatchLimits limits = new BatchLimits(4096, 4096, 1, 1, QUEUE, 1 << 20);
        return config.withRaft(config.raft().withBatches(limits));
    }

    private static NodeConfig twoAtOnce(NodeConfig config) {
        return config.withRaft(
                slowToGiveUp(config).raft().withBatches(new BatchLimits(4096, 4096, 1, 2, QUEUE, 1 << 20)));
    }

    /** A leader that goes on leading for some seconds when it hears of nobody: longer than it takes to stop the others. */
    private static NodeConfig slowToGiveUp(NodeConfig config) {
        NodeConfig narrow = narrow(config);
        return narrow.withRaft(narrow.raft().withElectionTimeout(Duration.ofSeconds(10), Duration.ofSeconds(12)));
    }

    private static LogRecord record(String text) {
        return LogRecord.sessionless(EntryKind.USER, Bytes.utf8(text));
    }

    private static CompletableFuture<AppendOutcome> append(ManagedShard shard, String text, Duration timeout) {
        return shard.append(record(text), WriteConcern.MAJORITY, timeout);
    }

    /** For an answer that never comes, a test is to fail rather than to hang. */
    private static <T> T answer(CompletableFuture<T> future) {
        return future.orTimeout(2 * TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }

    private static void assertRejected(AppendOutcome outcome, RejectReason reason) {
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected -> assertThat(rejected.reason()).isEqualTo(reason));
    }

    @Test
    void whatDoesNotFitOrComesTooLateIsNamedAndNothingElseIsLost() {
        AtomicInteger runs = new AtomicInteger();
        LeaderEpoch.repeat(() -> overloadTheLeader(directory.resolve("run-" + runs.incrementAndGet())));
    }

    private static void overloadTheLeader(Path place) {
        try (ApplyGate gate = new ApplyGate();
                InProcessCluster cluster =
                        new InProcessCluster(place, List.of(() -> new Ledger(gate)), AdmissionTest::slowToGiveUp);
                ApplyGate opened = gate) {
            ShardDescriptor shard = cluster.found(3, "s1", Ledger.NAME);
            ManagedShard leader = cluster.leader(shard);
            LeaderEpoch epoch = new LeaderEpoch(leader);
            List<CompletableFuture<AppendOutcome>> appends = new ArrayList<>();
            epoch.whileLeading(() -> {
                assertRejected(answer(append(leader, "x".repeat(5000), TIMEOUT)), RejectReason.TOO_LARGE);
                assertRejected(
                        answer(append(cluster.shard(cluster.follower(shard), shard), "to a follower", TIMEOUT)),
                        RejectReason.NOT_LEADER);

                // one in flight and held in apply: whatever comes now waits in the queue
                assertThat(hold(leader)).as("logged, then too late").isInstanceOf(Indeterminate.class);
                assertRejected(answer(append(leader, "late", SHORT)), RejectReason.DEADLINE);

                for (int i = 0; i < QUEUE + 3; i++) {
                    appends.add(append(leader, "entry " + i, TIMEOUT));
                }
                for (int i = QUEUE; i < QUEUE + 3; i++) {
                    assertRejected(answer(appends.get(i)), RejectReason.QUEUE_FULL);
                }
                assertThat(appends.subList(0, QUEUE)).noneMatch(CompletableFuture::isDone);
            });

            opened.open();
            Map<Lsn, String> acknowledged = new TreeMap<>();
            for (int i = 0; i < QUEUE; i++) {
                AppendOutcome outcome = epoch.join(appends.get(i).orTimeout(2 * TIMEOUT.toSeconds(), TimeUnit.SECONDS));
                assertThat(outcome).isInstanceOf(Committed.class);
                acknowledged.put(((Committed) outcome).lsn(), "entry " + i);
            }
            Lsn last = Replicas.assertEqualState(cluster, shard);
            epoch.whileLeading(() -> assertThat(last.value())
                    .as("the one held, and those in the queue")
                    .isEqualTo(1 + QUEUE));
            Replicas.assertExactlyOnce(leader, acknowledged);
        }
    }

    /** Appends the entry that the gate holds. Its short deadline passes in the queue as long as the new leader is not ready. */
    private static AppendOutcome hold(ManagedShard leader) {
        return Awaitility.await("the entry is logged")
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> answer(append(leader, "hold", SHORT)),
                        outcome ->
                                !(outcome instanceof Rejected rejected && rejected.reason() == RejectReason.DEADLINE));
    }

    /** Nobody else could take over, and there are two Raft entries: the second is not applied yet when the node is told to stop. */
    @Test
    void whatConsensusWasHandedIsAnsweredBeforeALoneVoterStops() {
        try (ApplyGate gate = new ApplyGate();
                InProcessCluster cluster =
                        new InProcessCluster(directory, List.of(() -> new Ledger(gate)), AdmissionTest::twoAtOnce);
                ApplyGate opened = gate) {
            ShardDescriptor shard = cluster.found(1, "s1", Ledger.NAME);
            String node = cluster.awaitLeader(shard);
            ManagedShard leader = cluster.shard(node, shard);
            List<CompletableFuture<AppendOutcome>> handed =
                    List.of(append(leader, "hold", TIMEOUT), append(leader, "behind it", TIMEOUT));
            CompletableFuture<AppendOutcome> queued = append(leader, "queued", TIMEOUT);
            Awaitility.await("two in consensus")
                    .atMost(TIMEOUT)
                    .until(() -> leader.metrics()
                            .getGauges()
                            .get("quorate.batcher.in_flight;shard=s1")
                            .getValue()
                            .equals(2));

            CompletableFuture<Void> stopped = CompletableFuture.runAsync(() -> cluster.stop(node));
            assertRejected(answer(queued), RejectReason.UNAVAILABLE);
            assertThat(handed).noneMatch(CompletableFuture::isDone);
            opened.open();

            answer(stopped);
            assertThat(handed).allSatisfy(append -> assertThat(answer(append)).isInstanceOf(Committed.class));
        }
    }

    @Tag("integration")
    @Test
    void aMinorityAloneAnswersByTheDeadlineAndCommitsOnceItIsNoMinorityAnyMore() {
        try (InProcessCluster cluster =
                new InProcessCluster(directory, List.of(Ledger::new), AdmissionTest::slowToGiveUp)) {
            ShardDescriptor shard = cluster.found(3, "s1", Ledger.NAME);
            String alone = cluster.awaitLeader(shard);
            ManagedShard leader = cluster.shard(alone, shard);
            assertThat(answer(append(leader, "before", TIMEOUT))).isInstanceOf(Committed.class);
            List<String> others = cluster.runningNodes().stream()
                    .filter(node -> !node.equals(alone))
                    .toList();
            others.forEach(cluster::stop);
            CompletableFuture<AppendOutcome> logged = append(leader, "logged by one", SHORT);
            CompletableFuture<AppendOutcome> queued = append(leader, "behind it", SHORT);
            CompletableFuture<Lsn> read = leader.readBarrier(ReadConsistency.LINEARIZABLE, SHORT);
            assertThat(answer(logged)).isInstanceOf(Indeterminate.class);
            assertThat(answer(queued)).isInstanceOf(Rejected.class);
            Throwable unread = answer(read.<Throwable>handle(
                    (lsn, failure) -> failure instanceof CompletionException e ? e.getCause() : failure));
            assertThat(unread).isInstanceOf(ReadUnavailableException.class);
            assertThat(leader.status().leads())
                    .as("it was the deadline that answered, not the end of its leadership")
                    .isTrue();
            Awaitility.await("it notices that it leads nobody")
                    .atMost(TIMEOUT)
                    .until(() -> !leader.status().leads());
            assertRejected(answer(append(leader, "to nobody", SHORT)), RejectReason.NOT_LEADER);
            assertThat(answer(leader.readBarrier(ReadConsistency.EVENTUAL, SHORT))
                            .value())
                    .isEqualTo(1);

            others.forEach(cluster::start);
            Lsn behind = ((Committed) answer(append(cluster.leader(shard), "after", TIMEOUT))).lsn();
            Replicas.assertEqualState(cluster, shard);
            assertThat(behind.value())
                    .as("what was logged by one alone may be there or not, what was rejected is not")
                    .isBetween(2L, 3L);
        }
    }
}
