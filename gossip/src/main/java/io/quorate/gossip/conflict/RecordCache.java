package io.quorate.gossip.conflict;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.merge.MergeCommand;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads and saves the records of keys. A large record stays decoded until {@link #writeBack}, so that many writes to it share one decoding
 * and one encoding. Small records go straight to the store. One thread owns it.
 */
final class RecordCache {
    /** The weight of about a hundred members. */
    private static final long LARGE = 16 << 10;

    /** A record of fewer stored bytes is never large. */
    private static final long LARGE_STORED = LARGE / 10;

    private static final long MAX_WEIGHT = 8 << 20;

    /** Visiting all cells of a record is about so many times faster than decoding and encoding them. */
    private static final int SCANS_PER_DECODING = 8;

    private final Map<Bytes, KeyRecord> unchanged = new TreeMap<>();
    private final Map<Bytes, KeyRecord> changed = new TreeMap<>();
    private long work;

    /** Returns a row's record. A caller that changes it must {@link #save} it. */
    KeyRecord read(KeyView view, Bytes row) {
        KeyRecord record = held(row);
        if (record == null) {
            record = KeyRecord.read(view, row);
            if (record.weight() >= LARGE) {
                charge(record);
                if (weightOf(unchanged) > MAX_WEIGHT) {
                    unchanged.clear();
                }
                unchanged.put(row, record);
            }
        }
        return record;
    }

    /** As {@link #read}, and counts the work of checking or applying a command. */
    KeyRecord readFor(MergeCommand command, KeyView view, Bytes row) {
        KeyRecord record = read(view, row);
        if (KeyRecord.isScannedBy(command) && record.weight() >= LARGE) {
            work += record.weight() / SCANS_PER_DECODING;
        }
        return record;
    }

    /** Returns whether {@link #readFor} may add to the {@link #work}. It decodes nothing. */
    boolean isCostly(MergeCommand command, KeyView view, Bytes row) {
        return held(row) != null
                ? KeyRecord.isScannedBy(command)
                : view.get(row).orElse(Bytes.EMPTY).length() >= LARGE_STORED;
    }

    private KeyRecord held(Bytes row) {
        KeyRecord record = changed.get(row);
        return record != null ? record : unchanged.get(row);
    }

    void save(KeyStore store, Bytes row, KeyRecord record) {
        unchanged.remove(row);
        if (record.weight() < LARGE) {
            changed.remove(row);
            write(store, row, record);
        } else {
            if (!changed.containsKey(row) && changedWeight() > MAX_WEIGHT) {
                writeBack(store);
            }
            changed.put(row, record);
        }
    }

    /** Puts the changed records into the store, and drops all records. */
    void writeBack(KeyStore store) {
        changed.forEach((row, record) -> write(store, row, record));
        changed.clear();
        unchanged.clear();
    }

    /** Counts work that takes as long as decoding a record. */
    void charge(KeyRecord record) {
        work += record.weight();
    }

    long work() {
        return work;
    }

    long changedWeight() {
        return weightOf(changed);
    }

    private static long weightOf(Map<Bytes, KeyRecord> records) {
        long weight = 0;
        for (KeyRecord record : records.values()) {
            weight += record.weight();
        }
        return weight;
    }

    private static void write(KeyStore store, Bytes row, KeyRecord record) {
        if (record.isEmpty()) {
            store.delete(row);
        } else {
            store.put(row, record.encode());
        }
    }
}
