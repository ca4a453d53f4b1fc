package io.quorate.gossip.membership;

import io.quorate.gossip.swim.Rumor;
import io.quorate.gossip.swim.SwimMessage;
import io.quorate.gossip.swim.SwimMessage.Kind;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.membership.Member;
import io.quorate.wal.membership.MemberState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The body of a message. Nothing is compressed, and every length is checked against the bytes that are there.
 *
 * <pre>
 * body    u8 kind, member from, optional rumor to, u64 sequence, optional member target, list of rumor
 * rumor   member, list of peer (accusers), number ageMillis
 * member  peer, text address, number incarnation, u8 state
 * peer    text name, u64 disk incarnation
 * </pre>
 */
final class SwimCodec {
    /** The count of a list takes up to so many more bytes than that of an empty one. */
    private static final int COUNT_BYTES = 2;

    private SwimCodec() {}

    /**
     * Encodes a message as bodies of about {@code maxBytes}; each has at least one rumor, however long. The rumors that do not fit the
     * first body follow as GOSSIP messages that stand alone, so the recipient reassembles nothing.
     */
    static List<Bytes> encode(SwimMessage message, int maxBytes) {
        Bytes whole = body(message, true, message.rumors());
        if (whole.length() <= maxBytes) {
            return List.of(whole);
        }
        int room = maxBytes - body(message, true, List.of()).length() - COUNT_BYTES;
        List<Bytes> bodies = new ArrayList<>();
        List<Rumor> part = new ArrayList<>();
        int used = 0;
        for (Rumor rumor : message.rumors()) {
            int size = write(new Encoder(), rumor).toBytes().length();
            if (used + size > room && !part.isEmpty()) {
                bodies.add(body(message, bodies.isEmpty(), part));
                part.clear();
                used = 0;
            }
            part.add(rumor);
            used += size;
        }
        bodies.add(body(message, bodies.isEmpty(), part));
        return bodies;
    }

    /** @throws io.quorate.wal.log.CorruptFormatException if the bytes are no body */
    static SwimMessage decode(Bytes body) {
        return Decoder.decode(
                "a membership message",
                body,
                in -> new SwimMessage(
                        in.constant(Kind.values()),
                        member(in),
                        in.flag() ? Optional.of(rumor(in)) : Optional.empty(),
                        in.u64(),
                        in.flag() ? Optional.of(member(in)) : Optional.empty(),
                        in.list(SwimCodec::rumor)));
    }

    private static Bytes body(SwimMessage message, boolean first, List<Rumor> rumors) {
        Optional<Member> target = message.target().filter(member -> first);
        Encoder out = new Encoder().u8((first ? message.kind() : Kind.GOSSIP).ordinal());
        write(out, message.from()).flag(message.to().isPresent());
        message.to().ifPresent(to -> write(out, to));
        out.u64(message.sequence()).flag(target.isPresent());
        target.ifPresent(member -> write(out, member));
        return out.list(rumors, SwimCodec::write).toBytes();
    }

    private static Encoder write(Encoder out, Rumor rumor) {
        return write(out, rumor.member())
                .list(rumor.accusers(), SwimCodec::write)
                .number(rumor.ageMillis());
    }

    private static Encoder write(Encoder out, Member member) {
        return write(out, member.id())
                .text(member.address())
                .number(member.incarnation())
                .u8(member.state().ordinal());
    }

    private static Encoder write(Encoder out, PeerId peer) {
        return out.text(peer.node().value()).u64(peer.incarnation().value());
    }

    private static Rumor rumor(Decoder in) {
        return new Rumor(member(in), in.list(SwimCodec::peer), in.counter());
    }

    private static Member member(Decoder in) {
        return new Member(peer(in), in.text(), in.counter(), in.constant(MemberState.values()));
    }

    private static PeerId peer(Decoder in) {
        return new PeerId(new NodeId(in.text()), new Incarnation(in.u64()));
    }
}
