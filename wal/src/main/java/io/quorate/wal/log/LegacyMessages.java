package io.quorate.wal.log;

import io.quorate.wal.log.ReplicaProblem.Kind;

/**
 * Classifies the messages of releases up to 0.3, which sent and stored them without a kind. It is only for values that lack one. Nodes
 * and commands of those releases recognize the same phrases, so a reworded message keeps its phrase while they are supported.
 */
public final class LegacyMessages {
    private LegacyMessages() {}

    /** Classifies a replica's problem. */
    public static Kind kindOf(String problem) {
        if (problem.startsWith("warning: ")) {
            return problem.contains("the replicas' states differ")
                            || problem.contains("its log has forked from that of ")
                    ? Kind.DISPUTED
                    : Kind.WARNING;
        }
        if (problem.startsWith("the checkpoint transfer to ")) {
            return Kind.WARNING;
        }
        if (problem.startsWith("the disk of ") && problem.contains(" less than the reserve of ")) {
            return Kind.DISK_FULL;
        }
        if (problem.contains("it differs from the other replicas: ")) {
            return Kind.DIVERGED;
        }
        return problem.contains(" is closed on this node: ") ? Kind.CLOSED : Kind.FAILED;
    }

    /** Returns whether the reason of a replacement says that a rebalance has begun it. */
    public static boolean isRebalance(String reason) {
        return reason.startsWith("a rebalance");
    }

    /** Returns whether the reason of a replacement says that an operator has asked for the rebalance. */
    public static boolean isRequestedRebalance(String reason) {
        return reason.startsWith("a rebalance was requested");
    }
}
