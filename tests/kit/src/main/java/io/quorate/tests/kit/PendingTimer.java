package io.quorate.tests.kit;

import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Bytes;

/**
 * A timer that has neither fired nor been cancelled.
 *
 * @param dueMillis in cluster time
 * @param routingKey decides which half of a split fires it; the id, unless the application gave another key
 */
@Stable
public record PendingTimer(Bytes id, long dueMillis, Bytes command, Bytes routingKey) {
    @Override
    public String toString() {
        return "timer " + GuardedApplication.describe(id) + " at " + dueMillis + " with command "
                + GuardedApplication.describe(command)
                + (routingKey.equals(id) ? "" : " for key " + GuardedApplication.describe(routingKey));
    }
}
