package io.quorate.wal.stripe.chunk;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.Lsn;
import java.util.Objects;

/**
 * What a node is asked to do with chunks. Each may be repeated after any failure. In bytes:
 *
 * <pre>
 * offset size  big-endian
 *      0    1  version, 1     1  1  operation     2  2  reserved, 0     4  4  seat
 *      8   16  group         24  8  version of the object              32  8  epoch
 *     40    4  bytes of a full chunk              44  8  number        52  .  frame
 * </pre>
 *
 * @param number what the operation says; else 0
 * @param frame what the operation says, in the form of {@link ChunkFrame#encoded}; else empty
 */
public record ChunkRequest(Operation operation, ChunkFile file, long number, Bytes frame) {
    private static final int VERSION = 1;
    private static final int HEADER_BYTES = 52;
    /** So that no offset in a file overflows. */
    private static final long MOST_STRIPES = 1L << 40;

    /** What is done. Codes are on the wire: they never change. */
    public enum Operation {
        /**
         * Begins a file, or goes on with it; answers with 8 bytes: how many chunks are there, without a gap from the first on.
         * Number: how many there will be, as far as that is known; refused if there is no room for them.
         */
        BEGIN,
        /** Writes a chunk, not durably. */
        WRITE,
        /** Reads all chunks again, makes them durable and the file readable. Number: how many there are. */
        FINISH,
        /** Answers with the frame of a stripe as it lies on the disk, which the reader checks. Number: stripe. */
        READ,
        /** Writes a chunk in the place of one that is damaged, durably; one that is intact stays. */
        REPAIR,
        /** Removes a file, durably. */
        DELETE,
        /** Answers with {@link HeldChunks} of the group behind the file in the order of names; that of version 0 comes first. */
        LIST,
        /** Answers with 16 bytes for each group that there are chunks of. Of the file nothing counts. */
        GROUPS,
        /** Removes all chunks of a group that is no more. Of the file nothing but the group counts. */
        FORGET
    }

    public ChunkRequest {
        Objects.requireNonNull(operation, "operation");
        Objects.requireNonNull(file, "file");
        Objects.requireNonNull(frame, "frame");
        if (number < 0 || number > MOST_STRIPES) {
            throw new IllegalArgumentException("stripe " + number + " of " + file);
        }
    }

    /** One without a frame. */
    public static ChunkRequest of(Operation operation, ChunkFile file, long number) {
        return new ChunkRequest(operation, file, number, Bytes.EMPTY);
    }

    /** One with a frame: {@code WRITE} or {@code REPAIR}. */
    public static ChunkRequest of(Operation operation, ChunkFile file, ChunkFrame frame) {
        return new ChunkRequest(operation, file, frame.stripe(), frame.encoded());
    }

    /** The form that {@link #decode} reads, but for the frame. */
    public Bytes encodeHeader() {
        Encoder out = new Encoder(HEADER_BYTES).u8(VERSION).u8(operation.ordinal());
        out.u16(0).i32(file.seat()).uuid(file.group()).u64(file.version().value());
        return out.u64(file.epoch().value()).i32(file.chunkBytes()).u64(number).toBytes();
    }

    /** @throws CorruptFormatException if it is none, or of a newer build */
    public static ChunkRequest decode(Bytes bytes) {
        return Decoder.decode("request for chunks", bytes, in -> {
            Operation operation = in.version(VERSION).constant(Operation.values());
            in.u16(); // reserved
            int seat = in.i32();
            ChunkFile file = new ChunkFile(in.uuid(), new Lsn(in.u64()), seat, new Lsn(in.u64()), in.i32());
            return new ChunkRequest(operation, file, in.u64(), in.rest());
        });
    }
}
