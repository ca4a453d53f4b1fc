package io.quorate.statemachine.shard.transport;

import java.time.Duration;

/**
 * The transport's bounds. Timeouts count checks, not time, so that a pause of this process does not look like the silence of a peer.
 *
 * @param check the time between two checks of the connections
 * @param stallChecks after so many checks without an acknowledgement, a connection is replaced
 * @param idleChecks after so many checks without use, a connection is closed
 * @param queuedBytes a stream takes no further message while so many bytes wait
 */
record TransportLimits(Duration check, int stallChecks, int idleChecks, int queuedBytes) {
    /** A peer whose host still accepts connections may be silent for this many times {@link #stallChecks}. */
    static final int SLOW_PEER_FACTOR = 10;

    static final TransportLimits DEFAULT = new TransportLimits(Duration.ofMillis(250), 12, 240, 32 << 20);
}
