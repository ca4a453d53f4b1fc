package io.quorate.statemachine.app;

import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;

/** What Quorate offers to an apply function besides the entry. It is valid only during the call. */
@Stable
public interface ApplyContext {
    /** Returns the version of the apply function that the log agreed on for this entry, as {@link StateTransaction#applyVersion} does. */
    int applyVersion();

    /**
     * Returns the revision of the entry that is being applied. Give clients this number as a version, and not the LSN: the two are equal
     * until the shard is restored, recovered or promoted, but only LSNs are used again after that. Revisions rise, and stay below 2^53.
     */
    default long revisionOf(LogEntry entry) {
        return entry.lsn().value();
    }

    /** Returns a number that changes where a split, a promotion, a restore or a recovery continues the log. */
    @Internal
    default long timelineOf(LogEntry entry) {
        return 0;
    }

    /**
     * Returns the wall-clock time of the entry that is being applied, in milliseconds since 1970: what its leader's clock showed, to
     * within 50 ms. It is equal on all replicas, standbys and restores. It never goes back, so it stands still while the clock is
     * set to an earlier time. It includes outages and jumps of clocks, so use {@link LogEntry#timestampMillis} for leases and timers.
     *
     * <p>It needs {@link Application#usesWallClock} and feature level 10. Without them, it advances only as cluster time does.
     */
    default long wallClockMillis(LogEntry entry) {
        return entry.timestampMillis();
    }

    /**
     * Returns whether a key, as clients give it to the route, belongs to this shard at the entry that is being applied. The answer follows
     * from the log, so it is equal on all replicas. A shard owns every key until it is split, trimmed, or claims those of its route.
     */
    default boolean owns(Bytes routingKey) {
        return true;
    }

    /** Returns the feature level of the log at this entry. A library inside apply functions changes its own rules by it. */
    default int featureLevel() {
        return 1;
    }

    /** Returns the shard's timers. */
    default Timers timers() {
        return UnavailableTimers.INSTANCE;
    }

    /**
     * Reports a bug that the application has caught, and answers with a refusal. The node logs it, and counts it in the metric {@code
     * quorate_handler_failures_total}. It changes no state.
     */
    default void reportFailure(RuntimeException failure) {}

    /**
     * Says that a refusal of this entry has a cause that will pass. From feature level 12, the command's idempotency key then stays unused, so
     * that a repeat is applied, and does not get this refusal again. It has no effect if the entry is accepted.
     */
    default void forgetKeyIfRefused() {}
}
