package io.quorate.statemachine.node.ops;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.protocol.AdminJson;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.topology.ClusterId;
import io.quorate.topology.PeerId;
import io.quorate.wal.membership.MembershipService;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** What a serving node offers to a {@link NodeModule}. What the module adds is withdrawn when it stops. Thread-safe. */
public interface ModuleContext {
    /** The parts of the node's configuration that modules need. */
    record Settings(Optional<TlsFiles> tls, Path dataDirectory, long diskReserveBytes) {}

    PeerId self();

    ClusterId cluster();

    /** Returns the {@code host:port} at which others reach the node. */
    String address();

    Settings settings();

    ShardHost shards();

    /** Returns the node's member of the membership protocol, once it runs one. */
    Optional<MembershipService> membership();

    /** Returns the metadata if this node leads its shard. */
    default Optional<MetadataShard> ledMetadata() {
        return shards().find(MetadataShard.ID)
                .filter(shard -> shard.status().leads())
                .map(MetadataShard::new);
    }

    /** @throws AdminException {@code NOT_LEADER}, upon which callers look for the leader, unless this node leads the metadata shard */
    default MetadataShard requireLedMetadata() {
        return ledMetadata()
                .orElseThrow(() -> new AdminException("NOT_LEADER", "this node does not lead the metadata shard"));
    }

    /**
     * Serves an admin operation that changes nothing. The handler may block, and refuses with an {@link AdminException}. Calls that name
     * another cluster do not reach it, nor do those of callers below the role operator.
     *
     * @throws IllegalStateException if the node serves an operation of this name
     */
    void serveRead(String operation, UnaryOperator<JsonNode> handler);

    /** As {@link #serveRead}, but the role reader is enough. */
    void serveToReaders(String operation, UnaryOperator<JsonNode> handler);

    /** As {@link #serveRead}, but each call is written to the audit log. */
    void serveChange(String operation, UnaryOperator<JsonNode> handler);

    /** Serves a declared operation. */
    default <Q, R> void serve(AdminOperation<Q, R> operation, Function<Q, R> handler) {
        UnaryOperator<JsonNode> bound =
                json -> AdminJson.write(handler.apply(AdminJson.read(json, operation.request())));
        if (operation.audited()) {
            serveChange(operation.name(), bound);
        } else if (operation.role() == AccessRole.READER) {
            serveToReaders(operation.name(), bound);
        } else {
            serveRead(operation.name(), bound);
        }
    }

    /** Adds the health monitor's view to the node's status. */
    void addToStatus(Supplier<NodeStatus.Monitor> view);
}
