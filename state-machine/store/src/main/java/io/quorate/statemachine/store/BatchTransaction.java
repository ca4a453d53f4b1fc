package io.quorate.statemachine.store;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.app.Timers;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * A transaction over a state and the batch that is being gathered for it: reads see the batch first. One entry's writes can be
 * taken back without touching those of entries before it. Not thread-safe.
 */
public final class BatchTransaction implements StateTransaction {
    private record Undo(Bytes key, Optional<Bytes> previous) {}

    private final StateView base;
    private final StateBatch batch;
    private final Keyspace keyspace;
    private final IntSupplier applyVersion;
    private final Optional<BoundedBatch> bounds;

    /** The changes from the savepoint on, as far as they lie in the heap or in {@link #firstPart}. */
    private final List<Undo> undo = new ArrayList<>();

    /** The deleted ranges at the savepoint, if one was added since. */
    private Optional<DeletedRanges> savedRanges = Optional.empty();

    /** The first part that went to the store after the savepoint. It also holds changes from before that. */
    private Optional<PendingChanges> firstPart = Optional.empty();

    private Timers timers = StateTransaction.super.timers();
    private ToLongFunction<LogEntry> wallClock = StateTransaction.super::wallClockMillis;
    private ToLongFunction<LogEntry> revisions = StateTransaction.super::revisionOf;
    private IntSupplier featureLevel = StateTransaction.super::featureLevel;
    private ToLongFunction<LogEntry> timelines = StateTransaction.super::timelineOf;
    private BiPredicate<Bytes, Optional<Bytes>> rangeOwnership = StateTransaction.super::ownsAll;
    private Runnable keepTimers = () -> {};
    private Runnable undoTimers = () -> {};
    private Predicate<Bytes> ownership = StateTransaction.super::owns;
    private BooleanSupplier fullOwnership = StateTransaction.super::ownsEveryKey;
    private Runnable forgetKey = StateTransaction.super::forgetKeyIfRefused;
    private Consumer<RuntimeException> failures = StateTransaction.super::reportFailure;

    private Optional<ChangeObserver> observer;

    /** Ranges in which the batch has a change for every key of the base. Only an exclusive transaction can keep them between scans. */
    private Optional<KeyGaps> changedRanges = Optional.empty();

    /** For entries of apply version 1. */
    public BatchTransaction(StateView base, StateBatch batch, Keyspace keyspace) {
        this(base, batch, keyspace, () -> 1);
    }

    /** @param applyVersion asked for each entry that wants to know */
    public BatchTransaction(StateView base, StateBatch batch, Keyspace keyspace, IntSupplier applyVersion) {
        this.applyVersion = applyVersion;
        this.base = base;
        this.batch = batch;
        this.keyspace = keyspace;
        this.bounds = batch.bounds();
        this.observer = keyspace == Keyspace.USER ? bounds.flatMap(BoundedBatch::observer) : Optional.empty();
    }

    /**
     * Returns a transaction whose scans do not read the same deleted keys again and again. While it is in use, the base must not change, no
     * other transaction may roll back changes of the batch, and no visitor may call {@link #rollback}.
     */
    public static BatchTransaction exclusive(
            StateView base, StateBatch batch, Keyspace keyspace, IntSupplier applyVersion) {
        BatchTransaction transaction = new BatchTransaction(base, batch, keyspace, applyVersion);
        transaction.changedRanges = Optional.of(new KeyGaps());
        return transaction;
    }

    /** Sets what {@link #timers} returns. Their changes are not part of a {@link #rollback}. */
    public void useTimers(Timers ofShard) {
        timers = ofShard;
    }

    @Override
    public Timers timers() {
        return timers;
    }

    /** Sets what {@link #revisionOf} returns. */
    public void useRevisions(ToLongFunction<LogEntry> ofShard) {
        revisions = ofShard;
    }

    @Override
    public long revisionOf(LogEntry entry) {
        return revisions.applyAsLong(entry);
    }

    /** Sets what {@link #timelineOf} returns. */
    public void useTimelines(ToLongFunction<LogEntry> ofShard) {
        timelines = ofShard;
    }

    @Override
    public long timelineOf(LogEntry entry) {
        return timelines.applyAsLong(entry);
    }

    /** Sets what {@link #keepChanges} and {@link #undoChanges} do to the timers and to the digest of outcomes. */
    public void useTimerSavepoints(Runnable keep, Runnable undo) {
        keepTimers = keep;
        undoTimers = undo;
    }

    @Override
    public void keepChanges() {
        savepoint();
        keepTimers.run();
    }

    @Override
    public void undoChanges() {
        rollback();
        undoTimers.run();
    }

    /** Sets what {@link #wallClockMillis} returns. */
    public void useWallClock(ToLongFunction<LogEntry> ofShard) {
        wallClock = ofShard;
    }

    @Override
    public long wallClockMillis(LogEntry entry) {
        return wallClock.applyAsLong(entry);
    }

    /** Sets what {@link #featureLevel} returns. */
    public void useFeatureLevel(IntSupplier ofShard) {
        featureLevel = ofShard;
    }

    @Override
    public int featureLevel() {
        return featureLevel.getAsInt();
    }

    /** Sets what {@link #owns} returns. */
    public void useOwnership(Predicate<Bytes> ofShard) {
        ownership = ofShard;
    }

    @Override
    public boolean owns(Bytes routingKey) {
        return ownership.test(routingKey);
    }

    /** Sets what {@link #ownsEveryKey} returns. */
    public void useFullOwnership(BooleanSupplier ofShard) {
        fullOwnership = ofShard;
    }

    @Override
    public boolean ownsEveryKey() {
        return fullOwnership.getAsBoolean();
    }

