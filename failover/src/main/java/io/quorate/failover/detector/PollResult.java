package io.quorate.failover.detector;

import io.quorate.topology.PeerId;
import java.util.List;
import java.util.Optional;

/** How a poll ended. */
public sealed interface PollResult {
    /**
     * A monitor answered.
     *
     * @param version identifies the node's list of replicas; never 0
     * @param replicas empty if the caller has this version already
     */
    record Answered(PeerId peer, Vitals vitals, long version, Optional<List<ReplicaVitals>> replicas)
            implements PollResult {}

    /** The node is there, but runs no monitor that this one understands. */
    record Unmonitored() implements PollResult {}

    /**
     * The node did not answer.
     *
     * @param cause {@code SILENT}, {@code REFUSED} or {@code NOT_SERVING}
     */
    record Missed(HealthCause cause, String reason) implements PollResult {
        /** The poll timed out. */
        public static final Missed SILENCE = new Missed(HealthCause.SILENT, "it does not answer");
    }
}
