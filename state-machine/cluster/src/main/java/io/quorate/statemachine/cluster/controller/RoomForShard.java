package io.quorate.statemachine.cluster.controller;

import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.NodeSpaces;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.health.DiskSpace.Need;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Keeps a new shard off the nodes that have no room for it. Blocking; an instance serves one request. */
record RoomForShard(NodeSpaces spaces, ShardOps.Create request) {

    /**
     * Returns the members that a placement chooses when it passes over nodes without room, as far as enough others remain. Only chosen nodes are asked.
     *
     * @param placement chooses among the given nodes, as many as are wanted or all
     */
    List<NodeId> choose(List<Peer> nodes, Function<Set<NodeId>, List<NodeId>> placement) {
        Map<NodeId, Peer> left = new HashMap<>();
        nodes.forEach(node -> left.put(node.id().node(), node));
        while (true) {
            List<NodeId> chosen = placement.apply(left.keySet());
            Optional<NodeId> lacking = chosen.stream()
                    .filter(node -> objection(left.get(node)).isPresent())
                    .findFirst();
            if (lacking.isEmpty() || left.size() <= chosen.size()) {
                return chosen;
            }
            left.remove(lacking.get());
        }
    }

    /** @throws AdminException {@code DISK_FULL} if a member has no room */
    void require(List<Peer> members) {
        for (Peer member : members) {
            Optional<String> objection = objection(member);
            if (objection.isPresent()) {
                throw new AdminException(
                        AdminError.DISK_FULL, objection.get() + "; free some space, or use other nodes");
            }
        }
    }

    /** An empty shard needs a node that takes writes, and one that is loaded also the room for its state. */
    private Optional<String> objection(Peer member) {
        String purpose = "shard " + request.shard();
        return spaces.objection(member, Need.COPY, request.sizeBytes(), purpose)
                .or(() -> spaces.objection(member, Need.LOG, 0, purpose));
    }
}
