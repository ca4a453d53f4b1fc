package io.quorate.gossip.engine;

import io.quorate.gossip.replication.ShardMark;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.engine.ReplicaStore;
import io.quorate.wal.merge.ConflictPolicy;

/** What one replica is made of, apart from its origin and its log. */
record GroupParts(
        ShardDescriptor shard,
        ConflictPolicy policy,
        ReplicaStore store,
        PeerTransport transport,
        GossipThreads threads,
        GroupFiles files) {
    ShardMark mark() {
        return ShardMark.of(shard.shard(), shard.generation());
    }
}
