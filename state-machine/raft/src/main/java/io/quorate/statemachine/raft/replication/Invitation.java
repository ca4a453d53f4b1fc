package io.quorate.statemachine.raft.replication;

import io.quorate.topology.PeerId;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import java.util.UUID;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * A leader's request that a follower fetch its checkpoint. The leader repeats it until the follower has one. On the wire, four zero bytes
 * precede the components. Other requests have an apply version there.
 *
 * @param address where the leader is found
 * @param minIndex the oldest checkpoint that the leader's log continues
 * @param newest the last entry of the leader's newest checkpoint
 */
record Invitation(UUID group, long term, PeerId leader, String address, long minIndex, TermIndex newest) {
    private static final int VERSION = 1;

    /** The ordinal is the code on the wire. */
    enum State {
        FETCHING,
        /** The follower has fetched and checked a checkpoint, or has committed its entries. */
        READY,
        FAILED
    }

    /**
     * The follower's answer.
     *
     * @param term of the checkpoint's last entry, once it is ready
     * @param index of that entry; -1 while it is not known
     * @param sizeBytes of the checkpoint; 0 if none is being fetched
     * @param cause of a failure; otherwise empty
     */
    record Reply(State state, long term, long index, long sizeBytes, String cause) {
        static Reply ready(TermIndex entry, long sizeBytes) {
            return new Reply(State.READY, entry.getTerm(), entry.getIndex(), sizeBytes, "");
        }

        static Reply failed(String cause) {
            return new Reply(State.FAILED, 0, -1, 0, cause);
        }

        Bytes encode() {
            return new Encoder()
                    .u8(state.ordinal())
                    .number(term)
                    .number(index)
                    .number(sizeBytes)
                    .text16(cause)
                    .checksum()
                    .toBytes();
        }

        static Reply decode(Bytes bytes) {
            String what = "the answer to an invitation";
            return Decoder.decode(
                    what,
                    Decoder.verified(what, bytes),
                    in -> new Reply(
                            in.constant(State.values()), in.counter(), in.counter(), in.counter(), in.text16()));
        }
    }

    static boolean isIn(Bytes request) {
        return request.length() >= Integer.BYTES && request.intAt(0) == 0;
    }

    Bytes encode() {
        return new Encoder()
                .i32(0)
                .u8(VERSION)
                .uuid(group)
                .number(term)
                .text(leader.toString())
                .text(address)
                .number(minIndex)
                .number(newest.getTerm())
                .number(newest.getIndex())
                .toBytes();
    }

    static Invitation decode(Bytes bytes) {
        return Decoder.decode("an invitation to fetch a checkpoint", bytes, in -> {
            in.i32();
            in.version(VERSION);
            return new Invitation(
                    in.uuid(),
                    in.counter(),
                    PeerId.parse(in.text()),
                    in.text(),
                    in.counter(),
                    TermIndex.valueOf(in.counter(), in.counter()));
        });
    }
}
