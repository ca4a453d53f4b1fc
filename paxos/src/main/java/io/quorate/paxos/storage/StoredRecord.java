package io.quorate.paxos.storage;

import io.quorate.paxos.core.AcceptorState;
import io.quorate.paxos.core.DurableRecord;
import io.quorate.paxos.core.Vote;
import io.quorate.paxos.wire.ValueCodec;
import io.quorate.topology.PeerId;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.UnsupportedVersionException;
import io.quorate.wal.segment.SyncProof;
import java.util.UUID;

/**
 * The payload of one entry of the segmented log, which supplies the length and the checksum. {@link ValueCodec} describes the values. A
 * log with a record of an unknown version is refused whole; a new kind needs a new version.
 *
 * <pre>
 * 0  u32  magic "QPAX"
 * 4  u8   version, 1
 * 5  u8   kind
 * 6       1 header      owner: peer id, first LSN: number
 *         2 state       group: 16 bytes, state
 *         3 tombstone   group: 16 bytes, state
 *         4 vote        group: 16 bytes, vote
 * </pre>
 */
sealed interface StoredRecord {
    int MAGIC = 0x51504158;
    int VERSION = 1;
    int HEADER = 1;
    int STATE = 2;
    int TOMBSTONE = 3;
    int VOTE = 4;

    /**
     * Begins a log, and precedes each deletion of a segment.
     *
     * @param first the entries from here on are needed, so a log that begins later has lost a file
     */
    record Header(PeerId owner, Lsn first) implements StoredRecord {}

    /** Replaces the group's state, and drops its votes up to the state's base, or all of them if the group is {@code deleted}. */
    record GroupState(UUID group, AcceptorState state, boolean deleted) implements StoredRecord {}

    /** Replaces the group's vote for a slot. */
    record GroupVote(UUID group, Vote vote) implements StoredRecord {}

    /** A record that is ready to be written. */
    record Encoded(StoredRecord record, LogRecord bytes) {}

    static StoredRecord of(UUID group, DurableRecord record) {
        return switch (record) {
            case Vote vote -> new GroupVote(group, vote);
            case AcceptorState state -> new GroupState(group, state, false);
        };
    }

    /** Encodes this record, with the {@link SyncProof} that the log is durable up to an entry. */
    default Encoded encode(Lsn durable) {
        Encoder out = new Encoder()
                .u8(MAGIC >> 24)
                .u8(MAGIC >> 16)
                .u8(MAGIC >> 8)
                .u8(MAGIC)
                .u8(VERSION);
        switch (this) {
            case GroupVote vote -> ValueCodec.writeVote(out.u8(VOTE).uuid(vote.group()), vote.vote());
            case GroupState state ->
                ValueCodec.writeState(
                        out.u8(state.deleted() ? TOMBSTONE : STATE).uuid(state.group()), state.state());
            case Header header -> {
                ValueCodec.writePeerId(out.u8(HEADER), header.owner());
                out.number(header.first().value());
            }
        }
        return new Encoded(this, SyncProof.record(durable, out.parts()));
    }

    /**
     * Decodes an entry's payload.
     *
     * @throws CorruptFormatException if it is not a record
     * @throws UnsupportedVersionException if it is one of another version
     */
    static StoredRecord decode(Bytes payload) {
        if (payload.length() <= Integer.BYTES || payload.intAt(0) != MAGIC) {
            throw new CorruptFormatException("the entry does not begin like an acceptor's record");
        }
        int version = payload.at(Integer.BYTES) & 0xff;
        if (version != VERSION) {
            throw new UnsupportedVersionException(
                    "the record has version " + version + ", but this build knows only version " + VERSION);
        }
        int start = Integer.BYTES + 1;
        return Decoder.decode("the record", payload.slice(start, payload.length() - start), StoredRecord::read);
    }

    private static StoredRecord read(Decoder in) {
        int kind = in.u8();
        return switch (kind) {
            case HEADER -> new Header(ValueCodec.readPeerId(in), new Lsn(in.counter()));
            case STATE, TOMBSTONE -> new GroupState(in.uuid(), ValueCodec.readState(in), kind == TOMBSTONE);
            case VOTE -> new GroupVote(in.uuid(), ValueCodec.readVote(in));
            default -> throw in.corrupt("there is no record of kind " + kind);
        };
    }
}
