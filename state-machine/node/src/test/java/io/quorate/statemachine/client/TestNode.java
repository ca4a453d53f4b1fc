package io.quorate.statemachine.client;

import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.service.AdminHandler;
import io.quorate.statemachine.service.ChunkService;
import io.quorate.statemachine.service.ClientService;
import io.quorate.statemachine.service.QuorateServices;
import io.quorate.statemachine.service.ServedNode;
import io.quorate.statemachine.service.ShardLocator;
import io.quorate.statemachine.service.ShipService;
import io.quorate.statemachine.service.StreamLimits;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.ShardDirectory;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.resource.HeapShares;
import io.quorate.wal.stripe.chunk.NodeChunks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;

/** A gRPC server on a loopback port with the real services over shards of the test. */
final class TestNode implements ShardDirectory, AutoCloseable {
    private final Peer peer;
    private final Map<ShardId, ManagedShard> shards = new ConcurrentHashMap<>();
    private final StreamLimits limits;
    private final AdminHandler admin = (operation, json, principal) -> operation.equals("echo")
            ? CompletableFuture.completedFuture(json)
            : CompletableFuture.failedFuture(new AdminException("UNKNOWN_OPERATION", operation + " is not known"));
    private static final NodeChunks NO_CHUNKS = new NodeChunks(Path.of("no", "chunks"), Long.MAX_VALUE);
    private Optional<Server> server = Optional.empty();

    TestNode(String name, int port, StreamLimits limits) {
        this.peer = new Peer(new PeerId(new NodeId(name), new Incarnation(port)), "127.0.0.1:" + port, Role.VOTER);
        this.limits = limits;
    }

    Peer peer() {
        return peer;
    }

    String address() {
        return peer.address();
    }

    TestNode serve(ShardId id, ManagedShard shard) {
        shards.put(id, shard);
        return this;
    }

    TestNode start() {
        int port = Integer.parseInt(peer.address().substring(peer.address().indexOf(':') + 1));
        ServedNode self = new ServedNode(SharedLog.CLUSTER, peer.id());
        ClientService clients = new ClientService(self, this, ShardLocator.neighbours(this), limits);
        NettyServerBuilder builder = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", port))
                .maxInboundMessageSize(limits.maxMessageBytes());
        new QuorateServices(
                        clients,
                        new ShipService(
                                this,
                                StreamLimits.DEFAULT,
                                request -> Optional.empty(),
                                shard -> List.of(),
                                Optional.empty(),
                                (standby, record) -> Optional.empty()),
                        new ChunkService(self, NO_CHUNKS),
                        admin,
                        HeapShares.ofJvm())
                .customize(builder, EnumSet.allOf(GrpcServices.Type.class));
        try {
            server = Optional.of(builder.build().start());
        } catch (IOException e) {
            throw new UncheckedIOException("test node cannot listen at " + peer.address(), e);
        }
        return this;
    }

    /** Breaks all connections and stops listening; what shards work on goes on. */
    void kill() {
        server.ifPresent(running -> {
            running.shutdownNow();
            boolean interrupted = false;
            try {
                running.awaitTermination();
            } catch (InterruptedException e) {
                interrupted = true;
            }
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        });
        server = Optional.empty();
    }

    @Override
    public Optional<ManagedShard> find(ShardId shard) {
        return Optional.ofNullable(shards.get(shard));
    }

    @Override
    public Collection<ManagedShard> all() {
        return List.copyOf(shards.values());
    }

    @Override
    public void close() {
        kill();
        shards.values().forEach(ManagedShard::close);
    }
}
