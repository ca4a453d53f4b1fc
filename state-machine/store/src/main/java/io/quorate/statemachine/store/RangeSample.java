package io.quorate.statemachine.store;

import io.quorate.statemachine.app.StateView;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The first rows of a range that is to be deleted. Many range tombstones slow RocksDB's reads, so a short range is deleted key by key. A scan
 * cannot list keys without reading their values, so a range is short only if it also has few bytes.
 */
final class RangeSample implements StateView.Visitor {
    private static final int MAX_KEYS = 1024;
    private static final long MAX_BYTES = 256 << 10;

    private final List<Bytes> keys = new ArrayList<>();
    private long bytes;

    @Override
    public boolean visit(Bytes key, Bytes value) {
        keys.add(key);
        bytes += (long) key.length() + value.length();
        return isWholeRange();
    }

    boolean isWholeRange() {
        return keys.size() < MAX_KEYS && bytes < MAX_BYTES;
    }

    List<Bytes> keys() {
        return keys;
    }

    /** The range begins at its first key, so that the tombstones of a queue that is trimmed again and again do not overlap. */
    DeletedRanges.Range rangeUpTo(Optional<Bytes> to) {
        return new DeletedRanges.Range(
                KeyGaps.copy(keys.get(0)), KeyGaps.copy(to.orElse(KeyGaps.END)), bytes / keys.size());
    }
}
