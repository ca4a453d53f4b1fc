package io.quorate.statemachine.shard.transport;

import io.quorate.topology.PeerId;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.log.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A protocol's transport whose calls are periodic and may be repeated, so that they can use the {@link ControlStreams}. */
public record PolledTransport(String protocol, PeerTransport transport, ControlStreams streams)
        implements PeerTransport {

    @Override
    public void serve(Receiver receiver) {
        transport.serve(receiver);
        streams.serve(protocol, receiver::answer);
    }

    @Override
    public boolean send(String address, Bytes message) {
        return transport.send(address, message);
    }

    @Override
    public CompletableFuture<Bytes> call(String address, Bytes request, Duration timeout) {
        return streams.call(address, protocol, request, timeout, left -> transport.call(address, request, left));
    }

    @Override
    public String addressOf(PeerId peer, String recorded) {
        return transport.addressOf(peer, recorded);
    }
}
