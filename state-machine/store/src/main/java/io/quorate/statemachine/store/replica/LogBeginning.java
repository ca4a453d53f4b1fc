package io.quorate.statemachine.store.replica;

import io.quorate.wal.log.LogVersions;
import io.quorate.wal.ship.FollowedLog;
import java.util.Objects;
import java.util.UUID;

/**
 * What a log begins with, before its first entry.
 *
 * @param versions by which its entries are applied until one of them raises these
 * @param group id of the consensus group that writes it
 * @param standby true if it follows the log of a primary
 */
public record LogBeginning(LogVersions versions, UUID group, boolean standby) {
    private static final UUID NO_GROUP = new UUID(0, 0);

    public LogBeginning {
        Objects.requireNonNull(versions, "versions");
        Objects.requireNonNull(group, "group");
    }

    /** Of a log that nobody follows and that follows none. */
    public static LogBeginning of(LogVersions versions) {
        return new LogBeginning(versions, NO_GROUP, false);
    }

    FollowedLog followed() {
        return standby ? FollowedLog.standby() : FollowedLog.primary(group);
    }
}
