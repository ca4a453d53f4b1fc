package io.quorate.failover.detector;

import io.quorate.topology.api.Stable;
import java.util.Objects;

/**
 * A state with its reason.
 *
 * @param reason the cause in words for an operator; empty if it is healthy
 * @param sinceMillis when the state began, on the clock of {@link HealthReport#nowMillis}
 */
@Stable
public record Assessment(Health state, HealthCause cause, String reason, long sinceMillis) {
    public Assessment {
        Objects.requireNonNull(state, "state");
        Objects.requireNonNull(cause, "cause");
        Objects.requireNonNull(reason, "reason");
    }
}
