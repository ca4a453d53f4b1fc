package io.quorate.statemachine.cluster.verdict;

import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.ReplicaProblem;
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
        if (lacksOnlySpace(shard)) {
            return actionsOnFullDisk(shard).orElseThrow();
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

    /** Returns the steps for metadata that cannot be read, if full disks explain that. */
    Optional<List<NextAction>> actionsWithoutMetadata(Optional<ShardCondition> metadata) {
        return metadata.filter(this::lacksOnlySpace).flatMap(this::actionsOnFullDisk);
    }

    /** Returns true if the shard would have enough voters once its full disks have room, so that no node needs to be declared lost. */
    private boolean lacksOnlySpace(ShardCondition shard) {
        return actionsOnFullDisk(shard).isPresent()
                && shard.hasEnoughVoters(
                        member -> member.works() || actionsOnFullDisk(member).isPresent());
    }

    private Optional<List<NextAction>> actionsOnFullDisk(ShardCondition shard) {
        return shard.members().stream()
                .filter(member -> !member.works())
                .flatMap(member -> actionsOnFullDisk(member).stream())
                .findFirst();
    }

    /** Returns the steps that free a member's disk, if that is full. A node of release 0.9 says so only in its replica's problem. */
    Optional<List<NextAction>> actionsOnFullDisk(ShardCondition.Member member) {
        return findingOn(member.node(), "", Code.DISK_FULL)
                .map(ClusterFinding::actions)
                .or(() -> member.replica()
                        .flatMap(ReplicaStatus::classifiedProblem)
                        .filter(problem -> problem.kind() == ReplicaProblem.Kind.DISK_FULL)
                        .map(_ -> DefaultActions.of(Code.DISK_FULL, member.node(), "")));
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
