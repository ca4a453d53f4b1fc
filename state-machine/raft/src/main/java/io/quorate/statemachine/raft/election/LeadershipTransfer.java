package io.quorate.statemachine.raft.election;

import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.statemachine.raft.compat.MembershipFailures;
import io.quorate.statemachine.raft.group.GroupView;
import io.quorate.statemachine.shard.peer.PeerCalls;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.log.MembershipException;
import io.quorate.wal.log.MembershipException.Fate;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.protocol.exceptions.TransferLeadershipException;

/**
 * Hands leadership over with a short gap: appends are held back in the queue until nothing is in flight, so that the log stands
 * still and the successor, once it has all of it, cannot be refused a vote for a shorter log. Meanwhile appends wait; when the
 * successor leads they are rejected with its name, and clients send them there. If it does not come to lead, this leader goes
 * on, and it is tried again.
 *
 * <p>Source: Raft thesis, 3.10, where the leader stops accepting requests, too.
 */
public final class LeadershipTransfer {
    private static final int ATTEMPTS = 3;
    /** For what is in flight to end. */
    private static final Duration DRAIN = Duration.ofSeconds(1);
    /** For the successor to win: a few election timeouts. */
    private static final Duration ELECTION = Duration.ofSeconds(1);

    /** Between tries, for what was held back meanwhile to be submitted. */
    private static final long PAUSE_MILLIS = 300;

    private static final long SETTLE_POLL_MILLIS = 20;
    /** Between two questions to a successor that does not run yet. */
    private static final long RUN_POLL_MILLIS = 50;

    private final GroupView view;
    private final Supplier<CompletableFuture<Void>> pause;
    private final Runnable resume;
    private final Function<Peer, CompletableFuture<PeerCalls.Running>> runs;
    private final Duration startPatience;
    private final BiFunction<PeerId, Duration, CompletableFuture<Void>> ask;
    private final Executor executor;
    private final AtomicBoolean busy = new AtomicBoolean();
    /** True while Ratis has been asked and has not answered: only then it has a reason to refuse appends. */
    private volatile boolean asking;

    /**
     * @param pause holds appends back, and completes when none is in flight
     * @param runs asks a voter whether it takes part already
     * @param startPatience how long one may say that it does not yet, or be silent: no other transfer begins meanwhile
     * @param ask asks Ratis to hand leadership to a voter within a time; fails with what Ratis says
     * @param executor where it is asked: not where appends end, which is in the middle of what Ratis does
     */
    public LeadershipTransfer(
            GroupView view,
            Supplier<CompletableFuture<Void>> pause,
            Runnable resume,
            Function<Peer, CompletableFuture<PeerCalls.Running>> runs,
            Duration startPatience,
            BiFunction<PeerId, Duration, CompletableFuture<Void>> ask,
            Executor executor) {
        this.view = view;
        this.pause = pause;
        this.resume = resume;
        this.runs = runs;
        this.startPatience = startPatience;
        this.ask = ask;
        this.executor = executor;
    }

    /**
     * Fails with what Ratis said at the last attempt, or with {@link MembershipException} if another transfer is under way or the
     * successor cannot lead now, for which no append is held back.
     */
    public CompletableFuture<Void> to(Peer target, Duration timeout) {
        if (!busy.compareAndSet(false, true)) {
            return CompletableFuture.failedFuture(new MembershipException(
                    Fate.PASSING, "another transfer of leadership is under way; try again in a moment"));
        }
        long deadline = System.nanoTime() + timeout.toNanos();
        long startDeadline =
                System.nanoTime() + (timeout.compareTo(startPatience) < 0 ? timeout : startPatience).toNanos();
        return running(target, startDeadline)
                .thenCompose(running -> attempt(target.id(), deadline, ATTEMPTS))
                .whenComplete((done, failure) -> busy.set(false));
    }

