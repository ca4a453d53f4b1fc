package io.quorate.statemachine.store.apply;

import io.quorate.statemachine.store.health.ReplicaHealth;
import io.quorate.statemachine.store.replica.ApplyFailedException;
import io.quorate.statemachine.store.replica.EntryHeldException;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.log.UnsupportedVersionException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a checkpoint after the last entry that a replica applies before it halts or stops, so that the next build does not apply those
 * entries again. No failure leaves this class: without the checkpoint, the replica restarts like one that was killed.
 *
 * <p>Any thread may make the {@link #request}. The thread that applies calls the rest, when the store has all that was applied.
 */
public final class FinalCheckpoint {
    private static final Logger log = LoggerFactory.getLogger(FinalCheckpoint.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    /** How long the replica's own log may take to reach the last applied entry, which a majority has already. */
    private static final long LOG_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private record Request(Executor writer, long deadlineNanos) {}

    private final AppliedState state;
    private final ReplicaHealth health;
    private final LongPredicate isOnDisk;
    private final Callable<?> write;
    private final AtomicReference<Optional<Request>> request = new AtomicReference<>(Optional.empty());

    /**
     * @param isOnDisk as {@link ApplyLedger#isOnDisk}
     * @param write writes and publishes a checkpoint
     */
    FinalCheckpoint(AppliedState state, ReplicaHealth health, LongPredicate isOnDisk, Callable<?> write) {
        this.state = state;
        this.health = health;
        this.isOnDisk = isOnDisk;
        this.write = write;
    }

    /**
     * Lets the next close write a checkpoint. A close without this request writes none, because a reopening is meant to replay.
     *
     * @param writer runs it; on another thread, neither a disk nor an application's save can keep the replica from closing
     * @param deadlineNanos the {@link System#nanoTime} at which the close interrupts it, and continues
     */
    public void request(Executor writer, long deadlineNanos) {
        request.set(Optional.of(new Request(writer, deadlineNanos)));
    }

    void afterHalt() {
        try {
            if (isNeeded()) {
                writeAfterLog();
            }
        } catch (Exception | Error e) {
            warn("halt", e);
        }
    }

    /** Writes the checkpoint that was requested, if any. Nothing may be applied afterwards. */
    public void beforeClose() {
        request.getAndSet(Optional.empty()).ifPresent(this::writeInTime);
    }

    private void writeInTime(Request wanted) {
        FutureTask<Void> task = new FutureTask<>(() -> {
            writeAfterLog();
            state.checkpoints().deleteOld();
            return null;
        });
        try {
            if (!isNeeded()) {
                return;
            }
            if (wanted.deadlineNanos() - System.nanoTime() > 0) {
                wanted.writer().execute(task);
            }
            task.get(wanted.deadlineNanos() - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            warn("stop", "the time for the node's checkpoints is over");
        } catch (ExecutionException e) {
            warn("stop", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            warn("stop", e);
        } catch (IOException | RuntimeException e) {
            warn("stop", e);
        } finally {
            task.cancel(true);
        }
    }

    private boolean isNeeded() throws IOException {
        if (state.isWitness() || !state.isOpen() || !health.trustsItsFiles()) {
            return false;
        }
        long saved = state.checkpoints().newest().map(StateCheckpoint::index).orElse(-1L);
        return health.haltCause().map(this::leavesStateWhole).orElse(true)
                && state.isCommitted()
                && state.stored().index() > saved;
    }

    /** An own state may hold part of the entry at which it halted. */
    private boolean leavesStateWhole(Throwable halt) {
        return !state.keepsOwnState()
                && (halt instanceof ApplyFailedException
                        || halt instanceof EntryHeldException
                        || halt instanceof UnsupportedVersionException);
    }

    /** A start takes a log that ends before the replica's own checkpoint for damaged. */
    private void writeAfterLog() throws Exception {
        long index = state.stored().index();
        long deadline = System.nanoTime() + LOG_WAIT_NANOS;
        while (!isOnDisk.test(index)) {
            if (deadline - System.nanoTime() <= 0 || Thread.currentThread().isInterrupted()) {
                throw new IOException("its own log does not have entry " + index + " on disk");
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        write.call();
    }

    private void warn(String occasion, Object reason) {
        log.warn(
                "[{}] wrote no checkpoint at its {}, so its next start applies the entries since the last one again: {}",
                state.descriptor().shard(),
                occasion,
                reason.toString());
    }
}
