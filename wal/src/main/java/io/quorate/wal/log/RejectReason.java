package io.quorate.wal.log;

import io.quorate.topology.api.Stable;

/** Why an append or read was refused before it could have any effect. */
@Stable
public enum RejectReason {
    /** This replica does not lead; the message names the leader where known. Try there. */
    NOT_LEADER(1, true),
    /** The leader's queue is full: slow down and try again. */
    QUEUE_FULL(2, true),
    /** Larger than the shard's limit. */
    TOO_LARGE(3, false),
    /** The deadline passed before it was logged. */
    DEADLINE(4, false),
    /** The disk is (nearly) full: reads go on, appends are refused until there is room. */
    DISK_FULL(5, true),
    /** The writer session is unknown or expired. */
    SESSION_EXPIRED(6, false),
    /** The writer has more unanswered or unacknowledged results than a session may hold. */
    SESSION_FULL(7, true),
    /** The shard holds as many sessions as it may. */
    TOO_MANY_SESSIONS(8, true),
    /** No such shard on this node. */
    UNKNOWN_SHARD(9, true),
    /** The request is for another cluster, or another life of the shard. */
    WRONG_IDENTITY(10, false),
    /** Malformed request. */
    INVALID(11, false),
    /** The replica is closing, or stopped at an entry that it cannot apply. */
    UNAVAILABLE(12, true),
    /** The sequence was answered before and forgotten at the writer's own word. */
    ALREADY_ACKNOWLEDGED(13, false),
    /** The shard is a standby: it takes the entries of its primary only, until it is promoted. */
    STANDBY(14, false),
    /** What was shipped does not follow what the standby has: it has to be sent from there on. */
    GAP(15, true),
    /** What was shipped is of a log that went another way than the standby's, or the shard's history lacks a read's revision. */
    OTHER_HISTORY(16, false),
    /** More of the shard's log waits for its archive than that allows: appends are refused until it has caught up. */
    ARCHIVE_BEHIND(17, true),
    /** The leadership of a fenced append has ended, or what was shipped is of an earlier epoch than one that the standby knows of. */
    STALE_EPOCH(18, false),
    /** The caller lacks the role that the request needs. */
    PERMISSION_DENIED(19, false),
    /** The shard knows the append's idempotency key from another command. */
    IDEMPOTENCY_KEY_REUSED(20, false),
    /** The shard has no room for a new idempotency key until earlier ones are old enough to be dropped. */
    TOO_MANY_IDEMPOTENCY_KEYS(21, true),
    /** A key of the request belongs to another shard, which the refusal names as its {@code owner}. */
    WRONG_SHARD(22, false);

    private final int code;
    private final boolean retryable;

    RejectReason(int code, boolean retryable) {
        this.code = code;
        this.retryable = retryable;
    }

    /** Code on the wire; never changes. */
    public int code() {
        return code;
    }

    /** True if the same request may succeed later or elsewhere. */
    public boolean retryable() {
        return retryable;
    }

    /**
     * The reason of a code on the wire.
     *
     * @throws CorruptFormatException if there is none of it in this build
     */
    public static RejectReason ofCode(int code) {
        for (RejectReason reason : values()) {
            if (reason.code == code) {
                return reason;
            }
        }
        throw new CorruptFormatException("unknown reject reason " + code);
    }
}
