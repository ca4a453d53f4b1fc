package io.quorate.statemachine.node.lineage.core;

import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** What the protocol reads of its node and cluster. */
public interface SiteView {
    ClusterId cluster();

    /** Returns the addresses of the cluster's nodes, beginning with this one. */
    List<String> addresses();

    boolean leadsMetadata();

    /** Returns the generation of this node's replica of a shard, without recoveries, even if that must not serve. */
    OptionalLong generationOf(ShardId shard);

    /** Returns this node's replica of a Raft or Paxos shard, unless the cluster's facts rule it out. */
    Optional<ShardView> replica(ShardId shard);

    /** Returns all that {@link #replica} would return. */
    List<ShardView> replicas();

    /** Returns the last generation of a shard that is known to be removed, or 0. */
    long removedUpTo(ShardId shard);
}