    /** Sets what {@link #ownsAll} returns. */
    public void useRangeOwnership(BiPredicate<Bytes, Optional<Bytes>> ofShard) {
        rangeOwnership = ofShard;
    }

    @Override
    public boolean ownsAll(Bytes from, Optional<Bytes> to) {
        return rangeOwnership.test(from, to);
    }

    /** Sets who hears of {@link #reportFailure}. */
    public void useFailures(Consumer<RuntimeException> ofShard) {
        failures = ofShard;
    }

    @Override
    public void reportFailure(RuntimeException failure) {
        failures.accept(failure);
    }

    /** Sets what {@link #forgetKeyIfRefused} does. */
    public void useAnswers(Runnable ofShard) {
        forgetKey = ofShard;
    }

    @Override
    public void forgetKeyIfRefused() {
        forgetKey.run();
    }

    /** Keeps what was written so far: a later {@link #rollback} goes back to here. */
    public void savepoint() {
        firstPart.ifPresent(PendingChanges::retire);
        firstPart = Optional.empty();
        savedRanges = Optional.empty();
        undo.clear();
    }

    /** Takes back what was written since the last {@link #savepoint}. */
    public void rollback() {
        boolean hadParts = firstPart.isPresent();
        if (hadParts || savedRanges.isPresent()) {
            firstPart.ifPresent(part -> bounds.orElseThrow().returnTo(keyspace, part));
            firstPart = Optional.empty();
            savedRanges.ifPresent(batch.pending(keyspace)::restoreRanges);
            savedRanges = Optional.empty();
            forgetChangedRanges();
        }
        for (int i = undo.size() - 1; i >= 0; i--) {
            batch.restore(keyspace, undo.get(i).key(), undo.get(i).previous());
            if (changedRanges.isPresent() && undo.get(i).previous() == null) {
                changedRanges.get().exclude(undo.get(i).key());
            }
        }
        undo.clear();
        if (hadParts) {
            // Otherwise each further refusal would write the earlier entries' changes, and take them back.
            bounds.orElseThrow().writePart(keyspace).retire();
            forgetChangedRanges();
        }
    }

    @Override
    public int applyVersion() {
        return applyVersion.getAsInt();
    }

    @Override
    public void put(Bytes key, Bytes value) {
        write(key, Optional.of(value));
    }

    @Override
    public void delete(Bytes key) {
        write(key, Optional.empty());
    }

    private void write(Bytes key, Optional<Bytes> value) {
        checkUsable();
        change(key, value);
        if (observer.isPresent()) {
            observer.get().changed(key, value);
        }
        makeRoom();
    }

    private void change(Bytes key, Optional<Bytes> value) {
        Optional<Bytes> previous = batch.set(keyspace, key, value);
        if (firstPart.isEmpty()) {
            undo.add(new Undo(key, previous));
        }
    }

    private void checkUsable() {
        bounds.ifPresent(BoundedBatch::checkUsable);
    }

    private void makeRoom() {
        if (bounds.isPresent() && bounds.get().isFull(keyspace)) {
            PendingChanges written = bounds.get().writePart(keyspace);
            if (firstPart.isEmpty()) {
                firstPart = Optional.of(written);
            } else {
                written.retire();
            }
            forgetChangedRanges();
        }
    }

    /** The base has changed. A scan that is under way keeps the old base, and the ranges that belong to it. */
    private void forgetChangedRanges() {
        changedRanges = changedRanges.map(old -> new KeyGaps());
    }

    @Override
    public void deleteRange(Bytes from, Optional<Bytes> to) {
        if (keyspace != Keyspace.USER || bounds.isEmpty()) {
            StateTransaction.super.deleteRange(from, to);
            return;
        }
        RangeSample sample = new RangeSample();
        scan(from, to, sample);
        if (sample.isWholeRange()) {
            sample.keys().forEach(this::delete);
            return;
        }
        Optional<ChangeObserver> told = observer;
        told.ifPresent(listener -> listener.deletedRange(sample.keys().get(0), to));
        observer = Optional.empty();
        try {
            if (bounds.get().canStage()) {
                hide(sample.rangeUpTo(to));
            } else {
                StateTransaction.super.deleteRange(from, to);
            }
        } finally {
            observer = told;
        }
    }

    private void hide(DeletedRanges.Range range) {
        PendingChanges pending = batch.pending(keyspace);
        if (firstPart.isEmpty() && savedRanges.isEmpty()) {
            savedRanges = Optional.of(pending.ranges());
        }
        pending.putsIn(range).forEach(key -> change(key, Optional.empty()));
        pending.deleteRange(range);
        forgetChangedRanges();
        makeRoom();
    }

    @Override
    public Optional<Bytes> get(Bytes key) {
        checkUsable();
        PendingChanges pending = batch.pending(keyspace);
        Optional<Bytes> changed = pending.get(key);
        return changed != null ? changed : pending.base(base).get(key);
    }

    @Override
    public void scan(Bytes from, Optional<Bytes> to, Visitor visitor) {
        checkUsable();
        PendingChanges pending = batch.pending(keyspace);
        try (PendingChanges.Frozen frozen = pending.freeze()) {
            new OverlayScan(frozen, changedRanges.orElseGet(KeyGaps::new), from, to, visitor).run(pending.base(base));
        }
    }

    @Override
    public void scanReverse(Bytes from, Optional<Bytes> to, Visitor visitor) {
        checkUsable();
        PendingChanges pending = batch.pending(keyspace);
        try (PendingChanges.Frozen frozen = pending.freeze()) {
            new ReverseOverlayScan(frozen, changedRanges.orElseGet(KeyGaps::new), from, to, visitor)
                    .run(pending.base(base));
        }
    }
}
