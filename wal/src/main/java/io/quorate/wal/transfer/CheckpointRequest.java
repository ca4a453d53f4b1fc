package io.quorate.wal.transfer;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * One step of a checkpoint transfer, which the receiver drives. Every answer ends with the CRC32C of what precedes it.
 *
 * <pre>
 * version:1 step:1 group:16 transfer:8 file:4 offset:8
 * </pre>
 */
public record CheckpointRequest(Step step, UUID group, long transfer, int file, long offset) {
    private static final byte VERSION = 1;
    private static final int LENGTH = 38;

    /** The ordinal is the code on the wire. */
    public enum Step {
        /** Answered with a {@link CheckpointOffer}. The offset is the lowest index that is of use to the receiver. */
        BEGIN,
        /** Answered with the next chunk of a file. */
        READ,
        END
    }

    public Bytes encode() {
        return Bytes.wrap(ByteBuffer.allocate(LENGTH)
                .put(VERSION)
                .put((byte) step.ordinal())
                .putLong(group.getMostSignificantBits())
                .putLong(group.getLeastSignificantBits())
                .putLong(transfer)
                .putInt(file)
                .putLong(offset)
                .array());
    }

    public static CheckpointRequest decode(Bytes bytes) {
        if (bytes.length() != LENGTH
                || bytes.at(0) != VERSION
                || bytes.at(1) < 0
                || bytes.at(1) >= Step.values().length) {
            throw new CorruptFormatException("not a checkpoint request of version " + VERSION + ": " + bytes);
        }
        UUID group = new UUID(bytes.longAt(2), bytes.longAt(10));
        return new CheckpointRequest(
                Step.values()[bytes.at(1)], group, bytes.longAt(18), bytes.intAt(26), bytes.longAt(30));
    }

    static Bytes withChecksum(Bytes answer) {
        return Bytes.wrap(ByteBuffer.allocate(answer.length() + Integer.BYTES)
                .put(answer.buffer())
                .putInt(answer.crc32c())
                .array());
    }

    static Bytes verified(Bytes answer) {
        int length = answer.length() - Integer.BYTES;
        if (length < 0 || answer.crc32c(0, length) != answer.intAt(length)) {
            throw new CorruptFormatException("a part of a checkpoint arrived with a wrong checksum");
        }
        return answer.slice(0, length);
    }
}
