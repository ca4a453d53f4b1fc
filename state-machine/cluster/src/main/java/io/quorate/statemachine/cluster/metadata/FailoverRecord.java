package io.quorate.statemachine.cluster.metadata;

import io.quorate.topology.NodeId;
import io.quorate.wal.stripe.chunk.ChunkUse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/** The part of the failover module's document that the placement of replicas depends on. */
public final class FailoverRecord {
    public static final String KEY = "failover/state";
    public static final String POLICY = "policy";

    private record Reserved(List<NodeId> maintenance, List<NodeId> spares) {}

    private record State(Optional<Reserved> policy) {}

    private FailoverRecord() {}

    /** Returns the nodes that a stored policy has in maintenance. */
    public static Set<NodeId> inMaintenance(JsonNode policy) {
        return new TreeSet<>(AdminJson.read(policy, Reserved.class).maintenance());
    }

    /** Returns the nodes for a new shard: without drained nodes, nodes in maintenance and spares, as far as enough others remain. */
    public static Set<NodeId> placeable(MetadataShard metadata, Map<NodeId, NodeRecord> nodes, int replicas) {
        Reserved policy =
                metadata.get(KEY, State.class).flatMap(State::policy).orElse(new Reserved(List.of(), List.of()));
        Set<NodeId> left = new TreeSet<>(nodes.keySet());
        for (NodeId node : List.copyOf(left)) {
            if (left.size() > replicas && nodes.get(node).chunks() == ChunkUse.NONE) {
                left.remove(node);
            }
        }
        for (List<NodeId> reserved : List.of(policy.maintenance(), policy.spares())) {
            for (NodeId node : reserved) {
                if (left.size() > replicas) {
                    left.remove(node);
                }
            }
        }
        return left;
    }
}
