package io.quorate.statemachine.lineage;

import io.quorate.statemachine.lineage.Family.Presence;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.ship.LogHistory;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Tells whether two logs branched within one cluster, as the halves of a split do. Such logs and their descendants hold different keys, so
 * neither replaces the other. Their families meet if one standby has followed both, or one of them and their predecessor. Pure.
 */
final class Branches {
    /** How many of a side's latest generations, and of the recoveries of each, are searched for a group. */
    private static final int MAX_GENERATIONS = 16;

    private Branches() {}

    static boolean areSiblings(Family family, LogHistory one, LogHistory other) {
        int shared = one.sharedWith(other);
        if (shared == 0 || shared == one.life() || shared == other.life()) {
            return false;
        }
        List<Presence> neighbors = family.presences().stream()
                .filter(presence -> family.presences().stream().anyMatch(next -> areNeighbors(presence, next)))
                .toList();
        Optional<Presence> first = ownerOf(neighbors, one.lives().get(shared).group());
        return first.isPresent()
                && ownerOf(neighbors, other.lives().get(shared).group())
                        .filter(second -> areNeighbors(first.get(), second))
                        .isPresent();
    }

    private static boolean areNeighbors(Presence one, Presence other) {
        return one.side().cluster().equals(other.side().cluster())
                && !one.side().equals(other.side());
    }

    private static Optional<Presence> ownerOf(List<Presence> candidates, UUID group) {
        return candidates.stream()
                .filter(presence -> groupsOf(presence).anyMatch(group::equals))
                .findAny();
    }

    private static Stream<UUID> groupsOf(Presence presence) {
        Side side = presence.side();
        return LongStream.iterate(presence.generation(), created -> created > 0, created -> created - 1)
                .limit(MAX_GENERATIONS)
                .mapToObj(Generation::new)
                .flatMap(created ->
                        Stream.iterate(created, Generation::recovered).limit(MAX_GENERATIONS))
                .map(generation -> ShardDescriptor.groupId(side.cluster(), side.shard(), generation));
    }
}
