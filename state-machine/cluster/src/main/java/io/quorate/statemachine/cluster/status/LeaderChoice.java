package io.quorate.statemachine.cluster.status;

import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Orders the members that could take a shard's leadership over. Pure. */
public final class LeaderChoice {
    /** How well a replica would lead, the best first. */
    public enum Grade {
        FIT,
        /** It could lead, but would take no writes. */
        LAST_RESORT,
        UNFIT
    }

    /** A member of the shard. */
    public record Contender(NodeId node, Role role, Grade grade, boolean inMaintenance, long lagEntries) {
        /** Returns one whose lag and maintenance the caller does not know, or has dealt with. */
        public static Contender of(Peer member, Grade grade) {
            return new Contender(member.id().node(), member.role(), grade, false, 0);
        }
    }

    private static final Comparator<Contender> BEST_FIRST = Comparator.comparing(Contender::grade)
            .thenComparing(Contender::inMaintenance)
            .thenComparingLong(Contender::lagEntries);

    private LeaderChoice() {}

    /** Returns the successors of a leader that has to go, the best first. */
    public static List<NodeId> forced(Stream<Contender> members) {
        return forced(members, Function.identity()).stream()
                .map(Contender::node)
                .toList();
    }

    /** Does the same for the caller's own type. Members that are equally good keep their order. */
    public static <T> List<T> forced(Stream<T> members, Function<T, Contender> contender) {
        return members.filter(member -> canLead(contender.apply(member)))
                .sorted(Comparator.comparing(contender, BEST_FIRST))
                .toList();
    }

    private static boolean canLead(Contender member) {
        return member.role() == Role.VOTER && member.grade() != Grade.UNFIT;
    }

    /** Returns the successors of a leader that could also stay, the best first. */
    public static List<NodeId> voluntary(Stream<Contender> members) {
        return forced(members.filter(member -> member.grade() == Grade.FIT && !member.inMaintenance()));
    }
}
