package io.quorate.failover.backup;

import java.util.Optional;

/**
 * What the operator has last said about the schedule. Each node and each backup keep a copy, which outlives the metadata. API: internal.
 *
 * @param millis when it was said; each declaration of a cluster has a higher value than the one before
 * @param wanted empty after the schedule was removed
 */
public record ScheduleDeclaration(long millis, Optional<ScheduleOps.Wanted> wanted) {}
