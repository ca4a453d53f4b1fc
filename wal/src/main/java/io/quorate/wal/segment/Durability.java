package io.quorate.wal.segment;

import io.quorate.topology.api.Stable;

/** What an append waits for. Whatever it is, entries become durable in their order: the loss of one is the loss of all behind it. */
@Stable
public enum Durability {
    /** Nothing: the entry is in this process' memory. Lost when the process dies. */
    NONE,
    /** The operating system has it, and a sync follows within {@link LogLimits#syncWithin}. Lost when the machine dies before. */
    ASYNC,
    /** It is on the disk, by an fsync that all writers of that moment share. */
    GROUP_COMMIT,
    /** It is on the disk, by an fsync that was made for this append. */
    SYNC
}
