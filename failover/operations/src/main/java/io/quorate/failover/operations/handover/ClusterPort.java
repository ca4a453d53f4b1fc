package io.quorate.failover.operations.handover;

import io.quorate.failover.procedure.calls.ArbiterCalls;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.HandOverPlan;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.NodeSpaces;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.ops.ProtectionLapses.EndedArchive;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardId;
import io.quorate.wal.ship.Numbering;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * All that a split or a switchover knows of one cluster and does to it. A call is retried while its failure may pass, so a change may
 * arrive twice, and one that fails with an {@code AdminException} may still take effect.
 */
interface ClusterPort {
    /** Calls a shard's leader. It tries at least once, and retries for the given time. */
    <Q, R> R call(ShardId shard, AdminOperation<Q, R> operation, Q request, Duration timeout);

    /** Returns the usual limit of a call or a wait. */
    Duration timeout();

    /** Returns how long a wait may still last after it has seen progress; zero if progress does not extend it. */
    Duration timeoutAfterProgress();

    List<ShardRecord> shards();

    /** Returns the status of a shard's leader, or of any replica of a gossip shard. */
    ReplicaStatus leader(ShardId shard);

    /** Returns the replicas of all nodes that answer. */
    List<ReplicaStatus> replicas();

    NodeSpaces spaces();

    TrimSupport trimSupport(ShardId shard);

    /** Refuses a place that the shard's voters cannot use, and returns warnings. */
    List<String> checkArchive(ShardId shard, String place);

    Optional<ArbiterCalls.Protection> arbiter(ShardId shard);

    /** Returns once the shard has a leader. */
    void create(ShardOps.Create shard);

    void addPeer(ShardId shard, Peer peer);

    /** Returns the problems that the new arbiter still has. */
    List<String> setArbiter(ShardId shard, HandOverPlan.Arbiter settings);

    /** Leaves a shard in a later timeline alone, so a late call cannot take the new primary's arbiter away. */
    void removeArbiter(ShardId shard, int untilTimeline);

    void note(EndedArchive note);

    UUID newId();

    /** Returns the stamp for a promotion that has lost entries. */
    Numbering.Stamp stampAfterLoss();
}
