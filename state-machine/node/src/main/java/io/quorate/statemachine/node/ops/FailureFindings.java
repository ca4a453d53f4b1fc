package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.access.StoredText;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.RecentFailures;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Ordering;
import io.quorate.wal.slot.Slots;
import java.util.ArrayList;
import java.util.List;

/** Turns the {@link RecentFailures} of a replica, and the limits that it has reached, into findings. */
final class FailureFindings {
    private FailureFindings() {}

    static List<ClusterFinding> of(NodeId node, ManagedShard replica, long nowNanos) {
        ShardId shard = replica.descriptor().shard();
        List<ClusterFinding> findings = new ArrayList<>(of(node, shard, replica.recentFailures(), nowNanos));
        if (replica.ordering() == Ordering.TOTAL) {
            replica.hostedApplication()
                    .failingRequests(nowNanos)
                    .forEach(problem -> findings.add(new ClusterFinding(
                            Code.HANDLER_FAILING,
                            node.value(),
                            shard.value(),
                            shard + " on " + node + ": " + problem)));
        }
        if (replica.ordering() == Ordering.TOTAL
                && replica.slots().size() >= Slots.MOST
                && replica.status().leads()) {
            findings.add(new ClusterFinding(
                    Code.SLOTS_FULL, "", shard.value(), shard + " has its limit of " + Slots.MOST + " slots"));
        }
        return findings;
    }

    static List<ClusterFinding> of(NodeId node, ShardId shard, RecentFailures failures, long nowNanos) {
        List<ClusterFinding> findings = new ArrayList<>();
        failures.checkpointProblem()
                .ifPresent(why -> findings.add(new ClusterFinding(
                        Code.CHECKPOINT_FAILING,
                        node.value(),
                        shard.value(),
                        shard + " on " + node + ": " + StoredText.of(shard, why))));
        failures.mergeProblem()
                .ifPresent(why -> findings.add(new ClusterFinding(
                        Code.MERGE_FAILING,
                        node.value(),
                        shard.value(),
                        shard + " on " + node + ": " + StoredText.of(shard, why))));
        if (failures.isStalled(nowNanos)) {
            findings.add(new ClusterFinding(
                    Code.STORE_STALLED,
                    node.value(),
                    shard.value(),
                    shard + " on " + node + ": writes wait most of the time for RocksDB's flushes and compactions"));
        }
        failures.sessionLimit(nowNanos)
                .ifPresent(limit ->
                        findings.add(new ClusterFinding(Code.SESSIONS_FULL, "", shard.value(), shard + " " + limit)));
        if (failures.rejectsKeys(nowNanos)) {
            findings.add(
                    new ClusterFinding(
                            Code.IDEMPOTENCY_KEYS_FULL,
                            "",
                            shard.value(),
                            shard
                                    + " has rejected writes within the last minute, because it has no room for their idempotency keys"));
        }
        return findings;
    }
}
