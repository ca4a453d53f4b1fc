package io.quorate.statemachine.shard.read;

import io.quorate.statemachine.app.RequestObserver.Source;
import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.statemachine.client.concurrent.DeferredWakeups;
import io.quorate.statemachine.client.concurrent.SharedRounds;
import io.quorate.statemachine.client.trace.CallTimes;
import io.quorate.statemachine.client.trace.Stage;
import io.quorate.statemachine.client.wire.WaitQuery;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.shard.LeaseGate;
import io.quorate.statemachine.shard.ShardCalls;
import io.quorate.statemachine.shard.ShardContext;
import io.quorate.statemachine.store.apply.AppliedState;
import io.quorate.statemachine.store.apply.StateReader;
import io.quorate.statemachine.store.apply.WitnessStore;
import io.quorate.statemachine.store.health.RequestMetrics;
import io.quorate.topology.Peer;
import io.quorate.wal.engine.ThreadWatch;
import io.quorate.wal.engine.Work;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CallTag;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.ship.Numbering;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The reads of one shard's replica: waits until the consistency that is asked for holds, then asks the application, on threads that
 * nothing else waits for. Thread-safe.
 */
public final class ShardReads {
    /** A linearizable read that waits for a round of the probe. */
    private record WaitingRead(long deadlineNanos, CompletableFuture<Long> index) {}

    private static final long NEVER = Long.MIN_VALUE;

    private final ShardContext shard;
    private final AppliedState state;
    private final SharedRounds probe;
    /** Of the leader, where this replica does not lead. */
    private final SharedRounds questions = SharedRounds.of(this::askLeader, nanos -> {});

    private final PrimaryWatch primary;
    private final LeaseGate lease;
    private final RequestMetrics requests;
    private final Optional<ShardCalls> calls;
    private final QueryRunner queries;
    private final WaitingQueries waits;
    private final RoundRelay relay;
    private final Set<WaitingRead> waitingReads = ConcurrentHashMap.newKeySet();
    /** Monotonic time at which a linearizable barrier began that this replica has caught up with; NEVER before the first. */
    private final AtomicLong freshAsOfNanos = new AtomicLong(NEVER);

    /** Whether this replica led, and had watchers, at the last tick. */
    private volatile boolean led;

    public ShardReads(ShardContext shard, PrimaryWatch primary, LeaseGate lease, RequestMetrics requests) {
        this.requests = requests;
        this.calls = ShardCalls.of(shard);
        this.lease = lease;
        this.primary = primary;
        this.shard = shard;
        this.state = shard.state();
        this.probe = SharedRounds.of(shard.group()::readIndex, shard.metrics()::probed);
        ThreadWatch watch = shard.node().executors().threads().watch();
        Work callback = Work.of("a read's callback", shard.descriptor().shard(), Work.Pace.PROMPT);
        this.relay =
                new RoundRelay(task -> shard.node().executors().callbacks().execute(() -> watch.run(callback, task)));
        this.queries = new QueryRunner(
                shard.descriptor().shard(), state.reader()::query, shard.node().executors());
        this.waits = new WaitingQueries(
                state.reader(), state.watchers(), shard.node().watchers());
        state.watchers().wakeOn(shard.node().executors().workers());
    }

    /** As {@link io.quorate.statemachine.store.hosted.ManagedShard#query}. */
    public CompletableFuture<QueryResult> query(
            Bytes query, ReadConsistency consistency, Duration timeout, CallTag tag) {
        if (WaitQuery.isOne(query)) {
            return waits.await(
                    WaitQuery.decode(query),
                    timeout,
                    run -> ask(run, consistency, timeout, new CompletableFuture<>(), Optional.empty()));
        }
        long arrival = System.nanoTime();
        CompletableFuture<QueryResult> answer = new CompletableFuture<>();
        if (calls.isEmpty()) {
            return ask(() -> state.reader().query(query), consistency, timeout, answer, Optional.empty());
        }
        CallTimes times = calls.get().asked(query, tag, arrival);
        answer.whenComplete((result, failure) -> {
            if (failure == null) {
                requests.answered(query, Source.QUERY, arrival);
            }
            calls.get().answered(query, times, result, failure);
        });
        Supplier<QueryResult> timed = () -> {
            times.enter(Stage.HANDLER, System.nanoTime());
            return state.reader().query(query);
        };
        return ask(timed, consistency, timeout, answer, Optional.of(times));
    }

    private CompletableFuture<QueryResult> ask(
            Supplier<QueryResult> query,
            ReadConsistency consistency,
            Duration timeout,
            CompletableFuture<QueryResult> answer,
            Optional<CallTimes> times) {
        long deadline = System.nanoTime() + timeout.toNanos();
        boolean batched = DeferredWakeups.isDeferring();
        readBarrier(consistency, deadline).whenComplete((lsn, failure) -> {
            if (failure == null) {
                times.ifPresent(call -> call.enter(Stage.QUEUE, System.nanoTime()));
                queries.ask(query, deadline, answer, batched);
            } else {
                answer.completeExceptionally(Completions.cause(failure));
            }
        });
        return answer;
    }

