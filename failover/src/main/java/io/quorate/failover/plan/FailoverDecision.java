package io.quorate.failover.plan;

import io.quorate.topology.NodeId;
import java.time.Instant;
import java.util.Optional;

/**
 * An action that was begun, and its result.
 *
 * @param id grows with each decision that the cluster records
 * @param planner the node that took the decision
 * @param began by that node's wall clock, on which no decision depends
 * @param detail why it failed or was withdrawn; otherwise empty
 */
public record FailoverDecision(
        long id,
        FailoverAction action,
        NodeId planner,
        Instant began,
        Optional<Instant> ended,
        Outcome outcome,
        String detail) {
    private static final int MAX_DETAIL = 1000;

    /** How far a decision has come. */
    public enum Outcome {
        RUNNING,
        DONE,
        FAILED,
        WITHDRAWN
    }

    public FailoverDecision {
        detail = detail.length() > MAX_DETAIL ? detail.substring(0, MAX_DETAIL) : detail;
    }

    /** Returns a running decision that has no id yet. */
    public static FailoverDecision begin(FailoverAction action, NodeId planner, Instant now) {
        return new FailoverDecision(0, action, planner, now, Optional.empty(), Outcome.RUNNING, "");
    }

    /** Returns the same decision with its result. */
    public FailoverDecision end(Outcome result, String why, Instant now) {
        return new FailoverDecision(id, action, planner, began, Optional.of(now), result, why);
    }

    FailoverDecision numbered(long number) {
        return new FailoverDecision(number, action, planner, began, ended, outcome, detail);
    }
}
