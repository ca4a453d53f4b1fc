package io.quorate.statemachine.raft.compat;

import io.quorate.wal.resource.Slowdown;
import io.quorate.wal.resource.Timeout;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.TimeDuration;

/**
 * Keeps Ratis from taking this node's own pause for the silence of others. After a pause, its leader would step down for lack of answers
 * ({@code LeaderStateImpl.checkLeadership}, 3.3.1), and its follower would grant a pre-vote ({@code FollowerState.isCurrentLeaderValid}).
 * Both judge while they hold the division's lock, and get the extended timeouts. Ratis reads the length of its sleeps without that lock,
 * and gets a {@link TimeoutRange} for its role. On a node with many groups, a follower first waits here for a permit.
 */
public final class PauseAwareTimeouts implements DivisionProperties {
    private static final PrivateMember PROPERTIES =
            PrivateMember.field("DivisionProperties", "RaftServerImpl", "divisionProperties");

    /**
     * How long a leader that lost its majority waits before it campaigns again. Ratis takes it from the same key as the pause after which
     * all leaders step down, and the node sets that key to a century.
     */
    private static final PrivateMember STEP_DOWN_WAIT =
            PrivateMember.field("TimeDuration", "RaftServerImpl", "leaderStepDownWaitTime");

    /** Until this is called, Ratis takes a group's timeouts from the server's settings. */
    private static final PrivateMember END_FIRST_ELECTION =
            PrivateMember.method("void", "RaftServerImpl", "setFirstElection", "Object");

    static final List<Requirement> REQUIRED = List.of(PROPERTIES, STEP_DOWN_WAIT, END_FIRST_ELECTION);

    /** What a node with many groups does to their elections. */
    public interface Crowd {
        /** Returns what is added to the timeouts whose expiry needs no permit. */
        long spreadMillis();

        /**
         * Blocks until a group without a leader may begin its election timeout.
         *
         * @param electing the permit is held while this is true
         * @param wanted whether a client waits for the group
         * @param firstCandidate whether the other voters leave the group's election to this one
         */
        void awaitPermit(BooleanSupplier electing, BooleanSupplier wanted, boolean firstCandidate);
    }

    /**
     * What the timeouts of one group depend on.
     *
     * @param slowdown with which they grow; the two times include it
     * @param wanted whether a client waits for the group
     * @param firstCandidate asked once for each timeout without a leader: whether the other voters leave the election to this one
     */
    public record Group(
            LongSupplier trustMillis,
            LongSupplier longestMillis,
            Supplier<Slowdown> slowdown,
            BooleanSupplier wanted,
            BooleanSupplier firstCandidate) {}

    private final RaftServer.Division division;
    private final DivisionProperties configured;
    private final TimeoutRange range;
    private final Group group;
    private final Crowd crowd;
    private final AtomicLong attempts = new AtomicLong();

    /** What a follower's or a candidate's thread is drawing from. Ratis reads the lower bound first, and then the upper one. */
    private final ThreadLocal<TimeoutRange> drawn;

    private PauseAwareTimeouts(RaftServer.Division division, Group group, Crowd crowd) {
        this.crowd = crowd;
        this.group = group;
        this.division = division;
        this.configured = division.properties();
        this.range = new TimeoutRange(configured.minRpcTimeoutMs(), configured.maxRpcTimeoutMs());
        this.drawn = ThreadLocal.withInitial(() -> range);
    }

    /** Replaces the division's timeouts. Must be called before the group starts. */
    public static void install(RaftServer.Division division, Group group, Crowd crowd) {
        STEP_DOWN_WAIT.set(division, millis(division.properties().maxRpcTimeoutMs()));
        PROPERTIES.set(division, new PauseAwareTimeouts(division, group, crowd));
    }

    /** Ends the short timeouts of the first election after a start, which no shortage of CPU stretches. It may be repeated. */
    public static void endFirstElection(RaftServer.Division division) {
        END_FIRST_ELECTION.invoke(division, "many groups, or a shortage of CPU");
    }

    private boolean lacksLeader() {
        return division.getInfo().getLeaderId() == null
                && !division.getInfo().getLifeCycleState().isClosingOrClosed();
    }

    /** Returns true while a new leader opens its streams and replays its log, which costs more than the election. */
    private boolean isSettling() {
        return division.getInfo().isLeader() && !division.getInfo().isLeaderReady();
    }

    /** A leader that has removed itself sleeps this long with the lock held, so its extension has a bound. */
    @Override
    public TimeDuration minRpcTimeout() {
        if (!Thread.holdsLock(division)) {
            return configured.minRpcTimeout();
        }
        Slowdown slowdown =
                division.getInfo().isLeader() ? Slowdown.NONE : group.slowdown().get();
        long bound = Timeout.LEADER_SILENCE.of(4L * configured.maxRpcTimeoutMs(), slowdown);
        return millis(Math.min(group.trustMillis().getAsLong(), bound));
    }

    @Override
    public int minRpcTimeoutMs() {
        if (!isDrawing()) {
            return configured.minRpcTimeoutMs();
        }
        TimeoutRange next = RatisThreads.isTimingAFollower()
                ? ofFollower()
                : range.voting(group.slowdown().get(), crowd.spreadMillis());
        drawn.set(next);
        return next.minMillis();
    }

    private boolean isDrawing() {
        return (RatisThreads.isTimingAFollower() || RatisThreads.isCampaigning()) && !Thread.holdsLock(division);
    }

    private TimeoutRange ofFollower() {
        long attempt = attempts.incrementAndGet(); // This releases the permit of an election that was lost.
        boolean first = lacksLeader() && group.firstCandidate().getAsBoolean();
        if (lacksLeader()) {
            crowd.awaitPermit(() -> attempts.get() == attempt && lacksLeader() || isSettling(), group.wanted(), first);
        }
        Slowdown slowdown = group.slowdown().get();
        return lacksLeader() ? range.leaderless(slowdown, first) : range.following(slowdown, crowd.spreadMillis());
    }

    @Override
    public TimeDuration maxRpcTimeout() {
        if (Thread.holdsLock(division)) {
            return millis(Math.min(group.longestMillis().getAsLong() + crowd.spreadMillis(), Integer.MAX_VALUE));
        }
        return millis(isDrawing() ? drawn.get().maxMillis() : configured.maxRpcTimeoutMs() + crowd.spreadMillis());
    }

    @Override
    public TimeDuration rpcSleepTime() {
        return configured.rpcSleepTime();
    }

    @Override
    public TimeDuration rpcSlownessTimeout() {
        return configured.rpcSlownessTimeout();
    }

    private static TimeDuration millis(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }
}
