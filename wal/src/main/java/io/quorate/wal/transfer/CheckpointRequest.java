package io.quorate.wal.transfer;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import java.util.UUID;

/**
 * One step of a checkpoint transfer, which the receiver drives. Every answer ends with the CRC32C of what precedes it.
 *
 * <pre>
 * version:1 step:1 group:16 transfer:8 file:4 offset:8
 * </pre>
 *
 * <p>In {@code END}, a file number of 1 says that the receiver wants to resume.
 * In {@code BEGIN}, it is 1, or 2 if the receiver has a part of the checkpoint at the offset.
 */
public record CheckpointRequest(Step step, UUID group, long transfer, int file, long offset) {
    private static final byte VERSION = 1;
    private static final int RESUMES = 1;
    private static final int HAS_PART = 2;

    /** The ordinal is the code on the wire. */
    public enum Step {
        /**
         * Answered with a {@link CheckpointOffer}. The offset is the lowest index that is of use to the receiver. The receiver
         * names itself in place of a transfer, and gets an empty answer while the sender has no permit.
         */
        BEGIN,
        /** Answered with the next chunk of a file. */
        READ,
        /** Frees the sender's permit, and also its links unless the receiver wants to resume. */
        END,
        /** Answered with the {@link BlockDigests} of the next blocks of a file, of eight bytes each. */
        COMPARE
    }

    static CheckpointRequest begin(UUID group, long receiver, long minIndex) {
        return new CheckpointRequest(Step.BEGIN, group, receiver, RESUMES, minIndex);
    }

    static CheckpointRequest beginAgain(UUID group, long receiver, long offeredIndex) {
        return new CheckpointRequest(Step.BEGIN, group, receiver, HAS_PART, offeredIndex);
    }

    static CheckpointRequest end(UUID group, long transfer, boolean resumesLater) {
        return new CheckpointRequest(Step.END, group, transfer, resumesLater ? RESUMES : 0, 0);
    }

    boolean resumes() {
        return file == RESUMES || hasPart();
    }

    boolean hasPart() {
        return file == HAS_PART;
    }

    public Bytes encode() {
        Encoder out = new Encoder().u8(VERSION).u8(step.ordinal());
        return out.uuid(group).u64(transfer).i32(file).u64(offset).toBytes();
    }

    public static CheckpointRequest decode(Bytes bytes) {
        return Decoder.decode("checkpoint request", bytes, in -> {
            Step step = in.version(VERSION).constant(Step.values());
            return new CheckpointRequest(step, in.uuid(), in.u64(), in.i32(), in.u64());
        });
    }

    static Bytes withChecksum(Bytes answer) {
        Encoder out = new Encoder(answer.length() + Integer.BYTES);
        return out.raw(answer).checksum().toBytes();
    }

    static Bytes verified(Bytes answer) {
        return Decoder.verified("a part of a checkpoint", answer);
    }
}
