package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.client.concurrent.PeriodicWork;
import io.quorate.statemachine.shard.NodeExecutors;
import io.quorate.statemachine.shard.address.AddressBook;
import io.quorate.statemachine.shard.peer.GrpcPeerCalls;
import io.quorate.statemachine.shard.peer.PeerRecipientCheck;
import io.quorate.statemachine.shard.transport.ControlStreams;
import io.quorate.statemachine.shard.transport.EngineTransport;
import io.quorate.statemachine.shard.transport.PolledTransport;
import io.quorate.topology.ClusterId;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.engine.ThreadOwner.Stop;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;

/** A host's connections to other nodes, apart from those of Ratis. */
record HostConnections(GrpcPeerCalls peers, EngineTransport transport, ControlStreams control) {
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(2);

    static HostConnections of(
            ClusterId cluster,
            Function<String, ManagedChannel> connect,
            AddressBook addresses,
            NodeExecutors executors) {
        ControlStreams control = new ControlStreams(cluster, connect, executors.scheduler(), executors.workers());
        return new HostConnections(
                new GrpcPeerCalls(cluster, PEER_TIMEOUT, connect, addresses, Optional.of(control))
                        .allowFor(executors.threads().cpu()),
                new EngineTransport(cluster, connect, executors.threads()),
                control);
    }

    /** Begins to answer other nodes, and returns the services that the port must offer for that. */
    List<ServerServiceDefinition> serve(PeerService service) {
        String name = service.directory().self().node() + "-greeting";
        GrpcPeerCalls.serve(service, control, service.executors().threads().cachedPool(name, Stop.INTERRUPT));
        PeriodicWork.start(
                service.executors().scheduler(), "closing unused streams", control::closeUnused, 1, TimeUnit.MINUTES);
        return List.of(
                new PeerRecipientCheck(service.directory().self()).guard(GrpcPeerCalls.service(service)),
                transport.service(),
                control.service());
    }

    PeerTransport polling(String protocol, PeerTransport plain) {
        return new PolledTransport(protocol, plain, control);
    }

    /** Ends the streams, for which the port would wait when it closes. */
    void closeStreams() {
        control.close();
        transport.close();
    }
}
