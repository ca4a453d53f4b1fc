package io.quorate.statemachine.client;

import io.quorate.topology.api.Stable;

/** What happens to a request when the client has as many outstanding as it may. */
@Stable
public enum BackPressure {
    /** The caller waits for room, until its deadline. */
    BLOCK,
    /** The request is rejected as {@link io.quorate.wal.log.RejectReason#QUEUE_FULL}. */
    REJECT
}
