package io.quorate.statemachine.shard.peer;

import io.quorate.topology.ClusterId;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.util.UUID;

/**
 * Format of the calls between peers: {@code u8 version, u8 operation, 16 cluster id, 16 group id, u64 index} and back {@code u8
 * version, u64 first, u64 second, u64 third}. Failures are the transport's.
 */
public final class PeerMessage {
    /** Operations by their code on the wire, which is their ordinal. */
    public enum Operation {
        LOG_STATE,
        READ_INDEX,
        VERSIONS,
        LEADER_GONE,
        /** Of a node, not of a group: the group says nothing. */
        STAYS,
        /** Of a node, too: the group carries the caller's incarnation and its process, see {@link IdentityWatch}. */
        PRESENCE,
        RUNS,
        /** Answered by entries from an LSN on, in a method of its own. */
        ENTRIES,
        /** The same, from the beginning of the segment on that has the LSN. */
        SEGMENT,
        /** Answered by the size of a retained log that crowds the disk, or 0. */
        EXCESS,
        /** Answered by an {@link IdleReading}. */
        IDLE_TIME,
        /** Answered by the index of the last entry that the replica has applied. */
        APPLIED
    }

    /** A question. */
    public record Call(Operation operation, ClusterId cluster, UUID group, long index) {}

    private static final byte VERSION = 1;

    private PeerMessage() {}

    static byte[] encode(Call call) {
        Encoder out = new Encoder().u8(VERSION).u8(call.operation().ordinal());
        out.uuid(call.cluster().value()).uuid(call.group()).u64(call.index());
        return out.view().toArray();
    }

    /**
     * @throws UnknownOperationException if another build knows more operations
     * @throws CorruptFormatException if it is no call
     */
    static Call decodeCall(byte[] bytes) {
        return Decoder.decode("peer call", Bytes.wrap(bytes), in -> {
            int code = in.version(VERSION).u8();
            if (code >= Operation.values().length) {
                throw new UnknownOperationException((byte) code);
            }
            Call call = new Call(Operation.values()[code], new ClusterId(in.uuid()), in.uuid(), in.u64());
            in.rest(); // A later build may add fields.
            return call;
        });
    }

    static byte[] encodeAnswer(long first, long second, long third) {
        Encoder out = new Encoder().u8(VERSION);
        return out.u64(first).u64(second).u64(third).view().toArray();
    }

    /** Three numbers, whose meaning the operation gives. */
    static long[] decodeAnswer(byte[] bytes) {
        Decoder in = new Decoder("peer answer", Bytes.wrap(bytes)).version(VERSION);
        return new long[] {in.u64(), in.u64(), in.u64()};
    }
}
