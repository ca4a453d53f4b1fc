package io.quorate.statemachine.store.hosted;

import io.quorate.wal.log.Lsn;
import java.time.Duration;
import java.util.Optional;

/**
 * How a standby or an archive comes along, as its primary's leader sees it.
 *
 * @param applied last entry that the standby has on the disks of a majority; 0 before it answered
 * @param lagEntries applied by the primary and not there yet
 * @param lagBytes of those that are kept for slots, roughly
 * @param lag at most this long ago the standby had all that there was; empty if it never did while this leader led
 * @param sentBytes since this leader began to send
 * @param failures attempts that ended in an error, since this leader began to send
 * @param problem why nothing is sent now; empty if it is
 * @param replaysAfter the earliest entry after which the receiver may replay the log: a standby's last one, or an archive's oldest state
 */
public record ShipProgress(
        Lsn applied,
        long lagEntries,
        long lagBytes,
        Optional<Duration> lag,
        long sentBytes,
        long failures,
        Optional<String> problem,
        Lsn replaysAfter) {
    /** Creates the progress of a receiver that continues after its last entry. */
    public ShipProgress(
            Lsn applied,
            long lagEntries,
            long lagBytes,
            Optional<Duration> lag,
            long sentBytes,
            long failures,
            Optional<String> problem) {
        this(applied, lagEntries, lagBytes, lag, sentBytes, failures, problem, applied);
    }

    /** Returns a copy for a receiver that may replay from an earlier entry. */
    public ShipProgress replayingAfter(Lsn base) {
        return new ShipProgress(applied, lagEntries, lagBytes, lag, sentBytes, failures, problem, base);
    }
}
