package io.quorate.statemachine.raft.compat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.TimeDuration;

/**
 * Keeps Ratis from taking this node's own pause for the silence of others. After a pause, its leader would step down for lack of answers
 * ({@code LeaderStateImpl.checkLeadership}, 3.3.0), and its follower would grant a pre-vote ({@code FollowerState.isCurrentLeaderValid}).
 * Both judge while they hold the division's lock, and get the extended timeouts. Ratis reads the length of its sleeps without that lock,
 * and gets the configured ones. On a node with many groups, it first waits here for its turn, or gets longer ones.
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
        boolean isCrowded();

        /** Returns what is added to the timeouts whose expiry takes no turn. */
        long spreadMillis();

        /**
         * Blocks until a group without a leader may begin its election timeout.
         *
         * @param electing the turn lasts while this is true
         * @param wanted whether a client waits for the group
         */
        void awaitTurn(BooleanSupplier electing, BooleanSupplier wanted);
    }

    private final RaftServer.Division division;
    private final DivisionProperties configured;
    private final LongSupplier trustMillis;
    private final LongSupplier longestMillis;
    private final Crowd crowd;
    private final BooleanSupplier wanted;
    private final AtomicLong turns = new AtomicLong();

    /** What is added to the timeout that the follower's timer is drawing. Ratis reads the lower bound first, and then the upper one. */
    private volatile long addedMillis;

    private PauseAwareTimeouts(
            RaftServer.Division division,
            LongSupplier trustMillis,
            LongSupplier longestMillis,
            Crowd crowd,
            BooleanSupplier wanted) {
        this.crowd = crowd;
        this.wanted = wanted;
        this.division = division;
        this.configured = division.properties();
        this.trustMillis = trustMillis;
        this.longestMillis = longestMillis;
    }

    /** Replaces the division's timeouts. Must be called before the group starts. */
    public static void install(
            RaftServer.Division division,
            LongSupplier trustMillis,
            LongSupplier longestMillis,
            Crowd crowd,
            BooleanSupplier wanted) {
        STEP_DOWN_WAIT.set(division, millis(division.properties().maxRpcTimeoutMs()));
        PROPERTIES.set(division, new PauseAwareTimeouts(division, trustMillis, longestMillis, crowd, wanted));
        if (crowd.isCrowded()) {
            END_FIRST_ELECTION.invoke(division, "many groups");
        }
    }

    private boolean lacksLeader() {
        return division.getInfo().getLeaderId() == null
                && !division.getInfo().getLifeCycleState().isClosingOrClosed();
    }

    /** Returns true while a new leader opens its streams and replays its log, which costs more than the election. */
    private boolean isSettling() {
        return division.getInfo().isLeader() && !division.getInfo().isLeaderReady();
    }

    /** A leader that has removed itself sleeps this long with the lock held, so the extension has a bound. */
    @Override
    public TimeDuration minRpcTimeout() {
        return Thread.holdsLock(division)
                ? millis(Math.min(trustMillis.getAsLong(), 4L * configured.maxRpcTimeoutMs()))
                : configured.minRpcTimeout();
    }

    @Override
    public int minRpcTimeoutMs() {
        if (crowd.isCrowded() && RatisThreads.isTimingAFollower() && !Thread.holdsLock(division)) {
            long turn = turns.incrementAndGet(); // This ends the turn of an election that was lost.
            if (lacksLeader()) {
                crowd.awaitTurn(() -> turns.get() == turn && lacksLeader() || isSettling(), wanted);
            }
            // A follower whose timeout expires forgets its leader, and then refuses the shared heartbeats.
            addedMillis = lacksLeader() ? 0 : crowd.spreadMillis();
            return (int) (configured.minRpcTimeoutMs() + addedMillis);
        }
        return configured.minRpcTimeoutMs();
    }

    @Override
    public TimeDuration maxRpcTimeout() {
        if (Thread.holdsLock(division)) {
            return millis(Math.min(longestMillis.getAsLong() + crowd.spreadMillis(), Integer.MAX_VALUE));
        }
        boolean timing = crowd.isCrowded() && RatisThreads.isTimingAFollower();
        return millis(configured.maxRpcTimeoutMs() + (timing ? 2 * addedMillis : crowd.spreadMillis()));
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
