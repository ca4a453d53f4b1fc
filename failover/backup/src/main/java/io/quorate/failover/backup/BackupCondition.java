package io.quorate.failover.backup;

import io.quorate.topology.ShardId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What its place says of a finished backup now.
 *
 * @param verified when the schedule or {@link Backups#verify} last found it intact; empty if neither has, or if it is damaged
 * @param damage why it cannot be restored as a whole; its other shards may still be intact
 * @param inUse whether a restore or a check is reading it, so that it does not expire
 * @param lastCopyOf the shards of which it may hold writes that no later backup has. Such a backup stays until it is deleted
 */
public record BackupCondition(
        BackupInfo backup,
        Optional<Instant> verified,
        Optional<String> damage,
        boolean inUse,
        List<ShardId> lastCopyOf) {
    public BackupCondition {
        lastCopyOf = List.copyOf(lastCopyOf);
    }
}
