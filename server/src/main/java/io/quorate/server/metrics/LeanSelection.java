package io.quorate.server.metrics;

import java.util.List;
import java.util.Set;

/** Chooses the metrics of a replica's registry for {@link MetricsLevel#LEAN}. It goes by name, so the others are never read. Pure. */
final class LeanSelection {
    /** Beginnings of Dropwizard names. A semicolon ends a name or a label, and a dot selects a group of names. */
    private static final List<String> KEPT = List.of(
            "quorate.arbiter.",
            "quorate.archive.",
            "quorate.batch.answer;",
            "quorate.batcher.queued.records;",
            "quorate.checkpoint.age.seconds;",
            "quorate.gossip.",
            "quorate.rejects;reason=archive_behind;",
            "quorate.rejects;reason=deadline;",
            "quorate.rejects;reason=disk_full;",
            "quorate.rejects;reason=queue_full;",
            "quorate.rejects;reason=too_many_sessions;",
            "quorate.rejects;reason=unavailable;",
            "quorate.sessions;",
            "quorate.slot.held.bytes;",
            "quorate.slot.lag.entries;",
            "quorate.slots;",
            "quorate.slots.invalidated;",
            "quorate.standby.failures.total;",
            "quorate.standby.lag.",
            "quorate.standby.problems;",
            "quorate.standby.promotions;",
            "quorate.standby.sent.bytes.total;",
            "quorate.standby.staleness.seconds;",
            "quorate.stripe.");

    /** Buckets are cumulative, so any subset of them is a valid histogram. */
    private static final Set<Double> BOUNDS_SECONDS =
            Set.of(0.001, 0.0025, 0.005, 0.01, 0.025, 0.1, 0.25, 1.0, 10.0, Double.POSITIVE_INFINITY);

    private LeanSelection() {}

    static boolean keepsMetric(String dropwizardName) {
        for (String prefix : KEPT) {
            if (dropwizardName.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a metric is one of a request, which {@link RequestSums} adds up for the node. */
    static boolean isOfRequest(String dropwizardName) {
        return dropwizardName.startsWith("quorate.request.");
    }

    static boolean keepsBucket(double boundSeconds) {
        return BOUNDS_SECONDS.contains(boundSeconds);
    }
}
