package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.ShardContext;
import io.quorate.statemachine.shard.read.ShardReads;
import io.quorate.statemachine.shard.write.OutcomeLogging;
import io.quorate.statemachine.shard.write.ShardAppends;
import io.quorate.statemachine.shard.write.StepLogging;
import io.quorate.statemachine.shard.write.TimerFiring;
import io.quorate.statemachine.store.apply.AppliedState;
import io.quorate.wal.log.FencingToken;
import java.util.Optional;
import java.util.function.Supplier;

/** The work of one replica that waits for a time: deadlines of callers, timers, and the entries that a leader logs by itself. */
final class ReplicaTicks {
    private final AppliedState state;
    private final ShardAppends appends;
    private final ShardReads reads;
    private final TimerFiring timers;
    private final StepLogging steps;
    private final OutcomeLogging outcomes;
    private final Supplier<Optional<FencingToken>> leadership;

    /** @param leadership gives a token while the replica is a primary's leader that may take writes */
    ReplicaTicks(
            ShardContext context, ShardAppends appends, ShardReads reads, Supplier<Optional<FencingToken>> leadership) {
        this.state = context.state();
        this.appends = appends;
        this.reads = reads;
        this.leadership = leadership;
        this.timers = new TimerFiring(context, appends, leadership);
        this.steps = new StepLogging(context, appends);
        this.outcomes = new OutcomeLogging(context, appends);
    }

    TimerFiring timers() {
        return timers;
    }

    /** Returns true if the next call is needed within a few milliseconds. */
    boolean tick(long nowNanos) {
        appends.expire(nowNanos);
        reads.expire(nowNanos);
        timers.tick(nowNanos);
        steps.tick(nowNanos);
        outcomes.tick(nowNanos);
        if (state.feed().hasSinks()) {
            state.feed().leads(leadership.get());
        }
        return hasDeadlines()
                || state.facts().timers().pending() > 0
                || state.feed().hasSinks();
    }

    boolean hasDeadlines() {
        return appends.hasWaiters() || reads.hasWaiters() || steps.isUnfinished() || outcomes.isPending();
    }
}
