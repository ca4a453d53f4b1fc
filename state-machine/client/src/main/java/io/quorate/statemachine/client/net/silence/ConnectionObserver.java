package io.quorate.statemachine.client.net.silence;

/** Receives what a {@link SilenceWatch} learns about its connection, on the connection's event loop. */
@FunctionalInterface
public interface ConnectionObserver {
    /** Called after each check that found bytes moving, other than those of probes. */
    void progressed();

    /**
     * Tells whether the other host accepts connections at this port. Its kernel does so for a paused or overloaded process too. While that
     * holds, a new connection is no faster than this one, and the watch closes this one if it alone is dead.
     */
    default void hostAccepts(boolean accepts) {}
}
