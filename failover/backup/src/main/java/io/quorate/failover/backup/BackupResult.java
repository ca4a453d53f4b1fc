package io.quorate.failover.backup;

import io.quorate.topology.api.Stable;
import java.util.List;

/**
 * The outcome of creating, verifying or restoring a backup.
 *
 * @param backup after a restore, it lists only the chosen shards
 * @param partial whether this call left out data; the warnings say what
 */
@Stable
public record BackupResult(BackupInfo backup, List<String> warnings, boolean partial) {
    public BackupResult {
        warnings = List.copyOf(warnings);
    }
}
