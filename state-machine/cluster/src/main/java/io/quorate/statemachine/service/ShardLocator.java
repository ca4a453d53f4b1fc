package io.quorate.statemachine.service;

import io.quorate.statemachine.client.authority.GenerationFloor;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.ShardDirectory;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Knows where to ask for a shard that this node does not serve. Called by transport threads: must not block. */
@FunctionalInterface
public interface ShardLocator {
    /** Peers that may serve the shard; empty if none is known. */
    List<Peer> peersOf(ShardId shard);

    /** Returns the lowest generation that may serve the shard, if this node keeps track of that. */
    default Optional<GenerationFloor> floorOf(ShardId shard) {
        return Optional.empty();
    }

    /** Returns true if clients must look for another replica than this local one. */
    default boolean isSuperseded(ManagedShard replica) {
        return false;
    }

    /**
     * Returns why this node does not serve a shard that it has, if naming other nodes would not help the client. Asking for a shard that
     * is about to be opened makes that sooner.
     */
    default Optional<String> whyUnavailable(ShardId shard) {
        return Optional.empty();
    }

    /** Notes that a client has asked for a shard whose local replica knows no leader. */
    default void wantLeader(ShardId shard) {}

    /** Returns the names of the routes that the shard was in when this node last read them. */
    default List<ShardId> routesOf(ShardId shard) {
        return List.of();
    }

    /** Brings {@link #routesOf} up to date, and then says whether the shard has handed its keys over to others. */
    default CompletableFuture<Boolean> readRoutesOf(ShardId shard) {
        return CompletableFuture.completedFuture(false);
    }

    /** Names all peers of the shards that are served here: somebody to ask next. */
    static ShardLocator neighbours(ShardDirectory shards) {
        return shard -> {
            Map<String, Peer> byAddress = new TreeMap<>();
            for (ManagedShard hosted : shards.all()) {
                for (Peer peer : hosted.status().peers()) {
                    byAddress.put(peer.address(), peer);
                }
            }
            return new ArrayList<>(byAddress.values());
        };
    }
}
