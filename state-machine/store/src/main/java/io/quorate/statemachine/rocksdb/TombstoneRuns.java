package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.store.KeyGaps;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The ranges of one keyspace in which scans have met many tombstones and no key. RocksDB steps over each tombstone until a compaction drops
 * it, so without these ranges, finding the head of a queue would take longer with each key removed. They are kept only in memory, and their
 * versions are RocksDB's sequence numbers. Thread-safe.
 *
 * <p>On a busy store, a write overtakes every query that crosses a long run, and may have put a key into it. After such a scan, this class
 * lists the keys that are put for a while, so that the next scan can record the run without those keys.
 */
final class TombstoneRuns {
    private static final long MAX_LISTED_BYTES = 1 << 20;
    private static final int KEY_OVERHEAD_BYTES = 80;
    private static final long NEVER = Long.MAX_VALUE;

    /** @param after the latest sequence number before its write */
    private record Put(Bytes key, long after) {}

    private final KeyGaps gaps = new KeyGaps();
    private long latestSequence;
    private boolean writing;

    /** Invariant: it has each key that was put after {@link #listedSince}, in the order of the writes. */
    private List<Put> listed = new ArrayList<>();

    private long listedSince = NEVER;
    private long listedBytes;
    private boolean wantsList;

    TombstoneRuns(long latestSequence) {
        this.latestSequence = latestSequence;
    }

    synchronized void beforeWrite(Map<Bytes, Optional<Bytes>> changes) {
        if (writing) {
            dropList(); // The last write has failed, so the latest sequence number is unknown.
        }
        writing = true;
        if (!gaps.isEmpty() || listedSince != NEVER) {
            changes.forEach((key, value) -> {
                if (value.isPresent()) {
                    gaps.exclude(key);
                    list(key);
                }
            });
        }
    }

    private void list(Bytes key) {
        if (listedSince == NEVER) {
            return;
        }
        listed.add(new Put(Bytes.wrap(key.toArray()), latestSequence));
        listedBytes += KEY_OVERHEAD_BYTES + key.length();
        if (listedBytes > MAX_LISTED_BYTES) {
            dropList();
        }
    }

    private void dropList() {
        listed = new ArrayList<>();
        listedBytes = 0;
        listedSince = NEVER;
    }

    synchronized void afterWrite(long sequence) {
        latestSequence = sequence;
        writing = false;
        if (wantsList) {
            wantsList = false;
            listedSince = Math.min(listedSince, sequence);
        }
    }

    /** Records a range that was empty at a sequence number, without the keys that were put later. It does nothing if those are unknown. */
    synchronized void found(Bytes from, Bytes to, long sequence) {
        if (!writing && sequence == latestSequence) {
            gaps.add(from, to, sequence);
        } else if (listedSince <= sequence) {
            gaps.add(from, to, sequence);
            for (int i = listed.size() - 1; i >= 0 && listed.get(i).after() >= sequence; i--) {
                gaps.exclude(listed.get(i).key());
            }
        } else {
            wantsList = true;
        }
    }

    synchronized Bytes skip(Bytes key, long sequence) {
        return gaps.skip(key, sequence);
    }

    synchronized Bytes skipBack(Bytes bound, long sequence) {
        return gaps.skipBack(bound, sequence);
    }

    synchronized Bytes previousEnd(Bytes bound) {
        return gaps.previousEnd(bound);
    }

    synchronized Bytes nextStart(Bytes key) {
        return gaps.nextStart(key);
    }
}
