package io.quorate.wal.stripe;

import io.quorate.topology.layout.Redundancy;
import io.quorate.topology.layout.StripeLayout;
import io.quorate.wal.log.Lsn;
import java.util.List;
import java.util.Objects;

/**
 * How an object is cut into stripes: each has {@link Redundancy#data()} times {@code chunkBytes} of it, the last one the rest. Its chunks are
 * of equal length, a multiple of 8, with zeros at the end where data ends earlier.
 *
 * @param redundancy of each stripe
 * @param chunkBytes of a chunk that is full, {@link #LEAST_CHUNK_BYTES} to {@link #MOST_CHUNK_BYTES}, a multiple of 8
 */
public record StripeForm(Redundancy redundancy, int chunkBytes) {
    public static final int LEAST_CHUNK_BYTES = 4 << 10;
    public static final int MOST_CHUNK_BYTES = 2 << 20;

    public StripeForm {
        Objects.requireNonNull(redundancy, "redundancy");
        if (chunkBytes < LEAST_CHUNK_BYTES || chunkBytes > MOST_CHUNK_BYTES || chunkBytes % Long.BYTES != 0) {
            throw new IllegalArgumentException("chunks of " + chunkBytes + " bytes, must be " + LEAST_CHUNK_BYTES
                    + " to " + MOST_CHUNK_BYTES + " and a multiple of " + Long.BYTES);
        }
    }

    /** Bytes of an object in a stripe that is full. */
    public int stripeBytes() {
        return Math.multiplyExact(chunkBytes, redundancy.data());
    }

    /** Stripes of an object. */
    public long stripes(long objectBytes) {
        return (objectBytes + stripeBytes() - 1) / stripeBytes();
    }

    /** Bytes of an object that are in one of its stripes. */
    public int bytesIn(long stripe, long objectBytes) {
        return (int) Math.min(stripeBytes(), objectBytes - stripe * stripeBytes());
    }

    /** Length of the chunks of a stripe with that many bytes of an object. */
    public int chunkLength(int bytesInStripe) {
        int share = (bytesInStripe + redundancy.data() - 1) / redundancy.data();
        return (share + Long.BYTES - 1) / Long.BYTES * Long.BYTES;
    }

    /** Length of all chunks of a seat together. */
    public long seatBytes(long objectBytes) {
        long full = objectBytes / stripeBytes();
        int rest = (int) (objectBytes % stripeBytes());
        return full * chunkBytes + chunkLength(rest);
    }

    /** Whether two seats hold copies of the same data: to lose both is worse than to lose any two others. */
    public boolean areCopies(int seat, int other) {
        int copies = redundancy.copies();
        return copies > 1 && seat / copies == other / copies;
    }

    /**
     * The seats that hold the chunks of a stripe, by chunk (see {@link Redundancy}). Parity is at another seat from stripe to stripe, and
     * from object to object.
     */
    public List<Integer> seats(Lsn version, long stripe) {
        return new StripeLayout(redundancy).seats(version.value() + stripe);
    }
}
