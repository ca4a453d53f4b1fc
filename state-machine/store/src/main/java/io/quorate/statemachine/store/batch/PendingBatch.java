package io.quorate.statemachine.store.batch;

import io.quorate.wal.engine.Proposal;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Indeterminate;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.RejectReason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/**
 * One entry of the engine's log on its way: the batch, and the appends that wait for it.
 */
public final class PendingBatch implements Proposal {
    private static final RaftBatcher.SubmitResult APPLIED =
            new RaftBatcher.SubmitResult(RejectReason.UNAVAILABLE, "applied");

    private final EntryBatch batch;
    private final List<PendingAppend> appends;
    private final Bytes payload;
    private final long madeNanos = System.nanoTime();
    private final BatchStages stages;

    /** How far it has come. One step, taken once: who has been told "rejected" is told the truth for ever. */
    private enum Fate {
        NEW,
        /** Set just before the entry takes its place in the log: from then on nothing is certain. */
        HANDED_OVER,
        /** Given up before that: the log must not take it any more. */
        FAILED
    }

    private final AtomicReference<Fate> fate = new AtomicReference<>(Fate.NEW);

    private final AtomicBoolean turnEnded = new AtomicBoolean();
    private volatile boolean applied;
    private volatile CompletableFuture<Void> settled = CompletableFuture.completedFuture(null);
    private final CompletableFuture<RaftBatcher.SubmitResult> ended = new CompletableFuture<>();
    private volatile Placement placement = (epoch, index) -> {};

    /** Is told where the leader put a batch. */
    public interface Placement {
        void placed(long epoch, long index);
    }

    public PendingBatch(EntryBatch batch, List<PendingAppend> appends) {
        this.batch = batch;
        this.appends = appends;
        this.payload = batch.encode();
        this.stages = new BatchStages(appends, madeNanos);
    }

    public BatchStages stages() {
        return stages;
    }

    @Override
    public Bytes payload() {
        return payload;
    }

    public EntryBatch batch() {
        return batch;
    }

    /** By {@link System#nanoTime}. */
    public long madeNanos() {
        return madeNanos;
    }

    public List<PendingAppend> appends() {
        return appends;
    }

    @Override
    public boolean tryHandOver() {
        return fate.compareAndSet(Fate.NEW, Fate.HANDED_OVER);
    }

    boolean isHandedOver() {
        return fate.get() == Fate.HANDED_OVER;
    }

    /** Must be called before the batch is proposed. */
    public void whenPlaced(Placement listener) {
        placement = listener;
    }

    @Override
    public void placed(long epoch, long index) {
        stages.placed(index);
        placement.placed(epoch, index);
    }

    @Override
    public void failed(RejectReason reason, String message) {
        settled.thenRun(() -> ended.complete(new RaftBatcher.SubmitResult(reason, message)));
    }

    /** Completes when the batch is applied and answered, or has failed. */
    public CompletableFuture<RaftBatcher.SubmitResult> ended() {
        return ended;
    }

    /** It was applied, and waits with others for the store: the engine may answer for it meanwhile, which means nothing. */
    public void markGathered() {
        settled = new CompletableFuture<>();
    }

    /** It waits for the store no longer, whatever came of that. */
    public void markSettled() {
        if (applied) {
            ended.complete(APPLIED);
        }
        settled.complete(null);
    }

    boolean isApplied() {
        return applied;
    }

    /** Its entry was committed and applied here: deadlines and failures answer nothing any more. */
    public void markApplied() {
        applied = true;
    }

    /** Answers all that wait: the submission failed. */
    public void fail(RejectReason reason, String message) {
        if (applied) {
            return;
        }
        fate.compareAndSet(Fate.NEW, Fate.FAILED);
        AppendOutcome outcome = isHandedOver() ? new Indeterminate(message) : new Rejected(reason, message);
        appends.forEach(append -> append.answer(outcome));
    }

    /** True for whoever is the first to end its turn among all shards' batches. */
    boolean endTurn() {
        return turnEnded.compareAndSet(false, true);
    }

    void expire(long nowNanos) {
        if (applied) {
            return;
        }
        for (PendingAppend append : appends) {
            if (append.isExpired(nowNanos) && !append.isAnswered()) {
                append.answer(new Indeterminate("not committed by its deadline"));
            }
        }
    }
}
