package io.quorate.wal.engine;

import io.quorate.topology.PeerId;
import io.quorate.wal.log.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Carries an engine's messages to the same engine on other nodes of the cluster, over the node's port and TLS. Thread-safe; never blocks. */
public interface PeerTransport {
    /** Receives messages on the transport's threads, and must not block. */
    interface Receiver {
        /** Takes a message that was {@linkplain #send sent}. An exception closes the sender's stream. */
        void receive(Bytes message);

        /** Answers a {@linkplain #call call}. */
        CompletableFuture<Bytes> answer(Bytes request);

        /** The stream to an address broke, so messages may have been lost. Often the other process has ended. */
        default void disconnected(String address) {}
    }

    /** Returns where a peer is now. An engine asks before each use of a recorded address, and drops messages for other peers. */
    default String addressOf(PeerId peer, String recorded) {
        return recorded;
    }

    /** Sets the receiver. Messages that arrive earlier are dropped. */
    void serve(Receiver receiver);

    /**
     * Sends a message on the stream to a node. Messages on one stream arrive in order, and a broken stream loses its last ones.
     *
     * @return false if the message was dropped because the node is unreachable or too many bytes wait for it
     */
    boolean send(String address, Bytes message);

    /** Sends a request that does not wait in line with the stream, for bulk data. Fails if no answer arrives in time. */
    CompletableFuture<Bytes> call(String address, Bytes request, Duration timeout);
}
