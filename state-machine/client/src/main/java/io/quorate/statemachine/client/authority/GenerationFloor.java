package io.quorate.statemachine.client.authority;

import io.quorate.topology.Generation;

/**
 * The lowest generation that may still serve a shard's name. Clients and commands keep the highest floor that any node has told them.
 *
 * @param era as in {@link ClusterFacts}; it counts first, so that a lost majority cannot outbid the recovered cluster
 */
public record GenerationFloor(Generation era, Generation generation) {

    public static final GenerationFloor NONE = new GenerationFloor(Generation.FIRST, Generation.FIRST);

    public GenerationFloor max(GenerationFloor other) {
        int order = era.equals(other.era) ? generation.compareTo(other.generation) : era.compareTo(other.era);
        return order < 0 ? other : this;
    }

    /**
     * Returns whether a replica may be used. One whose node has not heard of the last recovery must have exactly this generation.
     *
     * @param replica the replica's generation, with the era of its node
     */
    public boolean admits(GenerationFloor replica) {
        return generation.equals(replica.generation) || max(replica).equals(replica);
    }
}
