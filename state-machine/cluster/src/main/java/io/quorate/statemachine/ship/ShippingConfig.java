package io.quorate.statemachine.ship;

import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.archive.DirectoryArchiveStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * How a node deals with what is outside of its cluster.
 *
 * @param http how standbys are reached over HTTP; empty if they are not
 * @param archives opens the archive at a place
 * @param promoteAfter standbys that this node leads take the place of their primary once that was silent for so long; empty if only an operator
 *     promotes them
 */
public record ShippingConfig(
        Optional<HttpShipping> http, Function<String, ArchiveStore> archives, Optional<Duration> promoteAfter) {
    /** No standbys over HTTP, archives in directories only, as they are, and nobody is promoted by itself. */
    public static final ShippingConfig NONE =
            new ShippingConfig(Optional.empty(), place -> new DirectoryArchiveStore(Path.of(place)), Optional.empty());

    public ShippingConfig {
        Objects.requireNonNull(http, "http");
        Objects.requireNonNull(archives, "archives");
        if (promoteAfter.filter(after -> after.toMillis() < 1).isPresent()) {
            throw new IllegalArgumentException("promoteAfter of " + promoteAfter.get());
        }
    }
}
