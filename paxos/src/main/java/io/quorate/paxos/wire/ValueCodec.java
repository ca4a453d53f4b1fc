package io.quorate.paxos.wire;

import io.quorate.paxos.core.AcceptorState;
import io.quorate.paxos.core.Ballot;
import io.quorate.paxos.core.Cut;
import io.quorate.paxos.core.Entry;
import io.quorate.paxos.core.MemberSet;
import io.quorate.paxos.core.Prefix;
import io.quorate.paxos.core.Vote;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import java.util.List;
import java.util.Optional;

/**
 * The values that both messages and the acceptor log hold. A field without a type is an {@linkplain Encoder#number number}.
 *
 * <pre>
 * peer id        node: text, incarnation: u64
 * configuration  number, list of (peer id, address: text, role: u8 with 0 voter, 1 observer)
 * ballot         configuration, round, seat
 * cut            index, data shares, total shares
 * entry          u8 1, origin: ballot, configuration          no-op
 *                u8 2, origin: ballot, configuration          stop sign
 *                u8 3, origin: ballot, bytes                  payload
 *                u8 4, origin: ballot, cut, length, bytes     share
 *                u8 5                                         damaged
 * vote           slot, ballot, entry
 * prefix         index, epoch, origin: ballot, intact: flag, flag, and if that is set a configuration; else it is the previous prefix's
 * state          promised: ballot, forgotten, committed, history: list of prefixes, flag, and if that is set the incoming prefix
 * </pre>
 */
public final class ValueCodec {
    private static final int NO_OP = 1;
    private static final int STOP_SIGN = 2;
    private static final int PAYLOAD = 3;
    private static final int SHARE = 4;
    private static final int DAMAGED = 5;

    private ValueCodec() {}

    /** Writes a peer's id. */
    public static void writePeerId(Encoder out, PeerId id) {
        out.text(id.node().value()).u64(id.incarnation().value());
    }

    /** Reads a peer's id. */
    public static PeerId readPeerId(Decoder in) {
        return new PeerId(new NodeId(in.text()), new Incarnation(in.u64()));
    }

    /** Writes a vote. */
    public static void writeVote(Encoder out, Vote vote) {
        writeBallot(out.number(vote.slot()), vote.ballot());
        writeEntry(out, vote.entry());
    }

    /** Reads a vote. */
    public static Vote readVote(Decoder in) {
        return new Vote(in.counter(), readBallot(in), readEntry(in));
    }

    /** Writes a prefix with its configuration. */
    public static void writePrefix(Encoder out, Prefix prefix) {
        new PrefixRun().write(out, prefix);
    }

    /** Reads what {@link #writePrefix} wrote. */
    public static Prefix readPrefix(Decoder in) {
        return new PrefixRun().read(in);
    }

    /** Writes an acceptor's state. */
    public static void writeState(Encoder out, AcceptorState state) {
        PrefixRun run = new PrefixRun();
        writeBallot(out, state.promised());
        out.number(state.forgotten()).number(state.committed()).list(state.history(), run::write);
        out.flag(state.incoming().isPresent());
        state.incoming().ifPresent(prefix -> run.write(out, prefix));
    }

    /** Reads an acceptor's state. */
    public static AcceptorState readState(Decoder in) {
        PrefixRun run = new PrefixRun();
        return new AcceptorState(
                readBallot(in),
                in.counter(),
                in.counter(),
                in.list(run::read),
                in.flag() ? Optional.of(run.read(in)) : Optional.empty());
    }

    static void writeBallot(Encoder out, Ballot ballot) {
        out.number(ballot.configuration()).number(ballot.round()).number(ballot.seat());
    }

    static Ballot readBallot(Decoder in) {
        return new Ballot(in.counter(), in.counter(), in.integer());
    }

    static void writeCut(Encoder out, Cut cut) {
        out.number(cut.index()).number(cut.dataShares()).number(cut.totalShares());
    }

    static Cut readCut(Decoder in) {
        return new Cut(in.integer(), in.integer(), in.integer());
    }

    static void writeEntry(Encoder out, Entry entry) {
        switch (entry) {
            case Entry.Payload payload -> {
                writeBallot(out.u8(PAYLOAD), entry.origin());
                out.bytes(payload.bytes());
            }
            case Entry.Share share -> {
                writeBallot(out.u8(SHARE), entry.origin());
                writeCut(out, share.cut());
                out.number(share.length()).bytes(share.bytes());
            }
            case Entry.NoOp noOp -> {
                writeBallot(out.u8(NO_OP), entry.origin());
                writeConfiguration(out, noOp.configuration());
            }
            case Entry.StopSign stop -> {
                writeBallot(out.u8(STOP_SIGN), entry.origin());
                writeConfiguration(out, stop.next());
            }
            case Entry.Damaged _ -> out.u8(DAMAGED);
        }
    }

    static Entry readEntry(Decoder in) {
        int kind = in.u8();
        return switch (kind) {
            case NO_OP -> new Entry.NoOp(readBallot(in), readConfiguration(in));
            case STOP_SIGN -> new Entry.StopSign(readBallot(in), readConfiguration(in));
            case PAYLOAD -> new Entry.Payload(readBallot(in), in.bytes());
            case SHARE -> new Entry.Share(readBallot(in), readCut(in), in.integer(), in.bytes());
            case DAMAGED -> new Entry.Damaged();
            default -> throw in.corrupt("there is no entry of kind " + kind);
        };
    }

    private static void writeConfiguration(Encoder out, MemberSet configuration) {
        out.number(configuration.number()).list(configuration.members(), ValueCodec::writeMember);
    }

    private static MemberSet readConfiguration(Decoder in) {
        long number = in.counter();
        List<Peer> members = in.list(ValueCodec::readMember);
        return new MemberSet(number, members);
    }

    private static void writeMember(Encoder out, Peer member) {
        writePeerId(out, member.id());
        out.text(member.address()).flag(!member.role().votes());
    }

    private static Peer readMember(Decoder in) {
        return new Peer(readPeerId(in), in.text(), in.flag() ? Role.OBSERVER : Role.VOTER);
    }

    /** Consecutive prefixes, most of which have the same configuration. */
    private static final class PrefixRun {
        private MemberSet previous = MemberSet.NONE;

        void write(Encoder out, Prefix prefix) {
            boolean changed = !prefix.configuration().equals(previous);
            writeBallot(out.number(prefix.index()).number(prefix.epoch()), prefix.origin());
            out.flag(prefix.intact()).flag(changed);
            if (changed) {
                previous = prefix.configuration();
                writeConfiguration(out, previous);
            }
        }

        Prefix read(Decoder in) {
            Prefix prefix = new Prefix(
                    in.counter(),
                    in.counter(),
                    readBallot(in),
                    in.flag(),
                    in.flag() ? readConfiguration(in) : previous);
            previous = prefix.configuration();
            return prefix;
        }
    }
}
