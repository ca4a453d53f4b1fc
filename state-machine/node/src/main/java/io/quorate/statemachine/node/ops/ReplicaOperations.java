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
import io.quorate.wal.engine.ReplicaRoster;
import io.quorate.wal.log.MembershipException;
import io.quorate.wal.log.MembershipException.Fate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** A node's part in changing the replicas of a gossip shard. The lock keeps a replica from being added between a check and a deletion. */
final class ReplicaOperations {

    /** Shorter than the timeout of the call. */
    private static final Duration RETIRE_TIMEOUT = Duration.ofSeconds(3);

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

    /** Deletes a removed replica once a member has its writes. If that cannot be confirmed, the replica is set aside. */
    synchronized JsonNode drop(JsonNode arguments) {
        Optional<MultiMasterGroup> group = find(arguments);
        if (group.filter(open ->
                        open.joinedVersion() >= arguments.path("joinedBefore").asLong())
                .isPresent()) {
            throw new AdminException(AdminProtocol.MEMBERS_CHANGED, "the node has been added to the shard again");
        }
        Optional<String> unconfirmed = group.isPresent()
                ? retire(group.get(), arguments)
                : Optional.of("the replica was closed when it was removed");
        if (unconfirmed.isPresent()) {
            try {
                host.apply(arguments).setAside(DescriptorJson.readDescriptor(arguments), unconfirmed.get());
            } catch (IOException e) {
                throw new UncheckedIOException("the removed replica cannot be set aside: " + e.getMessage(), e);
            }
        }
        return close.apply(arguments);
    }

    /** Returns why the replica may still have the only copy of a write. The command of release 0.2 sends no roster. */
    private static Optional<String> retire(MultiMasterGroup group, JsonNode arguments) {
        Optional<ReplicaRoster> current = Optional.ofNullable(arguments.get("roster"))
                .map(RosterJson::read)
                .or(group::roster);
        try {
            current.ifPresent(roster -> group.retire(roster, RETIRE_TIMEOUT).join());
            return Optional.empty();
        } catch (CompletionException e) {
            String why = e.getCause().getMessage();
            Fate fate = e.getCause() instanceof MembershipException failure ? failure.fate() : Fate.PASSING;
            return switch (fate) {
                case MEMBERS_CHANGED -> throw new AdminException(AdminProtocol.MEMBERS_CHANGED, why);
                case BUSY, PASSING -> throw new AdminException("BEHIND", why);
                case REFUSED, INDETERMINATE -> Optional.of(why);
            };
        }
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
