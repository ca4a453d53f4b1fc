package io.quorate.statemachine.client;

import java.util.List;
import java.util.Optional;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;

/** Lets a node carry the calls of its own client. */
@FunctionalInterface
public interface CallRouting {
    /** Returns a new link within this process, or empty if the address is reached over the network. */
    Optional<NodeLink> localLink(String address);

    /** Returns the interceptors of each connection over the network. */
    default List<ClientInterceptor> interceptors() {
        return List.of();
    }

    /** Makes a client whose calls are routed in this way. */
    static QuorateClient client(ClientConfig config, CallRouting routing) {
        return QuorateClient.routed(config, routing);
    }
}
