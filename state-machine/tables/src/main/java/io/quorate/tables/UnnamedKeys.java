package io.quorate.tables;

import io.quorate.tables.wire.RoutingKeys;
import io.quorate.wal.log.Bytes;
import java.util.Optional;
import java.util.function.Consumer;

/** Tells a test of the requests that use a routing key which they have not named. Thread-safe. */
final class UnnamedKeys {
    private final Schema schema;
    private volatile Optional<Consumer<String>> listener = Optional.empty();

    UnnamedKeys(Schema schema) {
        this.schema = schema;
    }

    void reportTo(Consumer<String> added) {
        listener = Optional.of(added);
    }

    KeyUse useBy(Handler<?, ?> handler, Bytes encoded, Request<?> request) {
        try {
            return listener.map(reports -> KeyUse.reporting(
                            handler.name(),
                            schema.rowKeys().routingKeys(RoutingKeys.ofRequest(encoded), request),
                            reports))
                    .orElse(KeyUse.IGNORED);
        } catch (RuntimeException unnamed) { // A node applies a command whose keys cannot be named, so a test must too.
            return KeyUse.IGNORED;
        }
    }
}
