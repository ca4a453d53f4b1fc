package io.quorate.statemachine.cluster.ship;

import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * What sending over HTTP takes.
 *
 * @param seal with the key that both sides have
 * @param tls for targets that begin with {@code https:}; empty without TLS
 */
public record HttpShipping(ShipSeal seal, Optional<SSLContext> tls) {
    /** Where a node takes what is shipped. */
    public static final String PATH = "/api/v1/wal/apply";

    /** Form of requests and answers: {@link io.quorate.wal.ship.ShipRequest} and {@link io.quorate.wal.ship.ShipAnswer}. */
    public static final String BYTES = "application/octet-stream";

    public HttpShipping {
        Objects.requireNonNull(seal, "seal");
        Objects.requireNonNull(tls, "tls");
    }
}
