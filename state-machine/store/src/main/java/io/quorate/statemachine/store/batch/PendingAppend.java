package io.quorate.statemachine.store.batch;

import io.quorate.statemachine.host.AppendListener;
import io.quorate.statemachine.store.replica.StoredRepeats;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.WriteConcern;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An append on its way: answered exactly once, by whoever comes first (apply, deadline, failure, close). A listener that fails is
 * nobody else's trouble: it may be called on the thread that applies, with an entry that is fine.
 */
public final class PendingAppend {
    /** Clients of every release send an append again after this reason, to the same leader. */
    public static final AppendOutcome.Rejected SEND_AGAIN =
            new AppendOutcome.Rejected(RejectReason.QUEUE_FULL, "it has to wait for the outcome of an earlier append");

    private static final Logger log = LoggerFactory.getLogger(PendingAppend.class);
    private static final AtomicIntegerFieldUpdater<PendingAppend> ANSWERED =
            AtomicIntegerFieldUpdater.newUpdater(PendingAppend.class, "answered");

    /** Only the leader's check replaces it, before the batcher gets it. */
    private volatile LogRecord record;

    private final WriteConcern concern;
    private final long deadlineNanos;
    private final AppendListener listener;
    private final int position;
    private final boolean ordered;
    private volatile boolean rejected;
    private volatile Optional<AppendOutcome.Rejected> objection = Optional.empty();
    private volatile BooleanSupplier outdated = () -> false;

    @SuppressWarnings("unused") // by the field updater
    private volatile int answered;

    public PendingAppend(
            LogRecord record, WriteConcern concern, long deadlineNanos, AppendListener listener, int position) {
        this(record, concern, deadlineNanos, listener, position, false);
    }

    /** @param ordered true if it must not be logged after an append of its group that was rejected */
    public PendingAppend(
            LogRecord record,
            WriteConcern concern,
            long deadlineNanos,
            AppendListener listener,
            int position,
            boolean ordered) {
        this.ordered = ordered;
        this.record = record;
        this.concern = concern;
        this.deadlineNanos = deadlineNanos;
        this.listener = listener;
        this.position = position;
    }

    public LogRecord record() {
        return record;
    }

    /** Sets the record that is logged in place of the one that was sent. */
    public void logAs(LogRecord other) {
        record = other;
    }

    /** Lets the log give this append the answer to an earlier one, or else the leader's objection. */
    public void logOnlyAsRepeat(AppendOutcome.Rejected otherwise) {
        record = StoredRepeats.onlyAsRepeat(record);
        objection = Optional.of(otherwise);
    }

    public WriteConcern concern() {
        return concern;
    }

    /** By {@link System#nanoTime}. */
    public long deadlineNanos() {
        return deadlineNanos;
    }

    /** The same, answered by somebody else. */
    public PendingAppend answeredBy(Consumer<AppendOutcome> other) {
        return new PendingAppend(record, concern, deadlineNanos, (at, outcome) -> other.accept(outcome), position);
    }

    /** Whether both were appended in one call: such appends share their listener. */
    boolean isInGroupOf(PendingAppend other) {
        return listener == other.listener;
    }

    public boolean isOrdered() {
        return ordered;
    }

    /** Returns true once it was rejected, even if its caller had another answer before that. */
    boolean wasRejected() {
        return rejected;
    }

    /** Sets the test of whether the check that admitted it no longer holds. It runs under the batcher's lock, and never turns false again. */
    public void sendAgainIf(BooleanSupplier checkIsOutdated) {
        outdated = checkIsOutdated;
    }

    boolean isOutdated() {
        return outdated.getAsBoolean();
    }

    public boolean isExpired(long nowNanos) {
        return deadlineNanos - nowNanos <= 0;
    }

    public boolean isAnswered() {
        return answered != 0;
    }

    public void answer(AppendOutcome outcome) {
        if (outcome instanceof AppendOutcome.Rejected) {
            rejected = true;
        }
        if (ANSWERED.compareAndSet(this, 0, 1)) {
            try {
                listener.completed(
                        position, objection.isEmpty() ? outcome : StoredRepeats.orObjection(outcome, objection.get()));
            } catch (RuntimeException | Error bug) { // of the listener: the thread that applies must not end for it
                log.error("whoever waits for an append failed to take its outcome, {}", outcome, bug);
            }
        }
    }
}