    /** Ratis cannot transfer to a member that was just let in, and refuses appends from then on ({@link io.quorate.statemachine.raft.RatisMembership}). */
    private CompletableFuture<Void> running(Peer target, long deadline) {
        return runs.apply(target)
                .handle((running, silent) -> {
                    if (running == PeerCalls.Running.RUNS) {
                        return CompletableFuture.<Void>completedFuture(null);
                    }
                    if (running == PeerCalls.Running.WILL_NOT) {
                        return fail(
                                target.id() + " cannot lead now: its replica is closed or something is wrong with it");
                    }
                    if (deadline - System.nanoTime() > 0) { // an answer may be late where a machine is busy
                        return after(RUN_POLL_MILLIS, () -> running(target, deadline));
                    }
                    return fail(
                            silent != null
                                    ? target.id() + " does not answer: " + silent.getMessage()
                                    : target.id() + " was added but does not take part yet; try again");
                })
                .thenCompose(next -> next);
    }

    private static CompletableFuture<Void> fail(String why) {
        return CompletableFuture.failedFuture(new MembershipException(Fate.PASSING, why));
    }

    private CompletableFuture<Void> attempt(PeerId target, long deadline, int left) {
        return drained()
                .thenComposeAsync(drained -> ask(target, deadline), executor)
                .whenComplete((done, failure) -> resume())
                .exceptionallyCompose(failure -> settle(target, deadline, left, failure));
    }

    private CompletableFuture<Void> ask(PeerId target, long deadline) {
        asking = true;
        Duration limit = within(ELECTION, deadline);
        long until = System.nanoTime() + limit.toNanos();
        return ask.apply(target, limit).exceptionallyCompose(failure -> failOnceDecided(until, failure));
    }

    /**
     * The timer of an earlier transfer ends the present one early in Ratis 3.3.1, although the successor may be a candidate by then. An
     * append would make it lose, so they stay held back until this leader is deposed or the time is over.
     */
    private CompletableFuture<Void> failOnceDecided(long until, Throwable failure) {
        boolean undecided = Completions.cause(failure) instanceof TransferLeadershipException
                && MembershipFailures.ofTransfer("the transfer", failure).fate() == Fate.INDETERMINATE;
        return undecided && view.leads() && until - System.nanoTime() > 0
                ? after(SETTLE_POLL_MILLIS, () -> failOnceDecided(until, failure))
                : CompletableFuture.failedFuture(failure);
    }

    public boolean isAsking() {
        return asking;
    }

    /** Waits until there is a leader again: the successor may come to lead by a later election. */
    private CompletableFuture<Void> settle(PeerId target, long deadline, int left, Throwable failure) {
        Optional<PeerId> leader = view.leader().map(Peer::id);
        boolean late = deadline - System.nanoTime() <= 0;
        if (leader.isPresent() && leader.get().equals(target)) {
            return CompletableFuture.completedFuture(null);
        }
        boolean leads = view.leads();
        if (leads && left > 1 && !late) {
            return after(PAUSE_MILLIS, () -> attempt(target, deadline, left - 1));
        }
        // A replica that steps down still names itself as the leader for a moment.
        boolean anotherLeads = leader.filter(id -> !id.equals(view.self())).isPresent();
        if (leads || anotherLeads || late) {
            return CompletableFuture.failedFuture(failure);
        }
        return after(SETTLE_POLL_MILLIS, () -> settle(target, deadline, left, failure));
    }

    private CompletableFuture<Void> after(long millis, Supplier<CompletableFuture<Void>> step) {
        Executor later = CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, executor);
        return CompletableFuture.supplyAsync(step, later).thenCompose(done -> done);
    }

    private CompletableFuture<Void> drained() {
        return pause.get()
                .orTimeout(DRAIN.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(timeout -> CompletableFuture.failedFuture(new MembershipException(
                        Fate.PASSING, "appends in flight did not end within " + DRAIN.toMillis() + " ms; try again")));
    }

    private static Duration within(Duration most, long deadline) {
        Duration rest = Duration.ofNanos(Math.max(1_000_000, deadline - System.nanoTime()));
        return rest.compareTo(most) < 0 ? rest : most;
    }

    private void resume() {
        asking = false;
        resume.run();
    }
}
