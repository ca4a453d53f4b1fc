package io.quorate.statemachine.cluster.metadata;

import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/**
 * How many voters a Raft or Paxos shard should have while a repair or a replacement has taken one out. It is stored before that step, and
 * ends when the shard has that many again. At all other times, a shard should have the voters that it has.
 *
 * @param count includes a witness; 0 if nothing is declared
 */
public record DeclaredVoters(int count, @IfSet List<Vacancy> vacancies) {
    public static final DeclaredVoters NONE = new DeclaredVoters(0, List.of());

    /** The place of a voter that has left, and the node that is to take it. In a repair, the two nodes are the same. */
    public record Vacancy(NodeId left, NodeId successor, Role role) {}

    /** A node that an operator has removed from the shard, and whether it had a vote until then. */
    public record Removal(NodeId node, boolean voted) {}

    public DeclaredVoters {
        if (count < 0) {
            throw new IllegalArgumentException("count < 0: " + count);
        }
        vacancies = List.copyOf(vacancies);
    }

    /** Returns the number of members that vote. */
    public static int among(Collection<Peer> members) {
        return (int) members.stream().filter(peer -> peer.role().votes()).count();
    }

    /** Returns the declaration for a shard with this many voters, one of which is about to leave. */
    public DeclaredVoters vacating(int voters, Vacancy vacancy) {
        List<Vacancy> all = new ArrayList<>(vacancies);
        all.removeIf(earlier -> earlier.left().equals(vacancy.left()));
        all.add(vacancy);
        return new DeclaredVoters(Math.max(count, voters), all);
    }

    /** Returns the declaration for a shard with these members that continues without some of them. */
    public DeclaredVoters without(Collection<Peer> members, Predicate<Peer> gone) {
        DeclaredVoters declared = this;
        for (Peer member : members) {
            if (member.role().votes() && gone.test(member)) {
                NodeId node = member.id().node();
                declared = declared.vacating(among(members), new Vacancy(node, node, member.role()));
            }
        }
        return declared;
    }

    /** Returns the declaration after an operator's removal, which gives up one place at most, however often it is repeated. */
    public DeclaredVoters lowered(Removal removal, Collection<Peer> listed) {
        NodeId node = removal.node();
        List<Vacancy> rest = new ArrayList<>(vacancies);
        boolean hadPlace = rest.removeIf(vacancy -> vacancy.left().equals(node)
                || removal.voted() && vacancy.successor().equals(node));
        hadPlace |= listed.stream()
                .anyMatch(peer -> peer.role().votes() && peer.id().node().equals(node));
        return hadPlace && count > 0 ? new DeclaredVoters(count - 1, rest) : this;
    }

    /** Returns what remains declared once the shard has these members. */
    public DeclaredVoters given(Collection<Peer> members) {
        return among(members) >= count ? NONE : this;
    }
}
