package io.quorate.statemachine.shard.lifecycle;

import io.quorate.topology.PeerId;

/**
 * A leader's position after it has committed a configuration without a peer. It replaces the promises which that peer has lost: every entry
 * that was committed with the peer's help is at or below the index, and no election in which it voted can still succeed in a later epoch.
 *
 * @param configuration as {@link io.quorate.wal.engine.ConsensusGroup#configurationNumber}
 */
public record VoteFloor(PeerId leader, long epoch, long index, long configuration) {}
