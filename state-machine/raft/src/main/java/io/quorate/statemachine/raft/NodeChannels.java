package io.quorate.statemachine.raft;

import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.client.net.TokenHeader;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;

/** Connections to nodes by address, each made when it is first needed. Thread-safe. */
public final class NodeChannels implements AutoCloseable {
    private final Optional<TlsFiles> tls;
    private final Optional<AccessToken> token;
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
    private volatile boolean closed;

    public NodeChannels(Optional<TlsFiles> tls, Optional<AccessToken> token) {
        TokenHeader.requireTls(token, tls.isPresent());
        this.token = token;
        this.tls = tls;
    }

    /** The one to an address; calls on it fail once this is closed. */
    public ManagedChannel to(String address) {
        ManagedChannel channel = channels.computeIfAbsent(address, target -> GrpcWiring.connect(target, tls, token));
        if (closed) { // by now: nobody else would end it
            channel.shutdownNow();
        } else if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            // The node may be back since the last attempt, and a call would fail without trying to connect.
            channel.enterIdle();
        }
        return channel;
    }

    /**
     * After a call to it failed. A node that was away for long is not to be away for longer: the next call goes over a new connection, and
     * waits neither for the transport's next attempt, up to two minutes, nor for what a cut has stalled. A node that is only slow keeps its
     * connection (see {@code PatientChannel}).
     */
    public void reconnect(String address) {
        to(address).enterIdle();
    }

    @Override
    public void close() {
        closed = true;
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
