package io.quorate.gossip.storage;

import io.quorate.gossip.replication.LogState;
import io.quorate.gossip.replication.StoredItem;
import io.quorate.gossip.replication.WriteBatch;
import io.quorate.wal.merge.VersionVector;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Finds the entries that a version vector lacks. It keeps one small record per span of the log, not one per batch. Thread-safe. */
final class SpanIndex {
    private static final int SPAN_BYTES = 256 << 10;

    /** Consecutive entries, with the last write of each origin among them. */
    record Span(long firstLsn, long lastLsn, long bytes, VersionVector highest) {}

    private final NavigableMap<Long, Span> spans = new TreeMap<>();
    private LogState state = LogState.EMPTY;

    synchronized LogState state() {
        return state;
    }

    /** Adds the next entry, which must be durable. */
    synchronized void add(long lsn, StoredItem item) {
        state = state.with(item);
        if (item instanceof WriteBatch batch) {
            Span span = spans.isEmpty() || spans.lastEntry().getValue().bytes() >= SPAN_BYTES
                    ? new Span(lsn, lsn, 0, VersionVector.EMPTY)
                    : spans.lastEntry().getValue();
            spans.put(
                    span.firstLsn(),
                    new Span(
                            span.firstLsn(),
                            lsn,
                            span.bytes() + batch.sizeBytes(),
                            span.highest().with(batch.lastDot())));
        }
    }

    /** Returns the first span after an LSN that holds a write which the vector lacks. */
    synchronized Optional<Span> firstLacking(VersionVector have, long afterLsn) {
        for (Span span : spans.tailMap(afterLsn, false).values()) {
            if (!have.covers(span.highest())) {
                return Optional.of(span);
            }
        }
        return Optional.empty();
    }

    /** Returns true if the entry has not been given up for collection. */
    synchronized boolean needs(long lsn) {
        return spans.floorKey(lsn) != null;
    }

    /** Forgets the spans that begin before an LSN. */
    synchronized void dropBefore(long lsn) {
        spans.headMap(lsn).clear();
    }
}
