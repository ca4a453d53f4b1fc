package io.quorate.statemachine.shard.write;

import io.quorate.statemachine.shard.ShardContext;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.ship.KeysCommand;
import io.quorate.wal.ship.OwnedKeys;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/** Appends the steps that drop the keys of other shards, one at a time. Any leader continues where the state has come. Thread-safe. */
public final class KeyDropping {
    private static final LogRecord STEP =
            KeysCommand.of(KeysCommand.Operation.CONTINUE).record();
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final long RETRY_NANOS = 200_000_000;

    private final ShardContext shard;
    private final ShardAppends appends;
    private final AtomicBoolean busy = new AtomicBoolean();
    private volatile long notBeforeNanos = System.nanoTime();

    public KeyDropping(ShardContext shard, ShardAppends appends) {
        this.shard = shard;
        this.appends = appends;
    }

    public boolean isUnfinished() {
        return shard.state().ownedKeys().stage() == OwnedKeys.Stage.DROPPING;
    }

    /** Starts a step if one is due. It does not block. */
    public void tick(long nowNanos) {
        boolean due = isUnfinished()
                && nowNanos - notBeforeNanos >= 0
                && appends.isCurrent()
                && shard.state().canTrim()
                && !shard.state().facts().standing().standby()
                && !appends.lease().isFenced();
        if (due && busy.compareAndSet(false, true)) {
            shard.node().executors().workers().execute(this::step);
        }
    }

    private void step() {
        appends.appendInternal(STEP, TIMEOUT).whenComplete((outcome, failure) -> {
            if (!(outcome instanceof Committed)) {
                notBeforeNanos = System.nanoTime() + RETRY_NANOS;
            }
            busy.set(false);
        });
    }
}
