package io.quorate.statemachine.store;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.app.Timers;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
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
    private final List<Undo> undo = new ArrayList<>();
    private Timers timers = StateTransaction.super.timers();
    private ToLongFunction<LogEntry> wallClock = StateTransaction.super::wallClockMillis;
    private ToLongFunction<LogEntry> revisions = StateTransaction.super::revisionOf;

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

    /** Sets what {@link #wallClockMillis} returns. */
    public void useWallClock(ToLongFunction<LogEntry> ofShard) {
        wallClock = ofShard;
    }

    @Override
    public long wallClockMillis(LogEntry entry) {
        return wallClock.applyAsLong(entry);
    }

    /** Keeps what was written so far: a later {@link #rollback} goes back to here. */
    public void savepoint() {
        undo.clear();
    }

    /** Takes back what was written since the last {@link #savepoint}. */
    public void rollback() {
        for (int i = undo.size() - 1; i >= 0; i--) {
            batch.restore(keyspace, undo.get(i).key(), undo.get(i).previous());
            if (changedRanges.isPresent() && undo.get(i).previous() == null) {
                changedRanges.get().exclude(undo.get(i).key());
            }
        }
        undo.clear();
    }

    @Override
    public int applyVersion() {
        return applyVersion.getAsInt();
    }

    @Override
    public void put(Bytes key, Bytes value) {
        undo.add(new Undo(key, batch.set(keyspace, key, Optional.of(value))));
    }

    @Override
    public void delete(Bytes key) {
        undo.add(new Undo(key, batch.set(keyspace, key, Optional.empty())));
    }

    @Override
    public Optional<Bytes> get(Bytes key) {
        Optional<Bytes> changed = batch.changes(keyspace).get(key);
        return changed != null ? changed : base.get(key);
    }

    @Override
    public void scan(Bytes from, Optional<Bytes> to, Visitor visitor) {
        try (PendingChanges.Frozen pending = batch.freeze(keyspace)) {
            new OverlayScan(pending, changedRanges.orElseGet(KeyGaps::new), from, to, visitor).run(base);
        }
    }
}
