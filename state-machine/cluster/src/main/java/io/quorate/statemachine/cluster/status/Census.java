package io.quorate.statemachine.cluster.status;

import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.topology.ClusterId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The answers of all nodes that could be found, by the addresses at which they were asked.
 *
 * @param registered the metadata's nodes; empty if it cannot be read, like {@code shards}
 */
public record Census(
        Map<String, NodeStatus> answers,
        List<Silent> silent,
        Optional<List<NodeRecord>> registered,
        Optional<List<ShardRecord>> shards) {
    /** A node that gave no status. It may have {@code denied} the caller, belong to another {@code cluster}, have {@code timedOut}, or be {@code starting}. */
    public record Silent(
            String address,
            String error,
            @IfSet boolean denied,
            Optional<ClusterId> cluster,
            @IfSet boolean timedOut,
            @IfSet boolean starting) {}

    public List<NodeStatus> nodes() {
        return List.copyOf(new TreeMap<>(answers).values());
    }

    /** Returns each {@link NodeStatus} and {@link Silent}, in the order of their addresses. */
    public List<Record> all() {
        Map<String, Record> all = new TreeMap<>(answers);
        silent.forEach(node -> all.put(node.address(), node));
        return List.copyOf(all.values());
    }

    /** Returns the replicas that were set aside, each once. */
    public List<SetAsideReplica> setAside() {
        Map<String, SetAsideReplica> byId = new TreeMap<>();
        nodes().forEach(node -> node.setAside().forEach(replica -> byId.put(replica.id(), replica)));
        return List.copyOf(byId.values());
    }
}
