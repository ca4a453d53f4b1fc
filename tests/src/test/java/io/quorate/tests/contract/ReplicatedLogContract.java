package io.quorate.tests.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.tests.cluster.LeaderEpoch;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.wal.apply.BatchSequencer;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.MembershipException;
import io.quorate.wal.log.Ordering;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.ReplicatedLog;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.log.WriterId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * What a {@link ReplicatedLog} of total order promises, whatever replicates it. The tests share the logs that {@link #replicas}
 * hands out, so each looks at differences only. The leader may change at any time, in which case a test begins again.
 */
public abstract class ReplicatedLogContract {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration SHORT = Duration.ofMillis(200);
    private static final Duration ENOUGH_TO_BE_LOGGED = Duration.ofSeconds(1);

    /** All replicas of one shard, at least three, running; one of them leads or soon will. */
    protected abstract List<ReplicatedLog> replicas();

    /** The replica of these that takes appends now; waits for one. */
    protected abstract ReplicatedLog leader();

    /** A log that no test shares, on its own, which takes appends: it will be closed. */
    protected abstract ReplicatedLog closeable();

    /** The same log once it was closed and opened again on its node, from what that one has on disk; takes appends. */
    protected abstract ReplicatedLog reopened(ReplicatedLog closeable);

    /** A peer that serves the shard of a log, empty and without a vote, until it is added; it may be asked for once a log. */
    protected abstract Peer newcomer(ReplicatedLog closeable);

    /** A log of three voters that no test shares and that leads, of which the other two are gone for good: it commits nothing. */
    protected abstract ReplicatedLog leaderOfNobody();

    /** Bytes of payload that are more than one record may have. */
    protected abstract int tooLarge();

    /** False for an engine of one member, which skips the tests that need more. */
    protected boolean hasOtherMembers() {
        return true;
    }

    private ReplicatedLog follower() {
        return replicas().stream()
                .filter(log -> !log.status().leads())
                .findFirst()
                .orElseThrow();
    }

    private static LogRecord record(String text) {
        return LogRecord.sessionless(EntryKind.USER, Bytes.utf8(text));
    }

    private void underOneLeader(Consumer<LeaderEpoch> step) {
        LeaderEpoch.repeat(() -> step.accept(new LeaderEpoch(leader())));
    }

    private static AppendOutcome append(LeaderEpoch epoch, LogRecord record) {
        return append(epoch, record, WriteConcern.MAJORITY);
    }

    private static AppendOutcome append(LeaderEpoch epoch, LogRecord record, WriteConcern concern) {
        return epoch.join(epoch.leader().append(record, concern, TIMEOUT));
    }

    private static WriterId openSession(LeaderEpoch epoch) {
        LogRecord open = LogRecord.sessionless(EntryKind.SESSION_OPEN, BatchSequencer.sessionOpenPayload(60_000));
        return new WriterId(commit(epoch, open).value());
    }

    private static Lsn commit(LeaderEpoch epoch, LogRecord record) {
        AppendOutcome outcome = append(epoch, record);
        assertThat(outcome).isInstanceOf(Committed.class);
        return ((Committed) outcome).lsn();
    }

    private static void assertRejected(AppendOutcome outcome, RejectReason reason) {
        assertThat(outcome).isInstanceOfSatisfying(Rejected.class, rejected -> {
            assertThat(rejected.reason()).isEqualTo(reason);
            assertThat(rejected.message()).isNotBlank();
        });
    }

    private static Throwable failure(CompletableFuture<?> future) {
        return future.handle((value, failure) -> {
                    Throwable cause = failure;
                    while (cause instanceof CompletionException) {
                        cause = cause.getCause();
                    }
                    return cause;
                })
                .join();
    }

    @Test
    void ordersTotally() {
        assertThat(replicas()).extracting(ReplicatedLog::ordering).containsOnly(Ordering.TOTAL);
    }

    @Test
    void givesDenseLsnsInTheOrderOfAppending() {
        underOneLeader(epoch -> {
            List<CompletableFuture<AppendOutcome>> outcomes = new ArrayList<>();
            Lsn before = commit(epoch, record("first"));
            for (int i = 0; i < 100; i++) {
                outcomes.add(epoch.leader().append(record("entry " + i), WriteConcern.MAJORITY, TIMEOUT));
            }
            for (int i = 0; i < 100; i++) {
                assertThat(epoch.join(outcomes.get(i)))
                        .isInstanceOfSatisfying(
                                Committed.class,
                                committed -> assertThat(committed.missing()).isEmpty());
                assertThat(((Committed) outcomes.get(i).join()).lsn().value()).isEqualTo(before.value() + 1 + i);
            }
        });
    }

    @Test
    void appliesARetryOnceAndAnswersItTheSame() {
        underOneLeader(epoch -> {
            WriterId writer = openSession(epoch);
            LogRecord record = LogRecord.of(EntryKind.USER, writer, 1, 0, Bytes.utf8("once"));
            AppendOutcome first = append(epoch, record);
            assertThat(append(epoch, record)).isEqualTo(first).isInstanceOf(Committed.class);
            assertThat(commit(epoch, record("behind")).value())
                    .isEqualTo(((Committed) first).lsn().value() + 1);
        });
    }

    @Test
    void refusesTheRecordOfASessionThatIsNotOpen() {
        underOneLeader(epoch -> {
            assertRejected(
                    append(
                            epoch,
                            LogRecord.of(EntryKind.USER, new WriterId(Long.MAX_VALUE), 1, 0, Bytes.utf8("stray"))),
                    RejectReason.SESSION_EXPIRED);
        });
    }

    @Test
    void meetsEveryConcernWhileAllVotersAreUp() {
        underOneLeader(epoch -> {
            for (WriteConcern concern :
                    List.of(WriteConcern.ALL, WriteConcern.quorum(1), WriteConcern.quorum(hasOtherMembers() ? 2 : 1))) {
                AppendOutcome outcome = append(epoch, record("concern"), concern);
                assertThat(outcome)
                        .as(concern.toString())
                        .isInstanceOfSatisfying(
                                Committed.class,
                                committed -> assertThat(committed.missing()).isEmpty());
            }
            assertThat(append(epoch, record("one"), WriteConcern.ONE))
                    .isInstanceOfAny(Committed.class, AppendOutcome.LeaderDurable.class);
        });
    }

    @Test
    void aLinearizableBarrierOnEveryReplicaCoversWhatWasAcknowledgedBefore() {
        underOneLeader(epoch -> {
            for (int i = 0; i < 3; i++) {
                Lsn lsn = commit(epoch, record("read me"));
                for (ReplicatedLog replica : replicas()) {
                    assertThat(epoch.join(replica.readBarrier(ReadConsistency.LINEARIZABLE, TIMEOUT)))
                            .isGreaterThanOrEqualTo(lsn);
                    assertThat(replica.readBarrier(new ReadConsistency.Session(lsn), TIMEOUT)
                                    .join())
                            .isGreaterThanOrEqualTo(lsn);
                }
            }
        });
    }

    @Test
    void aBarrierThatCannotBeHadFailsByItsTimeout() {
        Lsn ahead = new Lsn(Long.MAX_VALUE);
        assertThat(failure(leader().readBarrier(new ReadConsistency.Session(ahead), SHORT)))
                .isInstanceOf(ReadUnavailableException.class);
    }

    @Test
    void aReplicaThatDoesNotLeadRefusesAppendsAndChangesOfMembers() {
        assumeTrue(hasOtherMembers());
        underOneLeader(epoch -> epoch.whileLeading(() -> {
            ReplicatedLog follower = follower();
            assertRejected(
                    follower.append(record("astray"), WriteConcern.MAJORITY, TIMEOUT)
                            .join(),
                    RejectReason.NOT_LEADER);
            assertThat(failure(follower.membership().remove(follower.status().self(), TIMEOUT)))
                    .isInstanceOf(MembershipException.class);
        }));
    }

    @Test
    void refusesWhatIsTooLarge() {
        underOneLeader(epoch -> {
            LogRecord large = LogRecord.sessionless(EntryKind.USER, Bytes.wrap(new byte[tooLarge()]));
            assertRejected(append(epoch, large), RejectReason.TOO_LARGE);
        });
    }

    @Test
    void everyReplicaKnowsTheSameLeaderAndMembers() {
        underOneLeader(epoch -> {
            commit(epoch, record("known"));
            replicas().forEach(replica -> epoch.join(replica.readBarrier(ReadConsistency.LINEARIZABLE, TIMEOUT)));
            epoch.whileLeading(() -> assertThat(replicas().stream()
                            .map(replica -> replica.status().leader())
                            .collect(Collectors.toSet()))
                    .hasSize(1));
            assertThat(replicas().stream()
                            .map(replica -> Set.copyOf(replica.status().peers()))
                            .collect(Collectors.toSet()))
                    .hasSize(1);
            assertThat(replicas()).allMatch(replica -> replica.status().health().isEmpty());
        });
    }

    @Test
    void refusesAWitnessAtTheFirstFeatureLevel() {
        assumeTrue(hasOtherMembers());
        underOneLeader(epoch -> epoch.whileLeading(() -> {
            Peer witness = new Peer(new PeerId(new NodeId("witness"), new Incarnation(1)), "127.0.0.1:9", Role.WITNESS);
            assertThat(failure(epoch.leader().membership().put(witness, TIMEOUT)))
                    .isInstanceOf(MembershipException.class)
                    .hasMessageContaining("witness");
        }));
    }

    @Test
    void handsLeadershipToAVoterAndToNobodyElse() {
        assumeTrue(hasOtherMembers());
        underOneLeader(epoch -> {
            ReplicatedLog follower = follower();
            CompletableFuture<Void> transfer = epoch.leader()
                    .membership()
                    .transferLeadership(follower.status().self(), TIMEOUT);
            assertThat(epoch.join(transfer.thenApply(done -> follower.status())).leads())
                    .isTrue();
        });
        PeerId nobody = new PeerId(new NodeId("nobody"), new Incarnation(1));
        assertThat(failure(leader().membership().transferLeadership(nobody, TIMEOUT)))
                .isInstanceOf(MembershipException.class);
        underOneLeader(epoch -> commit(epoch, record("led by another")));
    }

    private static List<String> texts(LogSlice slice) {
        return slice.entries().stream().map(entry -> entry.payload().utf8()).toList();
    }

    /** Where there is something to read: it is answered at once. */
    private static LogSlice tail(ReplicatedLog log, Lsn from, SliceLimits limits) {
        return log.tail(from, limits, TIMEOUT).join();
    }

    @Test
    void readsBackByLsnWhatWasAppliedTheSameOnEveryReplicaAndHidesItsOwn() {
        underOneLeader(epoch -> {
            Lsn first = commit(epoch, record("tail first"));
            WriterId writer = openSession(epoch);
            LogRecord retried = LogRecord.of(EntryKind.USER, writer, 1, 0, Bytes.utf8("tail retried"));
            commit(epoch, retried);
            commit(epoch, retried);
            Lsn last = commit(epoch, record("tail last"));
            Set<LogSlice> slices = new HashSet<>();
            for (ReplicatedLog replica : replicas()) {
                replica.readBarrier(new ReadConsistency.Session(last), TIMEOUT).join();
                slices.add(tail(replica, first, SliceLimits.DEFAULT));
            }
            assertThat(slices).hasSize(1);
            LogSlice slice = slices.iterator().next();
            assertThat(texts(slice)).containsExactly("tail first", "tail retried", "tail last");
            assertThat(slice.entries())
                    .extracting(entry -> entry.lsn().value())
                    .containsExactly(first.value(), first.value() + 2, last.value());
            assertThat(slice.next()).isEqualTo(last.next());
        });
    }

    @Test
    void aSliceIsBoundedAndSaysWhereToGoOn() {
        underOneLeader(epoch -> {
            Lsn first = commit(epoch, record("slice 1"));
            commit(epoch, record("slice 2"));
            Lsn last = commit(epoch, record("slice 3"));
            LogSlice two = tail(epoch.leader(), first, new SliceLimits(2, 1 << 20));
            assertThat(texts(two)).containsExactly("slice 1", "slice 2");
            assertThat(two.next()).isEqualTo(last);
            LogSlice small = tail(epoch.leader(), first.next(), new SliceLimits(10, 1));
            assertThat(texts(small)).as("one, however large").containsExactly("slice 2");
            assertThat(small.next()).isEqualTo(last);
            assertThat(texts(tail(epoch.leader(), small.next(), SliceLimits.DEFAULT)))
                    .containsExactly("slice 3");
        });
    }

    @Test
    void waitsForTheNextEntryAndAnswersWithNoneInTheEnd() {
        underOneLeader(epoch -> {
            Lsn next = commit(epoch, record("before the awaited one")).next();
            LogSlice none =
                    epoch.leader().tail(next, SliceLimits.DEFAULT, SHORT).join();
            assertThat(none).isEqualTo(new LogSlice(List.of(), next));
            CompletableFuture<LogSlice> awaited = epoch.leader().tail(next, SliceLimits.DEFAULT, TIMEOUT);
            openSession(epoch);
            Lsn lsn = commit(epoch, record("awaited"));
            assertThat(awaited.join().entries()).singleElement().satisfies(entry -> {
                assertThat(entry.lsn()).isEqualTo(lsn);
                assertThat(entry.payload().utf8()).isEqualTo("awaited");
            });
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> epoch.leader().tail(Lsn.ZERO, SliceLimits.DEFAULT, SHORT));
        });
    }

    @Test
    void boundedAndEventualBarriersKeepTheirPromisesOnEveryReplica() {
        underOneLeader(epoch -> {
            ReadConsistency now = new ReadConsistency.BoundedStaleness(Duration.ZERO);
            ReadConsistency hour = new ReadConsistency.BoundedStaleness(Duration.ofHours(1));
            for (ReplicatedLog replica : replicas()) {
                Lsn seen = Lsn.ZERO;
                for (int i = 0; i < 3; i++) {
                    Lsn lsn = commit(epoch, record("bounded"));
                    Lsn fresh = epoch.join(replica.readBarrier(now, TIMEOUT));
                    assertThat(fresh).as("all that was acknowledged before").isGreaterThanOrEqualTo(lsn);
                    Lsn bounded = epoch.join(replica.readBarrier(hour, TIMEOUT));
                    Lsn any = replica.readBarrier(ReadConsistency.EVENTUAL, TIMEOUT)
                            .join();
                    assertThat(List.of(seen, fresh, bounded, any)).isSorted();
                    seen = any;
                }
            }
        });
    }

    @Test
    void anAppendWithoutTimeIsCommittedOrNotAndTheAnswerIsTrue() {
        underOneLeader(epoch -> {
            Lsn before = commit(epoch, record("before those without time"));
            List<AppendOutcome> outcomes = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                Duration timeout = Duration.ofNanos(1 + 20_000L * i);
                outcomes.add(epoch.join(epoch.leader().append(record("hasty " + i), WriteConcern.MAJORITY, timeout)));
            }
            commit(epoch, record("behind those without time"));
            List<String> there = texts(tail(epoch.leader(), before.next(), SliceLimits.DEFAULT));
            for (int i = 0; i < outcomes.size(); i++) {
                if (outcomes.get(i) instanceof Rejected) {
                    assertRejected(outcomes.get(i), RejectReason.DEADLINE);
                    assertThat(there).doesNotContain("hasty " + i);
                } else if (outcomes.get(i) instanceof Committed) {
                    assertThat(there).contains("hasty " + i);
                }
            }
            assertRejected(outcomes.get(0), RejectReason.DEADLINE);
        });
    }

    @Test
    void whatALeaderOfNobodyTookIsUndecidedByItsDeadlineAndItServesOldReadsOnly() {
        assumeTrue(hasOtherMembers());
        LeaderEpoch.repeat(() -> {
            ReplicatedLog alone = leaderOfNobody();
            AppendOutcome outcome = alone.append(record("heard by nobody"), WriteConcern.MAJORITY, ENOUGH_TO_BE_LOGGED)
                    .join();
            assertThat(LeaderEpoch.unlessNotLeader(outcome)).isInstanceOf(AppendOutcome.Indeterminate.class);
            assertThat(failure(alone.readBarrier(ReadConsistency.LINEARIZABLE, SHORT)))
                    .isInstanceOf(ReadUnavailableException.class);
            assertThat(alone.readBarrier(ReadConsistency.EVENTUAL, SHORT).join())
                    .isEqualTo(alone.status().applied());
        });
    }

    @Test
    void addsAndRemovesMembersAndEveryCallMayBeRepeated() {
        assumeTrue(hasOtherMembers());
        LeaderEpoch.repeat(() -> {
            ReplicatedLog log = closeable();
            LeaderEpoch epoch = new LeaderEpoch(log);
            Peer founder = log.status().peers().get(0);
            Peer newcomer = newcomer(log);
            for (int i = 0; i < 2; i++) {
                epoch.join(log.membership().put(newcomer, TIMEOUT));
                assertThat(log.status().peers()).containsExactlyInAnyOrder(founder, newcomer);
            }
            assertThat(append(epoch, record("by two"), WriteConcern.ALL))
                    .isInstanceOfSatisfying(
                            Committed.class, all -> assertThat(all.missing()).isEmpty());
            for (int i = 0; i < 2; i++) {
                epoch.join(log.membership().remove(newcomer.id(), TIMEOUT));
                assertThat(log.status().peers()).containsExactly(founder);
            }
            assertThat(failure(log.membership().remove(founder.id(), TIMEOUT))).isInstanceOf(MembershipException.class);
            assertThat(append(epoch, record("by one"))).isInstanceOf(Committed.class);
        });
    }

    @Test
    void keepsEverythingOverARestartAndGoesOnBehindIt() {
        LeaderEpoch.repeat(() -> {
            ReplicatedLog log = closeable();
            LeaderEpoch epoch = new LeaderEpoch(log);
            List<Lsn> lsns = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                lsns.add(commit(epoch, record("kept " + i)));
            }
            ReplicatedLog again = reopened(log);
            lsns.add(commit(new LeaderEpoch(again), record("kept 5")));
            LogSlice slice = tail(again, lsns.get(0), SliceLimits.DEFAULT);
            assertThat(texts(slice)).containsExactly("kept 0", "kept 1", "kept 2", "kept 3", "kept 4", "kept 5");
            assertThat(slice.entries()).extracting(LogEntry::lsn).isEqualTo(lsns);
        });
    }

    @Test
    void answersEverythingAfterItWasClosed() {
        LeaderEpoch.repeat(() -> {
            ReplicatedLog log = closeable();
            LeaderEpoch epoch = new LeaderEpoch(log);
            assertThat(append(epoch, record("last"))).isInstanceOf(Committed.class);
            log.close();
            assertThat(log.append(record("too late"), WriteConcern.MAJORITY, SHORT)
                            .join())
                    .isInstanceOf(Rejected.class);
        });
    }
}
