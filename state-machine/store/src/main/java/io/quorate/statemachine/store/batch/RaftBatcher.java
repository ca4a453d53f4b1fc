package io.quorate.statemachine.store.batch;

import io.quorate.statemachine.client.SendingThread;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.RejectReason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Gathers what all clients of a shard have waiting into entries of the engine's log: the first goes at once, later ones collect while earlier
 * ones are in flight, so that the batch grows with the load and a lone writer never waits. Order of arrival is kept. Bounded: a
 * full queue and an expired deadline are named rejections, before the engine sees anything.
 *
 * <p>The log may reject the appends of one entry when it applies them, and take those of the next. So an {@linkplain
 * PendingAppend#isOrdered ordered} group is kept in one entry. If that is impossible, its rest waits for the outcome of that entry.
 *
 * <p>Thread-safe. Where other shards are busy, too, {@link SubmissionTurns} say when it may submit.
 */
public final class RaftBatcher {
    /** A shard without a majority must not keep others waiting. */
    private static final long LONGEST_TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Hands a batch to the engine; the future completes when the batch was applied or has failed. */
    public interface Submitter {
        CompletableFuture<SubmitResult> submit(PendingBatch batch);
    }

    /** What to answer to a batch that was not applied here; of no consequence for one that was. */
    public record SubmitResult(RejectReason reason, String message) {}

    private final WriteLimits limits;
    private final BooleanSupplier ready;
    private final Predicate<PendingAppend> isBarrier;
    private final Function<List<LogRecord>, EntryBatch> stamp;
    private final Submitter submitter;
    private final SubmissionTurns turns;

    private final Runnable inTurn = () -> {
        synchronized (this) {
            called = false;
        }
        submitNext();
        pump();
    };
    private final ArrayDeque<PendingAppend> queue = new ArrayDeque<>();
    private final Set<PendingBatch> inFlight = new HashSet<>();
    private long queuedBytes;
    /** A worker comes to submit, now or when it is this shard's turn. */
    private boolean called;

    private int inFlightRecords;
    /** True while one thread submits; others leave it to that one, so that batches are submitted in order. */
    private boolean pumping;

    private boolean closed;
    /** What the thread that submits has taken from the queue. */
    private List<PendingAppend> submitting = List.of();
    /** The appends of the entry that must end before the next one is submitted; empty if there is none. */
    private List<PendingAppend> awaited = List.of();
    /** Done when nothing is in flight; null unless appends are held back. */
    private CompletableFuture<Void> drained;

    /**
     * @param ready false while a new leader has not yet applied what earlier leaders committed: appends wait in the queue
     * @param isBarrier true for an append that must be applied before a later one is submitted; it is called under the batcher's lock
     * @param stamp makes the batch of some records, at the time of submission
     */
    public RaftBatcher(
            WriteLimits limits,
            BooleanSupplier ready,
            Predicate<PendingAppend> isBarrier,
            Function<List<LogRecord>, EntryBatch> stamp,
            Submitter submitter,
            SubmissionTurns turns) {
        this.limits = limits;
        this.ready = ready;
        this.isBarrier = isBarrier;
        this.stamp = stamp;
        this.submitter = submitter;
        this.turns = turns;
    }

    /**
     * Queues a group of appends, in order, and submits what may be submitted. Behind one that the queue has no room for the rest of its
     * group is refused, too: a smaller one that still fits would overtake it.
     */
    public void append(List<PendingAppend> group) {
        List<PendingAppend> refused = new ArrayList<>(0);
        boolean wasClosed;
        boolean alone;
        boolean full = false;
        synchronized (this) {
            wasClosed = closed;
            for (PendingAppend append : group) {
                int bytes = append.record().length();
                boolean tooLarge = bytes > limits.largest(append.record().kind());
                full |= !tooLarge && !hasRoomFor(bytes);
                if (closed || full || tooLarge) {
                    refused.add(append);
                } else {
                    queue.add(append);
                    queuedBytes += bytes;
                }
            }
            alone = turns.isAlone(inFlight.size());
        }
        refused.forEach(append -> append.answer(refusal(append, wasClosed)));
        if (alone && SendingThread.mayWaitForEngine()) {
            pump();
        } else {
            pumpLater();
        }
    }

    private boolean hasRoomFor(int bytes) {
        return queue.size() < limits.maxQueuedRecords() && queuedBytes + bytes <= limits.maxQueuedBytes();
    }

    private Rejected refusal(PendingAppend append, boolean wasClosed) {
        int bytes = append.record().length();
        if (bytes > limits.largest(append.record().kind())) {
            return new Rejected(
                    RejectReason.TOO_LARGE,
                    "record of " + bytes + " bytes exceeds the shard's limit of " + limits.maxRecordBytes());
        }
        return wasClosed
                ? new Rejected(RejectReason.UNAVAILABLE, "the shard is closing on this node")
                : new Rejected(RejectReason.QUEUE_FULL, "the leader's queue is full; slow down and try again");
    }

    /** Submits batches as long as the pipeline has room and there is something to send; called when it may have become ready. */
    public void pump() {
        while (maySubmit() && turns.take(inTurn)) {
            submitNext();
        }
    }

    /** The same in a worker. */
    private void pumpLater() {
        synchronized (this) {
            if (called || !maySubmit()) {
                return;
            }
            called = true;
        }
        if (turns.take(inTurn)) {
            turns.later(inTurn);
        }
    }

    /** False if somebody submits already: that one looks again afterwards. */
    private synchronized boolean maySubmit() {
        return !pumping && mayStart();
    }

    /** Uses the turn that was taken, or ends it. */
    private void submitNext() {
        List<PendingAppend> appends = next();
        if (appends.isEmpty()) {
            turns.end();
            return;
        }
        try {
            submit(appends);
        } finally {
            synchronized (this) {
                pumping = false;
                submitting = List.of();
            }
            endHoldIfDrained();
        }
    }

    private void submit(List<PendingAppend> appends) {
        List<LogRecord> records = new ArrayList<>(appends.size());
        for (PendingAppend append : appends) {
            records.add(append.record());
        }
        PendingBatch batch;
        try {
            batch = new PendingBatch(stamp.apply(records), appends);
        } catch (RuntimeException e) {
            Rejected rejected = new Rejected(RejectReason.UNAVAILABLE, "cannot be submitted here: " + e.getMessage());
            appends.forEach(append -> append.answer(rejected));
            rejectRestOfGroup(appends, rejected);
            stopAwaiting(appends);
            turns.end();
            return;
        }
        synchronized (this) {
            inFlight.add(batch);
            inFlightRecords += appends.size();
        }
        turns.submitted(appends.size());
        CompletableFuture<SubmitResult> submission;
        try {
            submission = submitter.submit(batch);
        } catch (RuntimeException e) {
            submission = CompletableFuture.failedFuture(e);
        }
        submission.whenComplete((result, failure) -> completed(batch, result, failure));
    }

    /** Takes what the next batch shall carry; empty if there is nothing to do or another thread does it. */
    private List<PendingAppend> next() {
        List<PendingAppend> expired = new ArrayList<>(0);
        List<PendingAppend> outdated = new ArrayList<>(0);
        List<PendingAppend> appends = List.of();
        synchronized (this) {
            if (!pumping && mayStart()) {
                appends = take(expired, outdated);
                pumping = !appends.isEmpty();
                submitting = appends;
            }
        }
        expired.forEach(append -> append.answer(
                new Rejected(RejectReason.DEADLINE, "its deadline passed before it could be logged; not applied")));
        outdated.forEach(append -> append.answer(PendingAppend.SEND_AGAIN));
        return appends;
    }

    /**
     * The first entry goes at once. A further one is worth its fixed cost only when it carries a fair share of what is already
     * on the way.
     */
    private boolean mayStart() {
        if (drained != null || queue.isEmpty() || inFlight.size() >= limits.maxInFlight() || !ready.getAsBoolean()) {
            return false;
        }
        if (!awaited.isEmpty()) {
            return false;
        }
        return inFlight.isEmpty()
                || queue.size() >= limits.maxBatchRecords()
                || queuedBytes >= limits.maxBatchBytes()
                || queue.size() >= inFlightRecords / inFlight.size();
    }

    private List<PendingAppend> take(List<PendingAppend> expired, List<PendingAppend> outdated) {
        long now = System.nanoTime();
        List<PendingAppend> appends = new ArrayList<>(Math.min(queue.size(), limits.maxBatchRecords()));
        long bytes = 0;
        while (!queue.isEmpty() && appends.size() < limits.maxBatchRecords()) {
            PendingAppend head = queue.peek();
            int length = head.record().length();
            if (!appends.isEmpty() && bytes + length > limits.maxBatchBytes()) {
                break;
            }
            queue.poll();
            queuedBytes -= length;
            if (head.isExpired(now)) {
                expired.add(head);
            } else if (head.isOutdated()) {
                outdated.add(head);
            } else {
                appends.add(head);
                bytes += length;
                if (isBarrier.test(head)) {
                    awaited = appends;
                    return appends;
                }
            }
        }
        if (!appends.isEmpty()) {
            keepOrderAtCut(appends);
        }
        return appends;
    }

    /** If an entry ends inside an ordered group, that group goes back to the queue. One that fills the whole entry is awaited instead. */
    private void keepOrderAtCut(List<PendingAppend> taken) {
        PendingAppend next = queue.peek();
        if (next == null || !next.isOrdered()) {
            return;
        }
        if (taken.get(0).isInGroupOf(next)) {
            awaited = taken;
            return;
        }
        for (int last = taken.size() - 1; taken.get(last).isInGroupOf(next); last--) {
            queuedBytes += taken.get(last).record().length();
            queue.addFirst(taken.remove(last));
        }
    }

    private synchronized void stopAwaiting(List<PendingAppend> ended) {
        if (awaited == ended) {
            awaited = List.of();
        }
    }

    private static boolean endsWithRejectedOrderedGroup(List<PendingAppend> appends) {
        PendingAppend last = appends.get(appends.size() - 1);
        return last.isOrdered()
                && appends.stream().anyMatch(append -> append.wasRejected() && append.isInGroupOf(last));
    }

    private void completed(PendingBatch batch, SubmitResult result, Throwable failure) {
        SubmitResult why =
                failure == null ? result : new SubmitResult(RejectReason.UNAVAILABLE, "submission failed: " + failure);
        if (!batch.isApplied()) {
            rejectRestOfGroup(batch.appends(), new Rejected(why.reason(), "an earlier entry failed: " + why.message()));
        } else if (endsWithRejectedOrderedGroup(batch.appends())) {
            rejectRestOfGroup(batch.appends(), PendingAppend.SEND_AGAIN);
        }
        synchronized (this) {
            stopAwaiting(batch.appends());
            inFlight.remove(batch);
            inFlightRecords -= batch.appends().size();
        }
        batch.fail(why.reason(), why.message());
        endHoldIfDrained();
        endTurn(batch);
        pumpLater();
    }

    /**
     * A group may span several entries, and its rest must not overtake an entry that failed. Ratis refuses an entry within the call that
     * submits it, so the rest is still at the head of the queue then.
     */
    private void rejectRestOfGroup(List<PendingAppend> failed, Rejected rejected) {
        PendingAppend last = failed.get(failed.size() - 1);
        List<PendingAppend> rest = new ArrayList<>(0);
        synchronized (this) {
            while (!queue.isEmpty() && queue.peek().isInGroupOf(last)) {
                queuedBytes -= queue.peek().record().length();
                rest.add(queue.poll());
            }
        }
        rest.forEach(append -> append.answer(rejected));
    }

    private void endTurn(PendingBatch batch) {
        if (batch.endTurn()) {
            turns.end();
        }
    }

    private void endHoldIfDrained() {
        CompletableFuture<Void> done;
        synchronized (this) {
            done = inFlight.isEmpty() && !pumping ? drained : null;
        }
        if (done != null) {
            done.complete(null);
        }
    }

    /**
     * Submits nothing more until {@link #release}; appends go on to queue.
     *
     * @return done when all that was submitted has ended
     * @throws IllegalStateException if it is held already
     */
    public synchronized CompletableFuture<Void> hold() {
        if (drained != null) {
            throw new IllegalStateException("held already");
        }
        drained = new CompletableFuture<>();
        if (inFlight.isEmpty() && !pumping) {
            drained.complete(null);
        }
        return drained;
    }

    /** Ends a {@link #hold}. */
    public void release() {
        synchronized (this) {
            drained = null;
        }
        pumpLater();
    }

    public synchronized boolean isHeld() {
        return drained != null;
    }

    /** Answers what is past its deadline: called every few milliseconds. */
    public void expire(long nowNanos) {
        List<PendingAppend> expired = new ArrayList<>(0);
        List<PendingBatch> batches;
        synchronized (this) {
            if (queue.isEmpty() && inFlight.isEmpty()) {
                return;
            }
            queue.removeIf(append -> {
                if (!append.isExpired(nowNanos)) {
                    return false;
                }
                queuedBytes -= append.record().length();
                return expired.add(append);
            });
            batches = new ArrayList<>(inFlight);
        }
        expired.forEach(append -> append.answer(
                new Rejected(RejectReason.DEADLINE, "its deadline passed before it could be logged; not applied")));
        for (PendingBatch batch : batches) {
            batch.expire(nowNanos);
            if (nowNanos - batch.madeNanos() > LONGEST_TURN_NANOS) {
                endTurn(batch);
            }
        }
    }

    /** Rejects what is queued, for a reason that holds for all of it (leadership lost, disk full). */
    public void rejectQueued(RejectReason reason, String message) {
        List<PendingAppend> rejected;
        synchronized (this) {
            rejected = new ArrayList<>(queue);
            queue.clear();
            queuedBytes = 0;
        }
        rejected.forEach(append -> append.answer(new Rejected(reason, message)));
    }

    /** Returns the wanted records among those that are queued or in flight. */
    public synchronized List<LogRecord> records(Predicate<LogRecord> wanted) {
        return Stream.concat(
                        Stream.concat(queue.stream(), submitting.stream()),
                        inFlight.stream().flatMap(batch -> batch.appends().stream()))
                .map(PendingAppend::record)
                .filter(wanted)
                .toList();
    }

    public synchronized int queued() {
        return queue.size();
    }

    public synchronized long queuedBytes() {
        return queuedBytes;
    }

    public synchronized int inFlight() {
        return inFlight.size();
    }

    public synchronized boolean isIdle() {
        return queue.isEmpty() && inFlight.isEmpty() && !pumping;
    }

    /** Refuses new appends and rejects what was not submitted; what was will be answered by apply, failure or deadline. */
    public void close() {
        synchronized (this) {
            closed = true;
        }
        rejectQueued(RejectReason.UNAVAILABLE, "the shard is closing on this node");
    }

    /** Answers what is still in flight: its fate is not known here. */
    public void abandon() {
        List<PendingBatch> batches;
        synchronized (this) {
            batches = new ArrayList<>(inFlight);
        }
        for (PendingBatch batch : batches) {
            batch.fail(RejectReason.UNAVAILABLE, "the shard closed on this node");
            endTurn(batch);
        }
    }

    /** Returns the batches that the engine has. */
    public synchronized List<PendingBatch> batchesInFlight() {
        return List.copyOf(inFlight);
    }
}
