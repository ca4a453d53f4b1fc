package io.quorate.statemachine.client;

import java.util.List;
import java.util.concurrent.Executor;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;

/** Lets a node carry the calls of its own client. */
@FunctionalInterface
public interface CallRouting {

    /**
     * Returns the interceptors of a new connection. No socket is opened unless they pass a call on.
     *
     * @param loop the client's thread, on which a call's listener must be called
     */
    List<ClientInterceptor> interceptors(String address, Executor loop);

    /** Makes a client whose calls are routed in this way. */
    static QuorateClient client(ClientConfig config, CallRouting routing) {
        return QuorateClient.routed(config, routing);
    }
}
