package io.quorate.statemachine.node.lineage.core;

import io.quorate.statemachine.node.lineage.core.Family.Presence;
import io.quorate.statemachine.node.lineage.core.Family.Promotion;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.ship.LogHistory;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Tells whether two logs branched within one cluster, as the halves of a split do. Such logs and their descendants hold different keys, so
 * neither replaces the other. Their families meet if one standby has followed both, or one of them and their predecessor.
 */
final class Branches {
    /** How many of a side's latest generations, and of the recoveries of each, are searched for a group. */
    private static final int MAX_GENERATIONS = 16;

    private Branches() {}

    static boolean areSiblings(Family family, LogHistory one, LogHistory other) {
        int shared = one.sharedWith(other);
        if (shared == 0 || shared == one.life() || shared == other.life() || !hasNeighbors(family)) {
            return false;
        }
        UUID first = one.lives().get(shared).group();
        UUID second = other.lives().get(shared).group();
        int timeline = shared + 1;
        if (family.declared(Fact.Whole.class)
                .map(Declared::fact)
                .anyMatch(whole ->
                        whole.timeline() == timeline && List.of(first, second).contains(whole.group()))) {
            return false;
        }
        return ownerOf(family, first)
                .flatMap(owner -> ownerOf(family, second)
                        .filter(next -> areNeighbors(owner, next))
                        .filter(next -> !wasReplaced(family, owner, second, timeline)
                                && !wasReplaced(family, next, first, timeline)))
                .isPresent();
    }

    /** Returns true if this group took a side's place without a split, so that the side's own later timelines compete with it. */
    private static boolean wasReplaced(Family family, Side side, UUID group, int timeline) {
        return family.facts(side, Fact.Replaced.class)
                        .anyMatch(it -> it.fenceable() && it.group().equals(group) && it.timeline() >= timeline)
                && family.facts(side, Fact.Split.class).noneMatch(split -> split.timelines() == timeline);
    }

    /**
     * Records that a new promotion makes no half, if all its siblings had stopped or moved on before it. A manual split promotes its
     * halves together.
     */
    static Family withWhole(Family family, Side side, LogHistory promoted, long nowMillis) {
        List<Promotion> siblings = family.promotions().stream()
                .filter(known -> known.history().sharedWith(promoted) == promoted.life() - 1)
                .filter(known -> areSiblings(family, known.history(), promoted))
                .toList();
        Endings endings = new Endings(family);
        boolean whole = !siblings.isEmpty()
                && endings.splits().stream()
                        .noneMatch(split -> split.timelines() == promoted.life() && endings.isHalf(split, promoted))
                && siblings.stream()
                        .allMatch(sibling ->
                                !sibling.side().cluster().equals(side.cluster()) || hasStopped(family, sibling));
        return whole ? family.declare(side, Fact.Whole.of(promoted), nowMillis) : family;
    }

    private static boolean hasStopped(Family family, Promotion sibling) {
        return family.presenceOf(sibling.side())
                        .filter(it -> it.removedUpTo() >= sibling.generation())
                        .isPresent()
                || family.linkOf(sibling.side())
                        .filter(link -> link.stamp() > sibling.stamp())
                        .isPresent()
                || family.promotionsAround(sibling.history()).stream()
                        .anyMatch(later -> later.stamp() > sibling.stamp()
                                && !later.side().cluster().equals(sibling.side().cluster()));
    }

    private static boolean hasNeighbors(Family family) {
        for (Presence one : family.presences()) {
            for (Presence other : family.presences()) {
                if (areNeighbors(one.side(), other.side())) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean areNeighbors(Side one, Side other) {
        return one.cluster().equals(other.cluster()) && !one.shard().equals(other.shard());
    }

    /** Each candidate costs a hash, so the groups without a recovery come first. */
    private static Optional<Side> ownerOf(Family family, UUID group) {
        for (int recoveries = 0; recoveries < MAX_GENERATIONS; recoveries++) {
            for (Presence presence : family.presences()) {
                if (hasGroup(presence, recoveries, group)) {
                    return Optional.of(presence.side());
                }
            }
        }
        return Optional.empty();
    }

    private static boolean hasGroup(Presence presence, int recoveries, UUID group) {
        for (long created = presence.generation();
                created > Math.max(0, presence.generation() - MAX_GENERATIONS);
                created--) {
            Generation generation = new Generation(created);
            for (int i = 0; i < recoveries; i++) {
                generation = generation.recovered();
            }
            if (ShardDescriptor.groupId(
                            presence.side().cluster(), presence.side().shard(), generation)
                    .equals(group)) {
                return true;
            }
        }
        return false;
    }
}
