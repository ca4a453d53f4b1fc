package io.quorate.failover.detector;

import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Stable;
import java.util.Optional;

/**
 * A node or replica has changed its state. A replica that only follows its node's state causes no event.
 *
 * @param shard the replica's shard; empty if the event is about the node
 */
@Stable
public record HealthEvent(PeerId peer, Optional<ShardId> shard, Health before, Assessment now) {}
