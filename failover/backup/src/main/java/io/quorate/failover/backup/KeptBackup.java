package io.quorate.failover.backup;

import io.quorate.topology.ShardId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A scheduled backup, as the metadata leader last saw it.
 *
 * @param lastCopyOf as in {@link BackupCondition}
 */
public record KeptBackup(
        int number,
        Instant started,
        long bytes,
        boolean complete,
        Optional<Instant> verified,
        Optional<String> damage,
        boolean inUse,
        List<ShardId> lastCopyOf) {
    /** Bounds an answer of the leader, and the series of its metrics. */
    private static final int MAX_SHOWN = 100;

    /** Returns all backups if they fit. Otherwise it returns the newest, then those that are damaged or a last copy, and then the oldest. */
    static List<KeptBackup> of(List<BackupCondition> all) {
        List<KeptBackup> shown = new ArrayList<>();
        for (int i = all.size() - 1; i >= 0 && shown.size() < MAX_SHOWN; i--) {
            BackupCondition found = all.get(i);
            BackupInfo backup = found.backup();
            if (shown.size() < MAX_SHOWN / 2
                    || i < MAX_SHOWN - shown.size()
                    || found.damage().isPresent()
                    || !found.lastCopyOf().isEmpty()) {
                shown.add(
                        0,
                        new KeptBackup(
                                backup.number(),
                                backup.started(),
                                backup.sizeBytes(),
                                backup.isComplete(),
                                found.verified(),
                                found.damage(),
                                found.inUse(),
                                found.lastCopyOf()));
            }
        }
        return shown;
    }
}
