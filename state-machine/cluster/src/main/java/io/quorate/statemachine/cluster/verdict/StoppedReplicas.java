package io.quorate.statemachine.cluster.verdict;

import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Knows why replicas have stopped, and so what helps a shard that is down. Pure.
 *
 * @param serving the nodes that answer, by name
 */
record StoppedReplicas(Map<String, NodeStatus> serving) {
    List<NextAction> actionsWhileDown(ShardCondition shard) {
        if (shard.stoppedBy().equals(Optional.of(ShardCondition.FETCHING))) {
            return List.of(NextAction.WAIT.explained("Start the nodes that are down, or wait for the transfer."));
        }
        Optional<ClusterFinding> differing = shard.members().stream()
                .flatMap(member -> differenceOn(member.node(), shard.name()).stream())
                .findFirst();
        if (differing.isPresent()) {
            return differing.get().actions();
        }
        if (shard.haltedAt().isPresent() && !shard.name().equals(ShardId.METADATA.value())) {
            return DefaultActions.ofHaltedShard(shard, shard.haltedAt().get());
        }
        if (SlowNodes.followSilentLeader(shard)) {
            return DefaultActions.ofSilentLeader();
        }
        if (isOnlyBlocked(shard)) {
            return DefaultActions.ofBlockedShard();
        }
        return isOnlyDamaged(shard)
                ? DefaultActions.ofDamagedShard(shard.name())
                : DefaultActions.of(Code.SHARD_DOWN, "", shard.name());
    }

    /** A long entry stops all replicas at once, although no node is lost. */
    private boolean isOnlyBlocked(ShardCondition shard) {
        Predicate<ShardCondition.Member> blocked = member ->
                findingOn(member.node(), shard.name(), Code.THREAD_BLOCKED).isPresent();
        return shard.members().stream().anyMatch(blocked)
                && shard.members().stream().allMatch(blocked.or(ShardCondition.Member::works));
    }

    private boolean isOnlyDamaged(ShardCondition shard) {
        return !shard.name().equals(ShardId.METADATA.value())
                && shard.members().stream().allMatch(ShardCondition.Member::nodeAnswers)
                && shard.members().stream().anyMatch(member -> awaitsRepair(member.node(), shard.name()));
    }

    /** Neither a repair nor a recovery mends such a replica, so its node's own finding says what to do. */
    Optional<ClusterFinding> differenceOn(String node, String shard) {
        return findingOn(node, shard, Code.OUTCOME_DIFFERS);
    }

    private Optional<ClusterFinding> findingOn(String node, String shard, Code code) {
        return Stream.ofNullable(serving.get(node))
                .flatMap(status -> status.findings().stream())
                .filter(finding -> finding.code().equals(code.toString())
                        && finding.shard().equals(shard))
                .map(ClusterFinding::from)
                .findFirst();
    }

    boolean awaitsRepair(String node, String shard) {
        return serving.containsKey(node) && serving.get(node).damaged().containsKey(shard);
    }
}
