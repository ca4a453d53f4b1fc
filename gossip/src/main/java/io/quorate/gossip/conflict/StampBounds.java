package io.quorate.gossip.conflict;

import io.quorate.wal.log.Bytes;
import java.util.Arrays;

/**
 * An upper bound on the stamps that each key has had. Under last writer wins, a write above the bound wins whatever the store holds, so
 * the store need not be read. Keys share bounds by their hash; sharing costs reads, but never changes a result.
 */
final class StampBounds {

    /** 512 KiB, which only a shard with many concurrent writes reaches. */
    private static final int MAX_SLOTS = 1 << 16;

    /** The length is a power of two. */
    private long[] bounds;

    private int misses;

    /** @param highest the highest stamp that the store holds */
    StampBounds(long highest) {
        bounds = new long[] {highest};
    }

    /** Notes a write, and returns true if its stamp is certainly above all earlier ones of its key. */
    boolean raise(Bytes key, long stamp) {
        int slot = key.crc32c() & (bounds.length - 1);
        if (stamp > bounds[slot]) {
            bounds[slot] = stamp;
            return true;
        }
        int slots = bounds.length;
        if (slots < MAX_SLOTS && ++misses > slots / 8) {
            bounds = Arrays.copyOf(bounds, 2 * slots);
            System.arraycopy(bounds, 0, bounds, slots, slots);
        }
        return false;
    }
}
