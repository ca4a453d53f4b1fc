package io.quorate.paxos.wire;

import static io.quorate.paxos.wire.ValueCodec.readBallot;

import io.quorate.paxos.core.Ballot;
import io.quorate.paxos.core.Message;
import io.quorate.paxos.core.Vote;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import java.util.List;
import java.util.Optional;

/** The binary form of a {@link Message}: one byte for its kind, and then its components in their order. */
final class MessageCodec {
    private static final int INQUIRY = 1;
    private static final int STANDING = 2;
    private static final int PREPARE = 3;
    private static final int PROMISE = 4;
    private static final int REJECTED = 5;
    private static final int ACCEPT = 6;
    private static final int ACCEPTED = 7;
    private static final int PROBE = 8;
    private static final int CONFIRMED = 9;
    private static final int TAKE_OVER = 10;
    private static final int FETCH = 11;
    private static final int FETCHED = 12;
    private static final int GATHER = 13;
    private static final int GATHERED = 14;

    private MessageCodec() {}

    static void write(Encoder out, Message message) {
        switch (message) {
            case Message.Accept m -> {
                begin(out, ACCEPT, m.ballot()).number(m.first()).list(m.entries(), ValueCodec::writeEntry);
                out.number(m.committed()).number(m.floor());
            }
            case Message.Accepted m -> {
                begin(out, ACCEPTED, m.ballot()).number(m.received()).number(m.durable());
                out.number(m.full()).number(m.committed()).number(m.whole());
                out.flag(m.gap()).flag(m.electable());
            }
            case Message.Probe m -> begin(out, PROBE, m.ballot()).number(m.number());
            case Message.Confirmed m -> begin(out, CONFIRMED, m.ballot()).number(m.number());
            case Message.Inquiry m -> {
                begin(out, INQUIRY, m.promised()).number(m.configuration());
                out.number(m.committed()).number(m.bid());
            }
            case Message.Standing m ->
                begin(out, STANDING, m.promised()).number(m.committed()).flag(m.supports());
            case Message.Prepare m ->
                begin(out, PREPARE, m.ballot()).number(m.committed()).number(m.from());
            case Message.Promise m -> {
                begin(out, PROMISE, m.ballot()).number(m.committed()).number(m.from());
                out.list(m.votes(), ValueCodec::writeVote).flag(m.more());
            }
            case Message.Rejected m -> {
                ValueCodec.writeBallot(begin(out, REJECTED, m.ballot()), m.promised());
                out.number(m.committed());
            }
            case Message.TakeOver m -> begin(out, TAKE_OVER, m.ballot()).number(m.committed());
            case Message.Fetch m -> out.u8(FETCH).number(m.from());
            case Message.Fetched m ->
                out.u8(FETCHED).number(m.base()).number(m.committed()).list(m.votes(), ValueCodec::writeVote);
            case Message.Gather m -> {
                out.u8(GATHER).list(m.slots(), Encoder::number).flag(m.cut().isPresent());
                m.cut().ifPresent(cut -> ValueCodec.writeCut(out, cut));
            }
            case Message.Gathered m ->
                out.u8(GATHERED).number(m.base()).number(m.committed()).list(m.votes(), ValueCodec::writeVote);
        }
    }

    static Message read(Decoder in) {
        int kind = in.u8();
        return switch (kind) {
            case INQUIRY -> new Message.Inquiry(readBallot(in), in.counter(), in.counter(), in.integer());
            case STANDING -> new Message.Standing(readBallot(in), in.counter(), in.flag());
            case PREPARE -> new Message.Prepare(readBallot(in), in.counter(), in.number());
            case PROMISE -> new Message.Promise(readBallot(in), in.counter(), in.number(), readVotes(in), in.flag());
            case REJECTED -> new Message.Rejected(readBallot(in), readBallot(in), in.counter());
            case ACCEPT -> readAccept(in);
            case ACCEPTED -> readAccepted(in);
            case PROBE -> new Message.Probe(readBallot(in), in.number());
            case CONFIRMED -> new Message.Confirmed(readBallot(in), in.number());
            case TAKE_OVER -> new Message.TakeOver(readBallot(in), in.counter());
            case FETCH -> new Message.Fetch(in.counter());
            case FETCHED -> new Message.Fetched(in.counter(), in.counter(), readVotes(in));
            case GATHER -> readGather(in);
            case GATHERED -> new Message.Gathered(in.counter(), in.counter(), readVotes(in));
            default -> throw in.corrupt("there is no message of kind " + kind);
        };
    }

    private static Encoder begin(Encoder out, int kind, Ballot ballot) {
        ValueCodec.writeBallot(out.u8(kind), ballot);
        return out;
    }

    private static Message readAccept(Decoder in) {
        return new Message.Accept(
                readBallot(in), in.counter(), in.list(ValueCodec::readEntry), in.counter(), in.counter());
    }

    private static Message readAccepted(Decoder in) {
        return new Message.Accepted(
                readBallot(in),
                in.counter(),
                in.counter(),
                in.counter(),
                in.counter(),
                in.counter(),
                in.flag(),
                in.flag());
    }

    private static Message readGather(Decoder in) {
        return new Message.Gather(
                in.list(Decoder::counter), in.flag() ? Optional.of(ValueCodec.readCut(in)) : Optional.empty());
    }

    private static List<Vote> readVotes(Decoder in) {
        return in.list(ValueCodec::readVote);
    }
}
