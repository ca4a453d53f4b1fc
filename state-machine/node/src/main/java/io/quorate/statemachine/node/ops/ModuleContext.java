package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.client.CallRouting;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.Credential;
import io.quorate.statemachine.cluster.rpc.AdminConnector;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.NodeUsage;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.node.lineage.LineageKeeper;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.topology.ClusterId;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.membership.MembershipService;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** What a serving node offers to a {@link NodeModule}. What the module adds is withdrawn when it stops. Thread-safe. */
public interface ModuleContext {
    /** The parts of the node's configuration that modules need. */
    record Settings(Optional<TlsFiles> tls, Path dataDirectory, long diskReserveBytes, StateStoreFactory stores) {}

    PeerId self();

    ClusterId cluster();

    /** Returns the {@code host:port} at which others reach the node. */
    String address();

    Settings settings();

    ShardHost shards();

    /** Returns the source of the module's threads. It stops right after {@link NodeModule#stop}, and the node awaits them when it closes. */
    ThreadOwner threads();

    /** Returns the source of admin clients. {@code NodeModules.admin} builds a {@code ClusterAdmin} on it. */
    AdminConnector connector();

    /** Returns the routing with which a client reaches this node without a socket. The client has the role node there. */
    CallRouting clientRouting();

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
                .orElseThrow(
                        () -> new AdminException(AdminError.NOT_LEADER, "this node does not lead the metadata shard"));
    }

    /**
     * Serves an admin operation as it is declared. The handler may block, and refuses with an {@link AdminException}. Calls that name
     * another cluster do not reach it, nor do those of callers below its role.
     *
     * @throws IllegalStateException if the node serves an operation of this name
     */
    <Q, R> void serve(AdminOperation<Q, R> operation, Function<Q, R> handler);

    /** As {@link #serve}, for a handler that needs to know its caller. */
    <Q, R> void serveWithCaller(AdminOperation<Q, R> operation, BiFunction<Q, Credential, R> handler);

    /** Lets the node's other modules use an object, by its type. */
    <T> void offer(Class<T> type, T value);

    /** Returns what a running module of this node offers. */
    <T> Optional<T> offered(Class<T> type);

    /** Adds the health monitor's view to the node's status. */
    void addToStatus(Supplier<NodeStatus.Monitor> view);

    /** Adds the node's version and load to its brief status. */
    void addUsageToStatus(Supplier<NodeUsage> usage);

    /** Returns the node's lineage, while it keeps one. */
    Optional<LineageKeeper> lineage();

    /** Returns what takes the possible losses that a module causes. */
    LossRecorder losses();

    /** Adds findings to the node's status. The source is asked for every full status, so it must be quick. */
    void addFindingsToStatus(Supplier<List<ClusterFinding>> source);
}
