package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.store.AnswerKeys;
import io.quorate.wal.log.Bytes;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * The Bloom filters of the {@link AnswerKeys} of one open database, so that a new idempotency key needs no search of its memtables and files.
 * A segment gets its filter when it is looked up. Freeing a filter is always safe, since later lookups build it again. Thread-safe; the
 * caller keeps the database open.
 */
final class AnswerFilter implements AutoCloseable {
    private final RocksDB db;

    /** The bytes that the filters of all databases may still take. Without them, keys are searched. */
    private final Semaphore room;

    private final NavigableMap<Integer, AnswerSegmentFilter> segments = new TreeMap<>();

    AnswerFilter(RocksDB db, Semaphore room) {
        this.db = db;
        this.room = room;
    }

    /** Returns true if the database certainly lacks one of the {@link AnswerKeys}. */
    synchronized boolean lacks(Bytes key) throws RocksDBException {
        int segment = AnswerKeys.segmentOf(key);
        AnswerSegmentFilter filter = segments.get(segment);
        if (filter == null) {
            AnswerSegmentFilter previous = segments.get(segment - 1);
            filter = new AnswerSegmentFilter(db, room, segment, previous == null ? 0 : previous.addedKeys());
            segments.put(segment, filter);
        }
        return filter.lacks(AnswerKeys.digestOf(key));
    }

    /** Must follow each write, even a failed one. A scan that began before the write may have missed its keys. */
    synchronized void afterWrite(Map<Bytes, Optional<Bytes>> systemChanges) {
        if (!segments.isEmpty()) {
            systemChanges.forEach(this::afterChange);
        }
    }

    private void afterChange(Bytes key, Optional<Bytes> value) {
        if (!AnswerKeys.includes(key)) {
            return;
        }
        int segment = AnswerKeys.segmentOf(key);
        AnswerSegmentFilter filter = segments.get(segment);
        if (filter == null) {
            return;
        }
        if (value.isPresent()) {
            filter.afterPut(AnswerKeys.digestOf(key));
        } else if (segment != AnswerKeys.UNSEGMENTED) {
            free(segments.subMap(0, true, segment, true)); // Segments are dropped whole, and oldest first.
        } else if (filter.isStaleAfterDelete()) {
            segments.remove(segment).close();
        }
    }

    private static void free(Map<Integer, AnswerSegmentFilter> filters) {
        filters.values().forEach(AnswerSegmentFilter::close);
        filters.clear();
    }

    @Override
    public synchronized void close() {
        free(segments);
    }
}
