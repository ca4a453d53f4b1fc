package io.quorate.statemachine.raft.compat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.TimeDuration;

/**
 * Keeps Ratis from taking this node's own pause for the silence of others. After a pause, its leader would step down for lack of answers
 * ({@code LeaderStateImpl.checkLeadership}, 3.3.0), and its follower would grant a pre-vote ({@code FollowerState.isCurrentLeaderValid}).
 * Both judge while they hold the division's lock, and get the extended timeouts. Ratis reads the length of its sleeps without that lock,
 * and gets the configured ones.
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

    static final List<Requirement> REQUIRED = List.of(PROPERTIES, STEP_DOWN_WAIT);

    private final RaftServer.Division division;
    private final DivisionProperties configured;
    private final LongSupplier trustMillis;
    private final LongSupplier longestMillis;

    private PauseAwareTimeouts(RaftServer.Division division, LongSupplier trustMillis, LongSupplier longestMillis) {
        this.division = division;
        this.configured = division.properties();
        this.trustMillis = trustMillis;
        this.longestMillis = longestMillis;
    }

    /** Replaces the division's timeouts, unless that was done before. */
    public static void install(RaftServer.Division division, LongSupplier trustMillis, LongSupplier longestMillis) {
        if (!(division.properties() instanceof PauseAwareTimeouts)) {
            STEP_DOWN_WAIT.set(division, millis(division.properties().maxRpcTimeoutMs()));
            PROPERTIES.set(division, new PauseAwareTimeouts(division, trustMillis, longestMillis));
        }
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
        return configured.minRpcTimeoutMs();
    }

    @Override
    public TimeDuration maxRpcTimeout() {
        return Thread.holdsLock(division)
                ? millis(Math.min(longestMillis.getAsLong(), Integer.MAX_VALUE))
                : configured.maxRpcTimeout();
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
