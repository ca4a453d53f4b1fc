package io.quorate.paxos.core;

import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The members of a group between two stop signs.
 *
 * @param number 1 for the first configuration, and one more for each successor
 * @param members voters and observers, sorted by id
 */
public record MemberSet(long number, List<Peer> members) {
    /** What a joining replica has until it learns the first entry or a checkpoint. */
    public static final MemberSet NONE = new MemberSet(0, List.of());

    /** @throws IllegalArgumentException if there is a witness, no voter, or a peer that is listed twice */
    public MemberSet {
        members = members.stream().sorted(Comparator.comparing(Peer::id)).toList();
        if (number < 0 || number == 0 && !members.isEmpty()) {
            throw new IllegalArgumentException("configuration " + number + " cannot have the members " + members);
        }
        if (number > 0 && members.stream().noneMatch(member -> member.role().votes())) {
            throw new IllegalArgumentException("a Paxos shard needs at least one voter");
        }
        for (int i = 0; i < members.size(); i++) {
            Peer member = members.get(i);
            if (member.role() == Role.WITNESS) {
                throw new IllegalArgumentException(
                        "a Paxos shard does not support witnesses; make " + member.id() + " a voter or an observer");
            }
            if (i > 0 && member.id().equals(members.get(i - 1).id())) {
                throw new IllegalArgumentException("peer " + member.id() + " is listed twice");
            }
        }
    }

    /** Returns the member with this id, if there is one. */
    public Optional<Peer> member(PeerId id) {
        for (Peer member : members) {
            if (member.id().equals(id)) {
                return Optional.of(member);
            }
        }
        return Optional.empty();
    }

    /** Returns the position of a peer among the voters; -1 if it has no vote. */
    public int seat(PeerId id) {
        int seat = 0;
        for (Peer member : members) {
            if (member.role().votes()) {
                if (member.id().equals(id)) {
                    return seat;
                }
                seat++;
            }
        }
        return -1;
    }

    /** Returns the number of voters. */
    public int voters() {
        return countVoters(id -> true);
    }

    /** Returns the size of a quorum, in both phases. */
    public int majority() {
        return voters() / 2 + 1;
    }

    /** Returns true if a majority of the voters passes the test. */
    boolean hasMajority(Predicate<PeerId> test) {
        return countVoters(test) >= majority();
    }

    private int countVoters(Predicate<PeerId> test) {
        int count = 0;
        for (Peer member : members) {
            if (member.role().votes() && test.test(member.id())) {
                count++;
            }
        }
        return count;
    }
}
