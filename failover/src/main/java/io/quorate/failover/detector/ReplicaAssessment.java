package io.quorate.failover.detector;

import io.quorate.topology.Peer;
import io.quorate.topology.api.Stable;

/**
 * One member of a shard. Its state is never better than that of its node.
 *
 * @param lagEntries committed consensus entries that it has not applied, as it last reported; rounded down to a power of two, and 0 below 64
 * @param receivesCheckpoint whether a checkpoint is on its way to it
 */
@Stable
public record ReplicaAssessment(Peer member, Assessment health, long lagEntries, boolean receivesCheckpoint) {}
