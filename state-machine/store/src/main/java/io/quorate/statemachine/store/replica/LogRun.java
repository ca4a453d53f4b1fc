package io.quorate.statemachine.store.replica;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.LogRecord;

/**
 * The batches that a replica has applied in one epoch, with a running checksum. It is a fact about the committed log, so it stays true.
 *
 * @param first the engine's index of the first batch
 * @param firstHash the hash of that batch
 * @param checksum chains the indices and hashes of all batches from {@code first} to {@code last}
 */
public record LogRun(long epoch, long first, long firstHash, long last, long lastHash, long checksum) {
    static LogRun of(long epoch, long index, EntryBatch batch) {
        long hash = hash(batch);
        return new LogRun(epoch, index, hash, index, hash, mix(index, hash));
    }

    LogRun then(long index, EntryBatch batch) {
        long hash = hash(batch);
        return new LogRun(epoch, first, firstHash, index, hash, mix(mix(checksum, index), hash));
    }

    /** Each record has a checksum already, so no payload is read again. */
    static long hash(EntryBatch batch) {
        long hash = mix(0, batch.clusterTimeMillis());
        for (LogRecord record : batch.records()) {
            hash = mix(hash, record.checksum());
        }
        return hash;
    }

    private static long mix(long hash, long value) {
        return Long.rotateLeft((hash + value + 1) * 0x9e3779b97f4a7c15L, 31);
    }

    /** Returns true if no single log can contain both runs. */
    public boolean contradicts(LogRun other) {
        if (epoch != other.epoch) {
            return epoch < other.epoch ? last >= other.first : other.last >= first;
        }
        return first == other.first && firstHash != other.firstHash
                || last == other.last && lastHash != other.lastHash
                || first == other.first && last == other.last && checksum != other.checksum;
    }

    /** Writes the components in their order: indices and the epoch as varints, and hashes in eight bytes. */
    public static Encoder write(Encoder out, LogRun run) {
        return out.number(run.epoch)
                .number(run.first)
                .u64(run.firstHash)
                .number(run.last)
                .u64(run.lastHash)
                .u64(run.checksum);
    }

    public static LogRun read(Decoder in) {
        return new LogRun(in.number(), in.number(), in.u64(), in.number(), in.u64(), in.u64());
    }
}
