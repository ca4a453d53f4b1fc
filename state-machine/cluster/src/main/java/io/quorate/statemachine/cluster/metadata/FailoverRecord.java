package io.quorate.statemachine.cluster.metadata;

import io.quorate.topology.NodeId;
import io.quorate.wal.stripe.chunk.ChunkUse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/** The part of the failover module's document that the placement of replicas depends on. */
public final class FailoverRecord {
    public static final String KEY = "failover/state";
    public static final String POLICY = "policy";
    public static final String SPARES = "spares";
    public static final String MAINTENANCE = "maintenance";

    private FailoverRecord() {}

    /** Returns the nodes that a stored policy has in maintenance. */
    public static Set<NodeId> inMaintenance(JsonNode policy) {
        Set<NodeId> nodes = new TreeSet<>();
        policy.path(MAINTENANCE).forEach(name -> nodes.add(new NodeId(name.asString(""))));
        return nodes;
    }

    /** Returns the nodes for a new shard: without drained nodes, nodes in maintenance and spares, as far as enough others remain. */
    public static Set<NodeId> placeable(MetadataShard metadata, Map<NodeId, NodeRecord> nodes, int replicas) {
        JsonNode policy = metadata.get(KEY).orElseGet(DescriptorJson::object).path(POLICY);
        Set<NodeId> left = new TreeSet<>(nodes.keySet());
        for (NodeId node : List.copyOf(left)) {
            if (left.size() > replicas && nodes.get(node).chunks() == ChunkUse.NONE) {
                left.remove(node);
            }
        }
        for (String reserved : List.of(MAINTENANCE, SPARES)) {
            for (JsonNode name : policy.path(reserved)) {
                if (left.size() > replicas) {
                    left.remove(new NodeId(name.asString("")));
                }
            }
        }
        return left;
    }
}
