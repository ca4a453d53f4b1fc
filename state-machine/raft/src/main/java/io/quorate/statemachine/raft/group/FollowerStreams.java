package io.quorate.statemachine.raft.group;

import io.quorate.topology.PeerId;

/** A leader's streams of entries, as far as reads use them. Thread-safe. No method waits for a disk or for a follower. */
public interface FollowerStreams {
    /** Takes the replies to all requests on the streams, with or without entries. It is called without a lock, and must not block. */
    interface Listener {
        /** @param term the follower's term when it took the request */
        void replied(PeerId follower, long requestId, long term);
    }

    /** Returns an id that no request has yet. Every request with this id or a higher one is sent after this call. */
    long nextRequestId();

    /** Asks a follower for its term. Returns false if its stream is not open, or is congested. */
    boolean probe(PeerId follower);

    /** Opens the stream to a follower soon, unless it is open. */
    void open(PeerId follower);
}
