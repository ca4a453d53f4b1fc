package io.quorate.failover.monitor;

import io.quorate.failover.detector.Health;
import io.quorate.failover.detector.HealthCause;
import io.quorate.topology.NodeId;
import java.util.HashSet;
import java.util.Set;

/** Reduces the health events of a node's outage to one log line when it goes, and one when it returns. Not thread-safe. */
final class OutageLines {
    private static final Set<HealthCause> GOING =
            Set.of(HealthCause.REFUSED, HealthCause.SILENT, HealthCause.NO_MONITOR);
    private static final Set<HealthCause> PASSING =
            Set.of(HealthCause.RECOVERING, HealthCause.SUSPECTED, HealthCause.NOT_OBSERVED);

    /** How an event is logged. */
    enum Line {
        DOWN,
        UP,
        ORDINARY,
        DETAIL
    }

    private final Set<NodeId> away = new HashSet<>();
    private final Set<NodeId> reported = new HashSet<>();

    /** @param pinged whether the node's own pings report this outage */
    Line of(NodeId node, Health state, HealthCause cause, boolean pinged) {
        if (GOING.contains(cause)) {
            away.add(node);
            return state == Health.FAILED && !pinged && reported.add(node) ? Line.DOWN : Line.DETAIL;
        }
        if (!away.contains(node)) {
            return Line.ORDINARY;
        }
        if (PASSING.contains(cause)) {
            return Line.DETAIL;
        }
        if (state != Health.HEALTHY) {
            return Line.ORDINARY;
        }
        away.remove(node);
        return reported.remove(node) ? Line.UP : Line.DETAIL;
    }
}
