package io.quorate.statemachine.node.stripe;

import io.quorate.wal.stripe.chunk.ChunkUse;
import java.util.Objects;

/**
 * A node that may hold chunks.
 *
 * @param address {@code host:port} at which it serves clients
 * @param zone as in {@link io.quorate.wal.stripe.chunk.ChunkNodes#zone}
 * @param use which chunks it is given
 */
public record ChunkHost(String address, String zone, ChunkUse use) {
    public ChunkHost {
        Objects.requireNonNull(address, "address");
        Objects.requireNonNull(zone, "zone");
        Objects.requireNonNull(use, "use");
    }
}
