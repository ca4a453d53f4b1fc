package io.quorate.statemachine.client.core;

import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.EntryKind;

/**
 * What an ordered writer remembers so that the log only ever holds a prefix of its appends.
 *
 * <p>A leader that refuses an append of a message refuses the rest of that message too, with one exception: it skips an append
 * that is too large or whose fence fails. So the writer has one message outstanding, ends it at an append that may be skipped, and
 * sends nothing after an append that has failed. For a writer that is not ordered, no rule applies.
 */
final class WriteOrder {
    /** Every leader takes records of this size, header included. */
    private static final int LEAST_RECORD_LIMIT = 1024;

    private final boolean strict;
    /** The largest record that the current leader is known to take. */
    private int acceptedBytes = LEAST_RECORD_LIMIT;
    /** {@link Append#order} of the first append that failed. */
    private long firstFailed = Long.MAX_VALUE;

    WriteOrder(boolean strict) {
        this.strict = strict;
    }

    boolean isStrict() {
        return strict;
    }

    /** Whether nothing may follow this append in its message. */
    boolean endsMessage(Append append) {
        return strict && (append.maxLength() > acceptedBytes || append.isConditional());
    }

    /** The current leader committed this append. */
    void accepted(Append append) {
        acceptedBytes = Math.max(acceptedBytes, append.maxLength());
    }

    /** Each node has a limit of its own. */
    void leaderChanged() {
        acceptedBytes = LEAST_RECORD_LIMIT;
    }

    void ended(Append append, AppendOutcome outcome) {
        if (strict && append.kind() == EntryKind.USER && !(outcome instanceof Committed)) {
            firstFailed = Math.min(firstFailed, append.order());
        }
    }

    boolean hasFailed() {
        return firstFailed != Long.MAX_VALUE;
    }

    /** Whether this append must not be sent any more. */
    boolean followsFailure(Append append) {
        return append.order() > firstFailed;
    }
}
