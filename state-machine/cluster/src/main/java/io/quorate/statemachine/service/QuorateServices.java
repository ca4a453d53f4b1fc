package io.quorate.statemachine.service;

import io.quorate.wal.resource.HeapShares;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Optional;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;

/**
 * All services of a node, to be mounted on the port on which Ratis serves: {@code
 * GrpcConfigKeys.Server.setServicesCustomizer(parameters, services)}. Where Ratis is given separate ports, clients are served on
 * its client port and administrative calls on its admin port.
 */
public final class QuorateServices implements GrpcServices.Customizer {
    private final ClientService clients;
    private final ShipService standbys;
    private final ChunkService chunks;
    private final AdminService admin;
    private final HeapShares heap;
    private volatile Optional<PortLimits> clientPort = Optional.empty();

    public QuorateServices(
            ClientService clients, ShipService standbys, ChunkService chunks, AdminHandler admin, HeapShares heap) {
        this.heap = heap;
        this.chunks = Objects.requireNonNull(chunks, "chunks");
        this.standbys = Objects.requireNonNull(standbys, "standbys");
        this.clients = Objects.requireNonNull(clients, "clients");
        this.admin = new AdminService(admin);
    }

    @Override
    public NettyServerBuilder customize(NettyServerBuilder builder, EnumSet<GrpcServices.Type> types) {
        if (types.contains(GrpcServices.Type.CLIENT)) {
            builder.addService(clients);
            builder.addService(standbys);
            builder.addService(chunks);
        }
        if (types.contains(GrpcServices.Type.ADMIN)) {
            builder.addService(admin);
        }
        builder.callExecutor(new EventLoopCalls());
        PortLimits port = PortLimits.of(clients.limits(), heap);
        if (types.contains(GrpcServices.Type.CLIENT)) {
            clientPort = Optional.of(port);
        }
        return port.install(builder);
    }

    /** Returns true while the port has as many clients as it takes. */
    public boolean refusesClients() {
        return clientPort.filter(PortLimits::refusesClients).isPresent();
    }
}
