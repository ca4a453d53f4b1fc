package io.quorate.statemachine.store.replica;

import io.quorate.statemachine.store.replica.HeldWrites.Place;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.recovery.LogGap;
import io.quorate.wal.recovery.LogSalvage;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Finds the {@link HeldWrites} of a closed replica, from its log after {@link #start}. Not thread-safe. */
public final class HeldWritesReader implements LogSalvage.Entries {

    private static final int MAX_PARTS = 64;
    private static final Set<EntryKind> NO_WRITES =
            EnumSet.of(EntryKind.SESSION_OPEN, EntryKind.SESSION_CLOSE, EntryKind.SESSION_TOUCH, EntryKind.OUTCOME);

    private final LogChain applied;
    private final Optional<Place> checkpoint;

    /** The chains of the parts between gaps, each up to its last write. */
    private final List<LogChain> parts = new ArrayList<>();

    private final Map<Long, Place> shares = new TreeMap<>();
    private final List<LogRun> runs = new ArrayList<>();
    private long after;
    private boolean partIsListed;

    /** The entry that was read last. */
    private Place previous;

    private long lastWrite;
    private Optional<Place> damage = Optional.empty();

    /** @param applied what the replica is known to have applied */
    public HeldWritesReader(LogChain applied, Optional<Place> checkpoint) {
        this.applied = applied;
        this.checkpoint = checkpoint;
        this.previous = new Place(
                applied.newest()
                        .filter(run -> run.last() == applied.through())
                        .map(LogRun::epoch)
                        .orElse(-1L),
                applied.through());
        this.runs.addAll(applied.runs());
        this.after = applied.after();
        this.lastWrite = 0; // The first entry of a log is always the engine's own.
    }

    /** Returns the index after which the log must be read. */
    public long start() {
        return applied.through();
    }

    @Override
    public void accept(long epoch, long index, Bytes payload) {
        try {
            Optional<EntryBatch> batch = payload.isEmpty() ? Optional.empty() : Optional.of(EntryBatch.decode(payload));
            if (index != previous.index() + 1) {
                beginPart(index - 1);
            }
            batch.ifPresent(found -> add(epoch, index, found));
            previous = new Place(epoch, index);
        } catch (CorruptFormatException e) {
            skipped(new LogGap(LogGap.Kind.DAMAGED, index, index, e.getMessage(), payload));
        }
    }

    private void beginPart(long afterIndex) {
        after = afterIndex;
        runs.clear();
        partIsListed = false;
    }

    private void add(long epoch, long index, EntryBatch batch) {
        int newest = runs.size() - 1;
        if (newest >= 0 && runs.get(newest).epoch() == epoch) {
            runs.set(newest, runs.get(newest).then(index, batch));
        } else {
            runs.add(LogRun.of(epoch, index, batch));
        }
        if (runs.size() > StoredChain.MAX_RUNS) {
            after = runs.remove(0).last();
        }
        if (batch.records().stream().allMatch(record -> NO_WRITES.contains(record.kind()))) {
            return;
        }
        if (partIsListed || parts.size() == MAX_PARTS) {
            parts.remove(partIsListed ? parts.size() - 1 : 0);
        }
        parts.add(new LogChain(after, index, runs));
        partIsListed = true;
        lastWrite = Math.max(lastWrite, index);
    }

    @Override
    public void share(long epoch, long index) {
        previous = new Place(epoch, index);
        shares.put(epoch, previous);
        lastWrite = Math.max(lastWrite, index);
        beginPart(index);
    }

    /** Missing entries do not count, because keeping the replica would not keep them. */
    @Override
    public void skipped(LogGap gap) {
        if (gap.kind() == LogGap.Kind.DAMAGED
                && gap.last() >= damage.map(Place::index).orElse(-1L)) {
            boolean single = gap.last() == previous.index() + 1;
            damage = Optional.of(new Place(single ? previous.epoch() : -1, gap.last()));
        }
    }

    /** Returns true if no write of the checkpoint can be later than the last one that was read. */
    public boolean accountsForCheckpoint() {
        long index = checkpoint.map(Place::index).orElse(-1L);
        return index <= lastWrite || index <= previous.index() && after < lastWrite && !parts.isEmpty();
    }

    public HeldWrites result() {

        return new HeldWrites(
                        parts, List.copyOf(shares.values()), checkpoint, damage.filter(end -> end.index() > lastWrite))
                .with(applied);
    }
}