    /** As {@link io.quorate.wal.log.ReplicatedLog#readBarrier}. */
    public CompletableFuture<Lsn> readBarrier(ReadConsistency consistency, Duration timeout) {
        return readBarrier(consistency, System.nanoTime() + timeout.toNanos());
    }

    private CompletableFuture<Lsn> readBarrier(ReadConsistency consistency, long deadlineNanos) {
        CompletableFuture<Void> barrier;
        try {
            barrier = barrier(consistency, deadlineNanos);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
        CompletableFuture<Lsn> reached =
                barrier.thenApply(nothing -> new Lsn(state.appliedLsn().value()));
        if (reached.isDone() && !reached.isCompletedExceptionally()) { // as most are: nothing more is made for them
            return reached;
        }
        return reached.exceptionallyCompose(this::readFailure);
    }

    private CompletableFuture<Lsn> readFailure(Throwable failure) {
        Throwable cause = Completions.cause(failure);
        if (cause instanceof ReadUnavailableException unavailable) {
            return CompletableFuture.failedFuture(unavailable);
        }
        RejectReason reason = cause instanceof TimeoutException ? RejectReason.DEADLINE : RejectReason.UNAVAILABLE;
        return CompletableFuture.failedFuture(new ReadUnavailableException(
                reason, "shard " + shard.descriptor().shard() + " cannot serve this read: " + cause));
    }

    private CompletableFuture<Void> barrier(ReadConsistency consistency, long deadlineNanos) {
        if (state.isWitness()) {
            throw StateReader.unavailable(WitnessStore.NO_DATA);
        }
        switch (consistency) {
            case ReadConsistency.Eventual _ -> {
                return CompletableFuture.completedFuture(null);
            }
            case ReadConsistency.Session session -> {
                long number = session.atLeast().value(); // A caller may pass the version of a key.
                return Numbering.isRenumbered(number)
                        ? after(number, deadlineNanos)
                        : applied(session.atLeast(), deadlineNanos);
            }
            case ReadConsistency.After after -> {
                return after(after.revision(), deadlineNanos);
            }
            case ReadConsistency.BoundedStaleness bounded -> {
                if (state.facts().standing().standby()) {
                    return asStandby(bounded);
                }
                long fresh = freshAsOfNanos.get();
                boolean within = fresh != NEVER
                        && System.nanoTime() - fresh <= bounded.bound().toNanos();
                return within ? CompletableFuture.completedFuture(null) : linearizable(deadlineNanos);
            }
            case ReadConsistency.Linearizable _ -> {
                return linearizable(deadlineNanos);
            }
        }
    }

    private CompletableFuture<Void> applied(Lsn lsn, long deadlineNanos) {
        CompletableFuture<Void> applied = state.appliedLsn().await(lsn.value(), deadlineNanos);
        if (!applied.isDone() && !shard.leads()) {
            questions.join(); // not for its answer: a leader that is asked holds nothing back
        }
        return applied;
    }

    /** A primary that has caught up has every revision that it ever gave out, so no read waits for one of another history. */
    private CompletableFuture<Void> after(long revision, long deadlineNanos) {
        CompletableFuture<Void> reached = state.appliedRevision().await(revision, deadlineNanos);
        if (!reached.isDone()) {
            catchUp(deadlineNanos).thenRun(() -> {
                if (!state.facts().standing().standby()
                        && state.appliedRevision().value() < revision) {
                    reached.completeExceptionally(otherHistory(revision));
                } else if (state.facts().standing().succeeded()
                        && state.appliedRevision().value() < revision) {
                    reached.completeExceptionally(new ReadUnavailableException(
                            RejectReason.STANDBY,
                            "the keys of shard " + shard.descriptor().shard()
                                    + " went to others before the write with the token " + revision));
                }
            });
        }
        return reached.thenRun(
                () -> state.facts().numbering().lsnOf(revision).orElseThrow(() -> otherHistory(revision)));
    }

    private ReadUnavailableException otherHistory(long revision) {
        return new ReadUnavailableException(
                RejectReason.OTHER_HISTORY,
                "shard " + shard.descriptor().shard() + " has no write with the token " + revision
                        + ": a restore, recovery or promotion has lost it, or it is of another shard. Read without the token");
    }

    /** What the primary has is not known here, but how long ago all of it was here may be. */
    private CompletableFuture<Void> asStandby(ReadConsistency.BoundedStaleness bounded) {
        String name = "shard " + shard.descriptor().shard() + " is a standby";
        checkNotSucceeded();
        if (!shard.leads()) {
            throw new ReadUnavailableException(
                    RejectReason.NOT_LEADER, name + ", and only its leader knows how old it is");
        }
        primary.applied(state.appliedLsn().value());
        Optional<Duration> staleness = primary.staleness();
        if (staleness.filter(age -> age.compareTo(bounded.bound()) <= 0).isEmpty()) {
            throw new ReadUnavailableException(
                    RejectReason.UNAVAILABLE,
                    name + ", and "
                            + staleness
                                    .map(age -> "may be " + age.toMillis() + " ms old")
                                    .orElse("has not heard from its primary")
                            + ", more than " + bounded.bound().toMillis() + " ms");
        }
        return CompletableFuture.completedFuture(null);
    }

    /** Such a shard never hears of a primary again, so weaker reads would only return old data. */
    private void checkNotSucceeded() {
        if (state.facts().standing().succeeded()) {
            throw new ReadUnavailableException(
                    RejectReason.STANDBY,
                    "shard " + shard.descriptor().shard() + " is a standby, and its keys went to others;"
                            + " use the route ('quorate topology show'), and Router.queryAll to read all its shards");
        }
    }

    private CompletableFuture<Void> linearizable(long deadlineNanos) {
        long began = System.nanoTime();
        return catchUp(deadlineNanos)
                .thenRun(this::checkPrimary)
                .thenRun(() -> freshAsOfNanos.accumulateAndGet(
                        began, (known, seen) -> known == NEVER || seen - known > 0 ? seen : known));
    }

    /** Completes when this replica has applied all that its own group had committed before the call. */
    public CompletableFuture<Void> catchUp(long deadlineNanos) {
        CompletableFuture<Long> round = readIndex();
        return bounded(DeferredWakeups.isDeferring() ? round : relay.of(round), deadlineNanos)
                .thenCompose(index -> state.appliedIndex().await(index, deadlineNanos));
    }

    /** Completes when a majority has confirmed, after the call, that this replica leads. */
    public CompletableFuture<Void> confirmLeader(long deadlineNanos) {
        return bounded(relay.of(probe.join()), deadlineNanos).thenApply(index -> null);
    }

    /** Only a replica that has caught up knows: the shard may have been promoted, or demoted, just before the read. */
    private void checkPrimary() {
        checkNotSucceeded();
        if (state.facts().standing().standby()) {
            throw new ReadUnavailableException(
                    RejectReason.STANDBY,
                    "shard " + shard.descriptor().shard()
                            + " is a standby, which may lack what its primary has acknowledged; ask for bounded staleness or less");
        }
        lease.refusal().ifPresent(fenced -> {
            throw new ReadUnavailableException(fenced.reason(), fenced.message());
        });
    }

    /** A round of the probe is shared by many reads, and may last longer than the deadline of one. */
    private CompletableFuture<Long> bounded(CompletableFuture<Long> round, long deadlineNanos) {
        if (round.isDone()) {
            return round;
        }
        WaitingRead read = new WaitingRead(deadlineNanos, new CompletableFuture<>());
        waitingReads.add(read);
        round.whenComplete((index, failure) -> {
            waitingReads.remove(read);
            if (failure == null) {
                read.index().complete(index);
            } else {
                read.index().completeExceptionally(failure);
            }
        });
        return read.index();
    }

    private CompletableFuture<Long> readIndex() {
        return shard.leads() ? probe.join() : questions.join();
    }

    private CompletableFuture<Long> askLeader() {
        shard.group().hurry();
        Peer leader = shard.group()
                .leader()
                .filter(peer -> !peer.id().equals(shard.node().self()))
                .orElseThrow(() -> new ReadUnavailableException(
                        RejectReason.NOT_LEADER, "shard " + shard.descriptor().shard() + " has no leader now"));
        return shard.node().peers().readIndex(leader, shard.descriptor().groupId());
    }

    /** For another replica: the index that it must have applied before a read that it took before this call may be answered. */
    public CompletableFuture<Long> confirmedIndex() {
        shard.group().hurry();
        return probe.join();
    }

    /** Called every few milliseconds. */
    public void expire(long nowNanos) {
        for (WaitingRead read : waitingReads) {
            if (read.deadlineNanos() - nowNanos <= 0 && waitingReads.remove(read)) {
                read.index().completeExceptionally(new TimeoutException("no majority confirmed the leader in time"));
            }
        }
        state.appliedIndex().expire(nowNanos);
        state.appliedLsn().expire(nowNanos);
        state.appliedRevision().expire(nowNanos);
        state.reader().dropOutdatedSnapshot();
        queries.expire(nowNanos);
        boolean leads = !state.watchers().isEmpty() && shard.leads();
        if (led && !leads) { // A leader that was cut off hears of no further write.
            state.watchers().wakeAll();
        }
        led = leads;
    }

    /** Answers no more queries; those that are being answered are interrupted. */
    public void close() {
        queries.close();
        state.watchers().wakeAll();
    }

    /** Returns true while {@link #expire} has a deadline to watch. */
    public boolean hasWaiters() {
        return !waitingReads.isEmpty()
                || state.appliedIndex().hasWaiters()
                || state.appliedLsn().hasWaiters()
                || state.appliedRevision().hasWaiters()
                || queries.hasWaiters();
    }
}
