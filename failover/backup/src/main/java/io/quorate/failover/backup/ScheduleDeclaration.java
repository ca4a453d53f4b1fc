package io.quorate.failover.backup;

import java.util.Comparator;
import java.util.Optional;

/**
 * What the operator has last said about the schedule. Each node and each backup keep a copy, which outlives the metadata.
 *
 * @param millis when it was said; each declaration of a cluster has a higher value than the one before
 * @param wanted empty after the schedule was removed
 * @param lapsed the schedule of another cluster whose shards this one has taken over since; release 0.5 drops it
 */
public record ScheduleDeclaration(
        long millis, Optional<ScheduleOps.Wanted> wanted, Optional<ScheduleOps.Wanted> lapsed) {
    /** A copy that has passed through release 0.5 gives way to one that still has the lapse. */
    static final Comparator<ScheduleDeclaration> ORDER = Comparator.comparingLong(ScheduleDeclaration::millis)
            .thenComparing(declaration -> declaration.lapsed().isPresent());

    public ScheduleDeclaration(long millis, Optional<ScheduleOps.Wanted> wanted) {
        this(millis, wanted, Optional.empty());
    }
}
