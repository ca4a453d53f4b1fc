package io.quorate.statemachine.cluster.status;

import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.topology.ShardId;
import java.util.Optional;

/**
 * Asks a node for its status.
 *
 * @param shard limits the reply to this shard and the metadata shard, and to the addresses of further nodes
 * @param brief asks for the form for callers that poll. It has no descriptors, but the leaders' slots, and the metadata if that is newer
 *     than this revision
 */
public record StatusRequest(Optional<ShardId> shard, Optional<MetadataCopy.Revision> brief) {
    public static final AdminOperation<StatusRequest, NodeStatus> STATUS =
            AdminOperation.read("status", StatusRequest.class, NodeStatus.class, AdminOperation.Access.STATUS);
    public static final StatusRequest ALL = new StatusRequest(Optional.empty(), Optional.empty());

    public static StatusRequest of(ShardId shard) {
        return new StatusRequest(Optional.of(shard), Optional.empty());
    }
}
