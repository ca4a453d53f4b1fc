package io.quorate.statemachine.store;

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
    private final Map<Bytes, Optional<Bytes>> changes = new HashMap<>();
    private final TreeMap<Bytes, Bytes> sortedPuts = new TreeMap<>();
    private final List<Frozen> readers = new ArrayList<>();
    private boolean sorted;
    private long version;

    Map<Bytes, Optional<Bytes>> asMap() {
        return Collections.unmodifiableMap(changes);
    }

    /** Replaces the change of a key, and returns the previous one. */
    Optional<Bytes> set(Bytes key, Optional<Bytes> change) {
        Optional<Bytes> previous = change == null ? changes.remove(key) : changes.put(key, change);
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
        if (!sorted) {
            changes.forEach((key, change) -> change.ifPresent(value -> sortedPuts.put(key, value)));
            sorted = true;
        }
        Frozen reader = new Frozen();
        readers.add(reader);
        return reader;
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

        @Override
        public void close() {
            readers.remove(this);
        }
    }
}
