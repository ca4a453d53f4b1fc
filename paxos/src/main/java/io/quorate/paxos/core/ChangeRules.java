package io.quorate.paxos.core;

import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.wal.log.MembershipException;
import io.quorate.wal.log.MembershipException.Fate;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Decides what a change makes of a configuration. */
final class ChangeRules {
    private ChangeRules() {}

    /**
     * Returns the configuration after a change, which is the current one if no member changes.
     *
     * @throws MembershipException if the change is not allowed or its condition does not hold
     */
    static MemberSet after(Change change, MemberSet current) {
        return switch (change) {
            case Change.Put put -> {
                Peer peer = put.peer();
                checkExpected(put.expected(), current, members -> with(members, peer));
                if (current.seat(peer.id()) >= 0 && peer.role() == Role.OBSERVER) {
                    throw new MembershipException(
                            peer.id() + " is a voter and cannot become an observer; remove it, and then add it again");
                }
                yield successor(current, with(current.members(), peer));
            }
            case Change.Remove remove -> {
                checkExpected(remove.expected(), current, members -> without(members, remove.peer()));
                if (current.seat(remove.peer()) >= 0 && current.voters() == 1) {
                    throw new MembershipException(remove.peer() + " is the last voter and cannot be removed");
                }
                yield successor(current, without(current.members(), remove.peer()));
            }
            case Change.Transfer transfer -> {
                if (current.seat(transfer.target()) < 0) {
                    throw new MembershipException(transfer.target() + " is not a voter and cannot lead");
                }
                yield current;
            }
        };
    }

    private static void checkExpected(
            Optional<Set<Peer>> expected, MemberSet current, UnaryOperator<Set<Peer>> change) {
        Set<Peer> members = Set.copyOf(current.members());
        if (expected.isPresent() && !members.equals(expected.get()) && !members.equals(change.apply(expected.get()))) {
            List<PeerId> ids = current.members().stream().map(Peer::id).toList();
            throw new MembershipException(
                    Fate.MEMBERS_CHANGED, "the members are not the expected ones; they are now " + ids);
        }
    }

    private static MemberSet successor(MemberSet current, Set<Peer> members) {
        if (members.equals(Set.copyOf(current.members()))) {
            return current;
        }
        try {
            return new MemberSet(current.number() + 1, List.copyOf(members));
        } catch (IllegalArgumentException invalid) {
            throw new MembershipException(Fate.REFUSED, invalid.getMessage(), invalid);
        }
    }

    private static Set<Peer> with(Collection<Peer> members, Peer peer) {
        Set<Peer> result = without(members, peer.id());
        result.add(peer);
        return result;
    }

    private static Set<Peer> without(Collection<Peer> members, PeerId id) {
        Set<Peer> result = new HashSet<>(members);
        result.removeIf(member -> member.id().equals(id));
        return result;
    }
}
