package io.quorate.statemachine.cluster.metadata;

import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ReplicaRoster;
import java.util.HashMap;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The JSON form of a gossip shard's replicas: {@code {version, peers: [{id, address, role, joined}]}}. */
public final class RosterJson {
    /** An optional field: the node whose place the replica that this version added is taking. */
    public static final String REPLACES = "replaces";

    public static final String PREFIX = "roster/";

    private RosterJson() {}

    /** Returns the key of a shard's roster in the metadata. It is absent until the first change. */
    public static String key(ShardDescriptor shard) {
        return PREFIX + shard.groupId();
    }

    public static ObjectNode write(ReplicaRoster roster) {
        ObjectNode node = DescriptorJson.object().put("version", roster.version());
        for (Peer peer : roster.peers()) {
            node.withArray("/peers")
                    .add(DescriptorJson.write(peer)
                            .put("joined", roster.joined().get(peer)));
        }
        return node;
    }

    public static ReplicaRoster read(JsonNode node) {
        Map<Peer, Long> joined = new HashMap<>();
        node.path("peers")
                .forEach(peer -> joined.put(
                        DescriptorJson.readPeer(peer), peer.path("joined").asLong(0)));
        return new ReplicaRoster(node.path("version").asLong(0), joined);
    }
}
