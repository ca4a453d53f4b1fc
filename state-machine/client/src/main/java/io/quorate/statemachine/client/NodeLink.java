package io.quorate.statemachine.client;

import io.quorate.statemachine.client.wire.ClientRequest;
import io.quorate.statemachine.client.wire.ServerResponse;
import java.util.List;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** Carries a client's requests to one node, and the answers back. The client calls it from one thread at a time. */
public interface NodeLink {
    /** Hears of a link's events, on any thread. */
    interface Listener {
        /** The link can take requests again. */
        void ready();

        /** @param answers is called once, like the methods of the link, and in the order of these events */
        void answered(Supplier<List<ServerResponse>> answers);

        void closed(Status status);
    }

    void start(Listener listener);

    boolean isReady();

    /** The link keeps the list. */
    void send(List<ClientRequest> requests);

    /** Announces that no request follows. The link closes once all are answered. */
    void finish();

    /** Closes the link at once. The node goes on with the requests that it has, and drops their answers. */
    void close(String cause);
}
