package io.quorate.statemachine.node.ops;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.RosterJson;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.shard.multimaster.MultiMasterReplica;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.MultiMasterGroup;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** A node's part in changing the replicas of a gossip shard. The lock keeps a replica from being added between a check and a deletion. */
final class ReplicaOperations {

    private final Function<JsonNode, ShardHost> host;
    private final UnaryOperator<JsonNode> close;

    /**
     * @param host checks that the arguments are meant for this node
     * @param close deletes the replica that the arguments describe
     */
    ReplicaOperations(Function<JsonNode, ShardHost> host, UnaryOperator<JsonNode> close) {
        this.host = host;
        this.close = close;
    }

    synchronized CompletableFuture<JsonNode> configure(JsonNode arguments) {
        return group(arguments)
                .configure(RosterJson.read(arguments.path("roster")))
                .thenApply(done -> DescriptorJson.object());
    }

    CompletableFuture<JsonNode> handOver(JsonNode arguments, Duration timeout) {
        return group(arguments)
                .handOver(RosterJson.read(arguments.path("roster")), timeout)
                .thenApply(done -> DescriptorJson.object());
    }

    synchronized JsonNode drop(JsonNode arguments) {
        if (find(arguments)
                .filter(group ->
                        group.joinedVersion() >= arguments.path("joinedBefore").asLong())
                .isPresent()) {
            throw new AdminException(AdminProtocol.MEMBERS_CHANGED, "the node has been added to the shard again");
        }
        return close.apply(arguments);
    }

    private MultiMasterGroup group(JsonNode arguments) {
        return find(arguments)
                .orElseThrow(() -> new AdminException(
                        "UNKNOWN_SHARD",
                        "no such gossip shard '" + DescriptorJson.text(arguments, "shard") + "' on this node"));
    }

    private Optional<MultiMasterGroup> find(JsonNode arguments) {
        return host.apply(arguments)
                .find(DescriptorJson.parse(() -> new ShardId(DescriptorJson.text(arguments, "shard"))))
                .filter(replica -> replica.descriptor().generation().value()
                        == arguments.path("generation").asLong())
                .filter(MultiMasterReplica.class::isInstance)
                .map(replica -> ((MultiMasterReplica) replica).group());
    }
}
