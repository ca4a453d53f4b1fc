package io.quorate.statemachine.cluster.status;

import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import java.util.Comparator;
import java.util.List;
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
    public record Contender(NodeId node, Role role, Grade grade, boolean inMaintenance, long lagEntries) {}

    private static final Comparator<Contender> BEST_FIRST = Comparator.comparing(Contender::grade)
            .thenComparing(Contender::inMaintenance)
            .thenComparingLong(Contender::lagEntries);

    private LeaderChoice() {}

    /** Returns the successors of a leader that has to go, the best first. */
    public static List<NodeId> forced(Stream<Contender> members) {
        return members.filter(member -> member.role() == Role.VOTER && member.grade() != Grade.UNFIT)
                .sorted(BEST_FIRST)
                .map(Contender::node)
                .toList();
    }

    /** Returns the successors of a leader that could also stay, the best first. */
    public static List<NodeId> voluntary(Stream<Contender> members) {
        return forced(members.filter(member -> member.grade() == Grade.FIT && !member.inMaintenance()));
    }
}
