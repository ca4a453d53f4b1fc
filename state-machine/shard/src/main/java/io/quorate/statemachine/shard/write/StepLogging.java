package io.quorate.statemachine.shard.write;

import io.quorate.statemachine.app.MigrationStage;
import io.quorate.statemachine.shard.ShardContext;
import io.quorate.statemachine.store.replica.StoredMigration;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.ship.KeysCommand;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Appends the steps of a trim and of a migration, one at a time, so that clients' writes come between them. Any leader continues where the
 * state has come. Thread-safe.
 */
public final class StepLogging {
    private static final LogRecord TRIM_STEP =
            KeysCommand.of(KeysCommand.Operation.CONTINUE).record();
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final long RETRY_NANOS = 200_000_000;

    private final ShardContext shard;
    private final ShardAppends appends;
    private final AtomicBoolean busy = new AtomicBoolean();
    private volatile long notBeforeNanos = System.nanoTime();

    /** The two take turns, because a full disk refuses only the steps of a migration. */
    private volatile boolean trimmedLast;

    public StepLogging(ShardContext shard, ShardAppends appends) {
        this.shard = shard;
        this.appends = appends;
    }

    public boolean isUnfinished() {
        return isTrimming() || isMigrating();
    }

    /** Starts a step if one is due. It does not block. */
    public void tick(long nowNanos) {
        boolean trims = isTrimming() && shard.state().canTrim();
        boolean migrates = isMigrating();
        boolean due = (trims || migrates)
                && nowNanos - notBeforeNanos >= 0
                && appends.isCurrent()
                && !shard.state().facts().standing().standby()
                && !appends.lease().isFenced();
        if (due && busy.compareAndSet(false, true)) {
            trimmedLast = trims && !(migrates && trimmedLast);
            LogRecord step = trimmedLast ? TRIM_STEP : StoredMigration.STEP;
            shard.node().executors().workers().execute(() -> append(step));
        }
    }

    private boolean isTrimming() {
        return shard.state().facts().ownedKeys().stage().isUnderWay();
    }

    private boolean isMigrating() {
        return shard.state().facts().migration() == MigrationStage.RUNNING;
    }

    private void append(LogRecord step) {
        appends.appendInternal(step, TIMEOUT).whenComplete((outcome, failure) -> {
            if (!(outcome instanceof Committed)) {
                notBeforeNanos = System.nanoTime() + RETRY_NANOS;
            }
            busy.set(false);
            tick(System.nanoTime());
        });
    }
}
