package io.quorate.statemachine.client.trace;

import io.opentelemetry.api.OpenTelemetry;
import java.time.Duration;
import java.util.Optional;

/**
 * What a node reports about single calls, and where.
 *
 * @param slow a call that takes this long on the node is slow
 * @param telemetry empty for the global instance
 */
public record CallSettings(Duration slow, Optional<OpenTelemetry> telemetry) {
    public static final CallSettings DEFAULT = new CallSettings(Duration.ofMillis(500), Optional.empty());

    public CallSettings {
        if (slow.compareTo(Duration.ofMillis(1)) < 0 || slow.compareTo(Duration.ofHours(1)) > 0) {
            throw new IllegalArgumentException("the time of a slow call must be from 1 ms to 1 h, not " + slow);
        }
    }
}
