package io.quorate.gossip.swim;

import io.quorate.wal.membership.Member;
import java.util.List;
import java.util.Optional;

/**
 * One message. Each may be lost, repeated or reordered.
 *
 * @param from what the sender claims of itself; answers go to this address
 * @param to what the sender believes of the recipient, so that it can refute that at once (Lifeguard's buddy system). Any other member
 *     drops the message. Empty in an exchange with a seed address
 * @param sequence ties an ACK or NACK to its probe
 * @param target the member to probe, in a PING_REQUEST only
 */
public record SwimMessage(
        Kind kind, Member from, Optional<Rumor> to, long sequence, Optional<Member> target, List<Rumor> rumors) {
    /** The kinds of message. Their ordinals are on the wire. */
    public enum Kind {
        PING,
        PING_REQUEST,
        ACK,
        /** The relay of a probe is alive, but has had no answer either. */
        NACK,
        GOSSIP,
        /** Carries the whole table, and asks for the recipient's. */
        EXCHANGE,
        EXCHANGE_REPLY
    }

    public SwimMessage {
        rumors = List.copyOf(rumors);
        if (target.isPresent() != (kind == Kind.PING_REQUEST)) {
            throw new IllegalArgumentException("a " + kind + (target.isPresent() ? " has a" : " has no") + " target");
        }
    }
}
