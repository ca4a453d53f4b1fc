package io.quorate.wal.log;

import io.quorate.topology.api.Stable;

/**
 * What a record asks for. Only {@link #USER} reaches the user's apply function. Every kind takes an LSN, but {@link #SHIPPED} and {@link
 * #STATE}, which carry what has its LSN already, {@link #DEMOTE}, {@link #GUARD} and {@link #OUTCOME}.
 */
@Stable
public enum EntryKind {
    /** A command for the application. */
    USER(0),
    /** Opens a writer session; its LSN becomes the writer's id. Payload: u64 time to live in milliseconds. */
    SESSION_OPEN(1),
    /** Ends a writer session. */
    SESSION_CLOSE(2),
    /** Keeps a writer session alive. */
    SESSION_TOUCH(3),
    /** Raises the versions by which the entries behind it are applied. Payload: {@link LogVersions}. Outside of any session. */
    VERSIONS(4),
    /** Changes a replication slot, from feature level 2 on. Payload: {@code SlotCommand}. Outside of any session. */
    SLOT(5),
    /** Entries of a primary, to its standby. Payload: {@code ShippedEntries}. Outside of any session. */
    SHIPPED(6),
    /** A part of a primary's state, to its standby. Payload: {@code ShippedState}. Outside of any session. */
    STATE(7),
    /** Ends that a log follows another one. Payload: 16 bytes id of the group that goes on, 1 if it took nobody's place. Outside of any session. */
    PROMOTE(8),
    /**
     * From it on the log follows another one. Payload: {@code LogHistory} of that one, which must go on where this one was followed; or
     * nothing at an operator's word. From feature level 10 it may also be a {@code DemotionTicket.Command}.
     */
    DEMOTE(9),
    /** Changes a striped object, from feature level 3 on. Payload: {@code StripeCommand}. Outside of any session. */
    STRIPE(10),
    /** Changes the shard's guard, from feature level 8 on. Payload: {@code ShardGuard.Swap}. Outside of any session. */
    GUARD(11),
    /**
     * Changes which keys the shard keeps, from feature level 10 on. Payload: {@code KeysCommand}. From level 11 it may also be a step of a
     * migration, and from level 14 an erasure of results or a lifetime of idempotency keys. Outside of any session.
     */
    KEYS(12),
    /** Does nothing, from feature level 12 on. It lets an idle leader log a batch, whose header has the latest outcomes. Outside of any session. */
    OUTCOME(13);

    private static final EntryKind[] BY_CODE = values();

    private final int code;

    EntryKind(int code) {
        this.code = code;
    }

    /** Code on disk and on the wire, 0 to 255; never changes. */
    public int code() {
        return code;
    }

    /** Whether an entry of its kind has a place in the log of its own. */
    public boolean takesLsn() {
        return this != SHIPPED && this != STATE && this != DEMOTE && this != GUARD && this != OUTCOME;
    }

    /** True for what only a replica may submit, after checks of its own: refused from clients. */
    public boolean isInternal() {
        return code >= VERSIONS.code;
    }

    static EntryKind ofCode(int code) {
        if (code >= BY_CODE.length) {
            throw new CorruptFormatException("record of unknown kind " + code + "; written by a newer version?");
        }
        return BY_CODE[code];
    }
}
