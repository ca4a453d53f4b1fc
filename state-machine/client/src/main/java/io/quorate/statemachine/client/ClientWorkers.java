package io.quorate.statemachine.client;

import io.quorate.wal.engine.ThreadOwner;

/** Gives threads to what is built on a client. It is separate from {@link QuorateClient}, whose methods are stable. API: internal. */
public final class ClientWorkers {
    private ClientWorkers() {}

    /** Returns the owner that stops when the client is closed. */
    public static ThreadOwner of(QuorateClient client) {
        return client.workers();
    }
}
