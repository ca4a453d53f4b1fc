package io.quorate.statemachine.raft;

import io.quorate.statemachine.client.net.SenderHeader;
import io.quorate.statemachine.client.net.frames.FramePort;
import io.quorate.statemachine.raft.compat.RatisCompatibility;
import io.quorate.statemachine.shard.lifecycle.HostContext;
import io.quorate.statemachine.shard.lifecycle.PortEngine;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardDescriptor;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;

/**
 * The Raft engine. It is built in, because every node needs it; a jar that merges service files wrongly cannot lose it.
 *
 * @param services further services for the node's port, asked for once before the port opens
 */
record RatisProvider(NodeConfig config, Supplier<GrpcServices.Customizer> services, FramePort frames)
        implements PortEngine.Provider {
    @Override
    public String name() {
        return Consensus.RAFT.engine();
    }

    @Override
    public void check(ShardDescriptor shard) {
        if (!shard.consensus().options().isEmpty()) {
            throw new IllegalArgumentException("consensus raft takes no options, and shard " + shard.shard() + " has "
                    + shard.consensus().options().keySet());
        }
    }

    @Override
    public ManagedChannel connect(String address) {
        return GrpcWiring.connectToPeer(
                address, config.tls(), List.of(frames.dialer(), SenderHeader.of(config.node())));
    }

    @Override
    public PortEngine start(HostContext host) throws IOException {
        RatisCompatibility.checkForNode();
        return new RatisEngine(config, services, frames, host);
    }
}
