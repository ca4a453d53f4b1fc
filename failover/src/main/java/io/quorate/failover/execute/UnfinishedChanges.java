package io.quorate.failover.execute;

import io.quorate.failover.detector.Health;
import io.quorate.failover.detector.HealthCause;
import io.quorate.failover.detector.HealthReport;
import io.quorate.failover.detector.ReplicaAssessment;
import io.quorate.failover.operations.repair.ClusterRepair;
import io.quorate.failover.plan.ClusterInventory;
import io.quorate.failover.plan.FailoverPolicy;
import io.quorate.failover.plan.PlannerInput;
import io.quorate.statemachine.cluster.metadata.DeclaredVoters;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardId;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the shards that an interrupted change may have left short of a member, or with a gossip replica that takes no writes, from what the planner knows anyway. Pure. */
final class UnfinishedChanges {
    private UnfinishedChanges() {}

    /**
     * Leaves out the shards whose replacements the planner has begun, because it finishes those itself.
     *
     * @param declaredVoters for the shards that declare more voters than they had at their last record
     */
    static Set<ShardId> in(PlannerInput input, Map<ShardId, Integer> declaredVoters) {
        Set<ShardId> found = new HashSet<>();
        for (ClusterInventory.ActiveShard shard : input.cluster().shards()) {
            if (input.ledger().open().containsKey(shard.id())
                    || !shard.multiMaster() && !declaredVoters.containsKey(shard.id())) {
                continue;
            }
            List<Peer> reported = input.health().shard(shard.id()).stream()
                    .flatMap(seen -> seen.replicas().stream())
                    .map(ReplicaAssessment::member)
                    .toList();
            boolean lacksMember = shard.multiMaster()
                    ? !reported.stream()
                            .map(Peer::id)
                            .toList()
                            .containsAll(shard.recorded().stream().map(Peer::id).toList())
                    : DeclaredVoters.among(reported) < declaredVoters.get(shard.id());
            if (lacksMember || shard.multiMaster() && mayBeLeaving(input.health(), shard.id())) {
                found.add(shard.id());
            }
        }
        return found;
    }

    private static boolean mayBeLeaving(HealthReport health, ShardId shard) {
        return health.shard(shard).stream()
                .flatMap(seen -> seen.replicas().stream())
                .anyMatch(replica -> replica.health().cause() == HealthCause.PROBLEM);
    }

    /** Returns the nodes that may fill a vacancy. A node is given up after the same time as any failed voter. */
    static ClusterRepair.Targets targets(PlannerInput input) {
        FailoverPolicy policy = input.policy();
        HealthReport health = input.health();
        Set<NodeId> failed = health.nodes().stream()
                .filter(node -> node.health().state() == Health.FAILED)
                .map(node -> node.peer().node())
                .collect(Collectors.toSet());
        Set<NodeId> lost = health.nodes().stream()
                .filter(node -> health.trustsTimers() && health.reachesMajority() && !node.answers())
                .filter(node -> health.timeIn(node.health()).compareTo(policy.replaceAfter()) >= 0)
                .map(node -> node.peer().node())
                .filter(node -> failed.contains(node) && !policy.maintenance().contains(node))
                .collect(Collectors.toSet());
        return new ClusterRepair.Targets(lost, policy.spares(), policy.maintenance());
    }
}
