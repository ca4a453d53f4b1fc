package io.quorate.statemachine.store.batch;

import io.quorate.statemachine.client.trace.CallTimes;
import io.quorate.statemachine.client.trace.Stage;
import io.quorate.wal.engine.LogProgress;
import java.util.List;

/**
 * Moves the calls of one entry through the stages that they share. The engine's progress is sampled at the replica's ticks, so an entry that is
 * applied before the next tick costs nothing, and all its time counts as replication. Thread-safe.
 */
public final class BatchStages {
    private final List<PendingAppend> appends;

    private Stage stage = Stage.DISK;
    private long index = Long.MAX_VALUE;

    /** The last moment at which the leader's disk was seen to lack the entry. */
    private long lackedNanos;

    BatchStages(List<PendingAppend> appends, long madeNanos) {
        this.appends = appends;
        this.lackedNanos = madeNanos;
        enter(Stage.DISK, madeNanos);
    }

    synchronized void placed(long at) {
        index = at;
    }

    /** Takes a sample of the last indexes that are on the leader's disk and committed. */
    public synchronized void observe(LogProgress log, long nowNanos) {
        if (stage == Stage.DISK && log.durable() < index) {
            lackedNanos = nowNanos;
        } else if (stage == Stage.DISK) {
            enter(Stage.REPLICATION, lackedNanos);
        }
        if (stage == Stage.REPLICATION && log.committed() >= index) {
            enter(Stage.APPLY, nowNanos);
        }
    }

    /** Notes that the entry is applied now. */
    public synchronized void applying(long nowNanos) {
        if (stage == Stage.DISK) {
            enter(Stage.REPLICATION, lackedNanos);
        }
        if (stage == Stage.REPLICATION) {
            enter(Stage.APPLY, nowNanos);
        }
    }

    private void enter(Stage next, long nanos) {
        stage = next;
        for (PendingAppend append : appends) {
            if (append.record().tag() instanceof CallTimes times) {
                times.enter(next, nanos);
            }
        }
    }
}
