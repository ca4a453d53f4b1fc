package io.quorate.statemachine.client.net.silence;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a connection is replaced after a call on it has timed out. An overloaded node would otherwise get a new handshake for
 * each late answer, and finish none of them. Pure, and thread-safe.
 */
final class RenewalRule {
    private static final long FIRST_HANDSHAKE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long LONGEST_HANDSHAKE_NANOS = TimeUnit.SECONDS.toNanos(8);

    /** An established connection has its own {@link SilenceWatch}, so this only bounds what that misses. */
    private static final long ESTABLISHED_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** How far the present connection has come. */
    enum Stage {
        /** The host does not accept connections, or none is being made. */
        UNCONNECTED,
        /** The host has accepted the connection, and the node has not answered on it yet. */
        HANDSHAKE,
        ESTABLISHED
    }

    private OptionalLong renewedNanos = OptionalLong.empty();
    private long handshakeNanos = FIRST_HANDSHAKE_NANOS;

    /** Returns whether to replace the connection now, which then counts as done. */
    synchronized boolean renews(Stage stage, long nowNanos) {
        long keptNanos = switch (stage) {
            case UNCONNECTED -> 0;
            case HANDSHAKE -> handshakeNanos;
            case ESTABLISHED -> ESTABLISHED_NANOS;
        };
        if (renewedNanos.isPresent() && nowNanos - renewedNanos.getAsLong() < keptNanos) {
            return false;
        }
        handshakeNanos = stage == Stage.HANDSHAKE
                ? Math.min(LONGEST_HANDSHAKE_NANOS, 2 * handshakeNanos)
                : FIRST_HANDSHAKE_NANOS;
        renewedNanos = OptionalLong.of(nowNanos);
        return true;
    }
}
