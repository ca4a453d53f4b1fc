package io.quorate.statemachine.raft.scan;

import io.quorate.statemachine.store.identity.Rebuilding;
import io.quorate.wal.log.CorruptFormatException;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The files of a group are damaged in a way that no crash of a healthy disk explains, or that cannot be told from it; nothing was
 * changed. This peer must not run from them: it may have forgotten entries that it acknowledged.
 */
public final class RaftLogDamagedException extends IOException {
    private static final long serialVersionUID = 1L;

    private final transient Path groupDirectory;
    private final transient Damage damage;

    public RaftLogDamagedException(Path groupDirectory, Damage damage) {
        super(
                "Raft log of " + groupDirectory + " is not opened. " + damage + ". " + Rebuilding.STEPS,
                // An intact entry may only be larger than the present settings allow.
                damage.kind() == DamageKind.UNREADABLE_ENTRY ? null : new CorruptFormatException(damage.toString()));
        this.groupDirectory = groupDirectory;
        this.damage = damage;
    }

    /** The directory that was scanned; null only in a copy that was serialized. */
    public Path groupDirectory() {
        return groupDirectory;
    }

    /** What was found; null only in a copy that was serialized. */
    public Damage damage() {
        return damage;
    }
}
