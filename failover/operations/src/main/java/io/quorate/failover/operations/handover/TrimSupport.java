package io.quorate.failover.operations.handover;

import io.quorate.statemachine.cluster.protocol.HandOverOps;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Which members' builds of an application can trim. The apply version vouches for a member that does not answer; asking the others catches
 * a build that has added the hook without a new version.
 *
 * @param sinceVersion by member, the first apply version at which its build trims
 */
record TrimSupport(int applyVersion, Map<NodeId, Optional<Integer>> sinceVersion) {
    static TrimSupport survey(ClusterCalls calls, ReplicaStatus leader) {
        Map<NodeId, Optional<Integer>> answers = new LinkedHashMap<>();
        LogOps.Of shard = new LogOps.Of(leader.shard());
        for (Peer peer : leader.peers()) {
            try {
                if (peer.role().holdsData()) {
                    answers.put(
                            peer.id().node(),
                            calls.call(peer, HandOverOps.TRIMS, shard).sinceVersion());
                }
            } catch (AdminException down) {
                Attempts.rethrowIfDenied(down);
                if (peer.id().equals(leader.self())) {
                    throw down;
                }
            }
        }
        return new TrimSupport(
                leader.versions().map(versions -> versions.applyVersion()).orElse(1), answers);
    }

    /** Returns true if no member's build has the hook. */
    private boolean isAbsent() {
        return sinceVersion.values().stream().allMatch(Optional::isEmpty);
    }

    /** Returns why the shard cannot be trimmed now, and what to do. */
    Optional<String> objection() {
        if (isAbsent()) {
            return Optional.of("its application does not implement trimsSinceVersion and trim");
        }
        List<NodeId> lacking = sinceVersion.keySet().stream()
                .filter(node -> sinceVersion.get(node).isEmpty())
                .toList();
        if (!lacking.isEmpty()) {
            return Optional.of("the application's build on " + lacking + " has no trim; deploy the new build there");
        }
        return sinceVersion.values().stream()
                .flatMap(Optional::stream)
                .max(Integer::compare)
                .filter(needed -> needed > applyVersion)
                .map(needed -> "it is at apply version " + applyVersion + ", and its application trims from version "
                        + needed + "; run 'quorate shards upgrade'");
    }
}
