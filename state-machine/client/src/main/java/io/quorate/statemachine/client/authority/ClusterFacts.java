package io.quorate.statemachine.client.authority;

import io.quorate.topology.Generation;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * What a node knows of its cluster's decisions. {@link #merge} is commutative, associative and idempotent, so facts may arrive late,
 * twice and by any path.
 *
 * @param era the generation of the metadata shard that decided {@code shards} and {@code removed}. A later era replaces both, because a
 *     lost majority may go on deciding in the earlier one
 * @param removed the peers that were removed from the cluster
 * @param lost the peers that a recovery has declared lost, in any era
 * @param issued the highest generation that each name has had, in any era
 */
public record ClusterFacts(
        Generation era,
        Map<ShardId, ShardFact> shards,
        Set<PeerId> removed,
        Set<PeerId> lost,
        Map<ShardId, Generation> issued) {

    public static final ClusterFacts NONE = decided(Generation.FIRST, Map.of(), Set.of());

    /** How many generations of one name each era can create before they may coincide with those of the next. */
    private static final long CREATIONS_PER_ERA = 10_000;

    private static final long RECOVERY_STEP = Generation.FIRST.recovered().value() - 1;

    public ClusterFacts {
        Map<ShardId, Generation> highest = new HashMap<>(issued);
        shards.forEach((name, fact) -> highest.merge(name, fact.generation(), ClusterFacts::later));
        // Map.copyOf probes linearly, which is slow for numbered names.
        shards = Collections.unmodifiableMap(new HashMap<>(shards));
        issued = Collections.unmodifiableMap(highest);
        removed = Set.copyOf(removed);
        lost = Set.copyOf(lost);
    }

    /** Returns what one generation of the metadata has decided. */
    public static ClusterFacts decided(Generation era, Map<ShardId, ShardFact> shards, Set<PeerId> removed) {
        return new ClusterFacts(era, shards, removed, Set.of(), Map.of());
    }

    /** Returns the fact that a recovery has declared these peers lost. */
    public static ClusterFacts ofLost(Set<PeerId> lost) {
        return new ClusterFacts(Generation.FIRST, Map.of(), Set.of(), lost, Map.of());
    }

    public Optional<ShardFact> of(ShardId shard) {
        return Optional.ofNullable(shards.get(shard));
    }

    /** Returns true if merging the other facts would change nothing. It takes time only for those. */
    public boolean includes(ClusterFacts other) {
        int order = era.compareTo(other.era);
        return (order > 0
                        || order == 0
                                && removed.containsAll(other.removed)
                                && includes(shards, other.shards, ShardFact::merge))
                && lost.containsAll(other.lost)
                && includes(issued, other.issued, ClusterFacts::later);
    }

    private static <V> boolean includes(Map<ShardId, V> own, Map<ShardId, V> other, BinaryOperator<V> merge) {
        return other.entrySet().stream().allMatch(entry -> {
            V known = own.get(entry.getKey());
            return known != null && merge.apply(known, entry.getValue()).equals(known);
        });
    }

    public ClusterFacts merge(ClusterFacts other) {
        Generation newest = later(era, other.era);
        Map<ShardId, ShardFact> allShards = new HashMap<>();
        Set<PeerId> allRemoved = new HashSet<>();
        Set<PeerId> allLost = new HashSet<>();
        Map<ShardId, Generation> allIssued = new HashMap<>();
        for (ClusterFacts side : List.of(this, other)) {
            if (side.era.equals(newest)) {
                side.shards.forEach((name, fact) -> allShards.merge(name, fact, ShardFact::merge));
                allRemoved.addAll(side.removed);
            }
            allLost.addAll(side.lost);
            side.issued.forEach((name, generation) -> allIssued.merge(name, generation, ClusterFacts::later));
        }
        return new ClusterFacts(newest, allShards, allRemoved, allLost, allIssued);
    }

    /** Returns the lowest generation that may still serve a name. */
    public GenerationFloor floorOf(ShardId shard) {
        return new GenerationFloor(
                era,
                of(shard)
                        .map(fact -> fact.stage() == ShardFact.Stage.ACTIVE
                                ? fact.generation()
                                : fact.generation().next())
                        .orElse(Generation.FIRST));
    }

    /**
     * Returns the generation for a new shard. Recovered metadata may have forgotten generations of which no survivor has heard, so each
     * recovery moves on to a range of its own.
     *
     * @param recorded the name's last generation in the metadata
     * @param metadata the generation of the metadata shard
     */
    public Generation nextGeneration(ShardId shard, Optional<Generation> recorded, Generation metadata) {
        Generation next = Stream.concat(recorded.stream(), Stream.ofNullable(issued.get(shard)))
                .reduce(ClusterFacts::later)
                .map(Generation::next)
                .orElse(Generation.FIRST);
        long firstOfEra = metadata.value() / RECOVERY_STEP * CREATIONS_PER_ERA % RECOVERY_STEP + 1;
        return new Generation(
                next.value() + Math.max(0, firstOfEra - next.created().value()));
    }

    private static Generation later(Generation one, Generation other) {
        return one.compareTo(other) < 0 ? other : one;
    }
}
