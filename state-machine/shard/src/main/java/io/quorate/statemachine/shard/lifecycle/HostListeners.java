package io.quorate.statemachine.shard.lifecycle;

import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.wal.apply.ReplicaFeed;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listeners of a host's shards, which outlive the replicas. Thread-safe. */
final class HostListeners {
    private static final Logger log = LoggerFactory.getLogger(ShardHost.class);

    private final Map<ShardId, List<ReplicaFeed.Sink>> byShard = new ConcurrentHashMap<>();

    /** Returns the mutable list of a shard's listeners. */
    List<ReplicaFeed.Sink> of(ShardId shard) {
        return byShard.computeIfAbsent(shard, absent -> new CopyOnWriteArrayList<>());
    }

    static void warnOfGossip(PeerId self, ShardId shard, List<ReplicaFeed.Sink> listeners) {
        if (!listeners.isEmpty()) {
            log.error("[{}/{}] listeners hear nothing of a gossip shard; they need Raft or Paxos", self, shard);
        }
    }
}
