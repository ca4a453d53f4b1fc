package io.quorate.wal.archive;

import java.util.Optional;

/**
 * What an {@link ArchiveAudit} has found.
 *
 * @param lostEntries those at which a restore can no longer stop, as in "entries 7 to 19"; empty if other pieces cover the damage
 * @param needsState whether the archive's end is among them
 */
public record ArchiveDamage(String cause, Optional<String> lostEntries, boolean needsState) {}
