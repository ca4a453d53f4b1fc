package io.quorate.statemachine.store;

import io.quorate.statemachine.app.StateView;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The changes that a batch holds for one keyspace. A change is a value, or empty for a delete; as in a map, null means that the batch has no
 * change for the key. The puts are kept in order only from the first scan on, so a batch without scans does not pay for it. Not thread-safe.
 */
final class PendingChanges {
    /** What a change takes beside its bytes, with its record for a rollback and its place in the order. */
    private static final int CHANGE_OVERHEAD_BYTES = 200;

    /** Adding a range copies all others, so this weight keeps them few. */
    private static final int RANGE_WEIGHT_BYTES = 64 << 10;

    private final Map<Bytes, Optional<Bytes>> changes = new HashMap<>();
    private final TreeMap<Bytes, Bytes> sortedPuts = new TreeMap<>();
    private final List<Frozen> readers = new ArrayList<>();
    private boolean sorted;
    private long version;
    private long heapBytes;
    private DeletedRanges ranges = DeletedRanges.NONE;

    /** The keyspace with the batch's earlier changes, if the store has taken any. It then takes the place of the stored state. */
    private Optional<Staging.Version> below;

    private boolean retired;

    PendingChanges(Optional<Staging.Version> below) {
        this.below = below;
    }

    Optional<Staging.Version> below() {
        return below;
    }

    /** Returns the state to which the changes of single keys apply. */
    StateView base(StateView stored) {
        return ranges.hiddenIn(below.isPresent() ? below.get().view() : stored);
    }

    /** Releases the version below, once the scans that read it have ended. */
    void retire() {
        retired = true;
        if (readers.isEmpty()) {
            below.ifPresent(Staging.Version::close);
            below = Optional.empty();
        }
    }

    /** Returns an upper estimate, which also counts the changes that were replaced. */
    long heapBytes() {
        return heapBytes;
    }

    DeletedRanges ranges() {
        return ranges;
    }

    /** Hides a range of the base. The caller deletes the {@linkplain #putsIn puts} in it. */
    void deleteRange(DeletedRanges.Range range) {
        ranges = ranges.with(range);
        heapBytes += RANGE_WEIGHT_BYTES + range.from().length() + range.end().length();
    }

    void restoreRanges(DeletedRanges earlier) {
        ranges = earlier;
    }

    List<Bytes> putsIn(DeletedRanges.Range range) {
        sort();
        return sortedPuts.tailMap(range.from()).keySet().stream()
                .takeWhile(key -> KeyGaps.isBefore(key, range.end()))
                .toList();
    }

    /** Returns the change of a key. */
    Optional<Bytes> get(Bytes key) {
        return changes.get(key);
    }

    Map<Bytes, Optional<Bytes>> asMap() {
        return Collections.unmodifiableMap(changes);
    }

    /** Replaces the change of a key, and returns the previous one. */
    Optional<Bytes> set(Bytes key, Optional<Bytes> change) {
        Optional<Bytes> previous = change == null ? changes.remove(key) : changes.put(key, change);
        heapBytes += CHANGE_OVERHEAD_BYTES
                + (long) key.length()
                + (isPut(change) ? change.get().length() : 0);
        if (sorted) {
            version++;
            if (isPut(change)) {
                sortedPuts.put(key, change.get());
            } else if (isPut(previous)) {
                sortedPuts.remove(key);
            }
            for (Frozen reader : readers) {
                reader.preserve(key, previous);
            }
        }
        return previous;
    }

    private static boolean isPut(Optional<Bytes> change) {
        return change != null && change.isPresent();
    }

    /** Returns the changes as they are now, without copying them. The caller closes the result. */
    Frozen freeze() {
        sort();
        Frozen reader = new Frozen();
        readers.add(reader);
        return reader;
    }

    private void sort() {
        if (!sorted) {
            changes.forEach((key, change) -> change.ifPresent(value -> sortedPuts.put(key, value)));
            sorted = true;
        }
    }

    /** Hides later changes: a scan must not see what its visitor writes, or replicas on different releases would diverge. */
    final class Frozen implements AutoCloseable {
        private final long frozenAt = version;
        private final Map<Bytes, Optional<Bytes>> replaced = new HashMap<>();
        private final TreeMap<Bytes, Bytes> replacedPuts = new TreeMap<>();

        private void preserve(Bytes key, Optional<Bytes> previous) {
            if (!replaced.containsKey(key)) {
                replaced.put(key, previous);
                if (isPut(previous)) {
                    replacedPuts.put(key, previous.get());
                }
            }
        }

        long version() {
            return frozenAt;
        }

        boolean deletes(Bytes key) {
            Optional<Bytes> change =
                    !replaced.isEmpty() && replaced.containsKey(key) ? replaced.get(key) : changes.get(key);
            return change != null && change.isEmpty();
        }

        /** Returns the first put at or after a key. */
        Optional<Map.Entry<Bytes, Bytes>> firstPut(Bytes from) {
            Map.Entry<Bytes, Bytes> old = replacedPuts.ceilingEntry(from);
            Map.Entry<Bytes, Bytes> put = sortedPuts.ceilingEntry(from);
            while (put != null && (old == null || put.getKey().compareTo(old.getKey()) < 0)) {
                if (!replaced.containsKey(put.getKey())) {
                    return Optional.of(put);
                }
                put = sortedPuts.higherEntry(put.getKey());
            }
            return Optional.ofNullable(old);
        }

        /** Returns the last put before a bound, which may be {@link KeyGaps#END}. */
        Optional<Map.Entry<Bytes, Bytes>> lastPut(Bytes bound) {
            boolean open = bound == KeyGaps.END;
            Map.Entry<Bytes, Bytes> old = open ? replacedPuts.lastEntry() : replacedPuts.lowerEntry(bound);
            Map.Entry<Bytes, Bytes> put = open ? sortedPuts.lastEntry() : sortedPuts.lowerEntry(bound);
            while (put != null && (old == null || put.getKey().compareTo(old.getKey()) > 0)) {
                if (!replaced.containsKey(put.getKey())) {
                    return Optional.of(put);
                }
                put = sortedPuts.lowerEntry(put.getKey());
            }
            return Optional.ofNullable(old);
        }

        @Override
        public void close() {
            readers.remove(this);
            if (readers.isEmpty() && changes.isEmpty()) {
                sorted = false;
            }
            if (retired) {
                retire();
            }
        }
    }
}
