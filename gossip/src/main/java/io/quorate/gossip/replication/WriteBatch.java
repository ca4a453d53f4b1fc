package io.quorate.gossip.replication;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import java.util.List;

/**
 * Consecutive writes of one origin. Every replica stores and applies a batch whole, after {@code seen} and after the origin's earlier
 * batches.
 *
 * @param origin the replica that took the writes
 * @param first the sequence number of the first write
 * @param seen the state that the writes were prepared on
 * @param writes at least one; replication does not look into them
 */
public record WriteBatch(Origin origin, long first, VersionVector seen, List<Bytes> writes) implements StoredItem {
    /** The highest {@link #sizeBytes}. */
    public static final int MAX_BYTES = 16 << 20;

    private static final int BYTES_PER_BATCH = 256;
    private static final int BYTES_PER_WRITE = 48;

    public WriteBatch {
        writes = List.copyOf(writes);
        if (first < 1 || writes.isEmpty()) {
            throw new IllegalArgumentException("a batch of " + writes.size() + " writes from sequence " + first);
        }
        if (seen.get(origin) >= first) {
            throw new IllegalArgumentException("the batch from " + new Dot(origin, first) + " depends on itself");
        }
        if (sizeOf(writes) > MAX_BYTES) {
            throw new IllegalArgumentException("a batch of " + sizeOf(writes) + " bytes; the limit is " + MAX_BYTES);
        }
    }

    /** Reads what {@link #writeTo} wrote. */
    public static WriteBatch readFrom(Decoder in) {
        return new WriteBatch(Origin.readFrom(in), in.counter(), VersionVector.readFrom(in), in.list(Decoder::bytes));
    }

    /** Writes the components in their order. */
    public void writeTo(Encoder out) {
        origin.writeTo(out);
        seen.writeTo(out.number(first));
        out.list(writes, Encoder::bytes);
    }

    /** Returns the identity of the write at an index. */
    public Dot dot(int index) {
        return new Dot(origin, first + index);
    }

    /** Returns the sequence number of the last write. */
    public long last() {
        return first + writes.size() - 1;
    }

    /** Returns the identity of the last write. */
    public Dot lastDot() {
        return new Dot(origin, last());
    }

    /** Estimates the memory that the batch takes, so that limits also hold for tiny writes. */
    public int sizeBytes() {
        return (int) sizeOf(writes);
    }

    private static long sizeOf(List<Bytes> writes) {
        long bytes = BYTES_PER_BATCH;
        for (Bytes write : writes) {
            bytes += BYTES_PER_WRITE + write.length();
        }
        return bytes;
    }

    @Override
    public String toString() {
        return dot(0) + ".." + last();
    }
}
