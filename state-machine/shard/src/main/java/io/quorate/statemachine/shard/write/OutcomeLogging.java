package io.quorate.statemachine.shard.write;

import io.quorate.statemachine.shard.ShardContext;
import io.quorate.statemachine.store.replica.outcome.OutcomeCheck;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Gets a leader's last outcomes into the log when no further batch comes to carry them. The outcomes that it has inherited wait longer, so
 * that a former leader that restarts with it can still contradict them. One thread calls {@link #tick}.
 */
public final class OutcomeLogging {
    /** A shard that is written more often than this logs no extra entry. */
    private static final long OWN_NANOS = Duration.ofMillis(50).toNanos();

    /** This is longer than a round of the comparison between members. */
    private static final long INHERITED_NANOS = Duration.ofSeconds(3).toNanos();

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final ShardContext shard;
    private final ShardAppends appends;
    private final AtomicBoolean busy = new AtomicBoolean();
    private long seenIndex = -1;
    private long sinceNanos;

    public OutcomeLogging(ShardContext shard, ShardAppends appends) {
        this.shard = shard;
        this.appends = appends;
    }

    /** Returns true if this replica leads, and has outcomes that the other members could not yet learn of. */
    public boolean isPending() {
        OutcomeCheck outcomes = shard.state().outcomes();
        return appends.isCurrent()
                && shard.state().checksLastOutcomes()
                && (shard.state().logsOutcomes() ? outcomes.isUnlogged() : outcomes.isUnconfirmed() && !isStandby())
                && shard.health().problem().isEmpty();
    }

    private boolean isStandby() {
        return shard.state().facts().standing().standby();
    }

    /** Does not block. */
    public void tick(long nowNanos) {
        long index = isPending() ? shard.state().appliedIndex().value() : -1;
        if (index != seenIndex || index < 0) {
            seenIndex = index;
            sinceNanos = nowNanos;
        } else if (nowNanos - sinceNanos >= (shard.state().outcomes().isUnconfirmed() ? INHERITED_NANOS : OWN_NANOS)
                && appends.isIdle()
                && busy.compareAndSet(false, true)) {
            sinceNanos = nowNanos;
            shard.node().executors().workers().execute(this::log);
        }
    }

    private void log() {
        if (shard.state().logsOutcomes()) {
            appends.appendInternal(ShardAppends.OUTCOME, TIMEOUT).whenComplete((outcome, failure) -> busy.set(false));
        } else {
            shard.state().outcomes().confirmPublished();
            shard.health().activity().note();
            busy.set(false);
        }
    }
}
