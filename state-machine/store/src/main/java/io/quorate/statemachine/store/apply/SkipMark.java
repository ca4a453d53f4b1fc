package io.quorate.statemachine.store.apply;

import io.quorate.wal.log.Lsn;
import java.util.Objects;

/**
 * What a replica was told about one entry.
 *
 * @param lsn the entry
 * @param attempt number of the operator's question, from 1; a later one overrules an earlier one
 * @param state what to do
 * @param checksum of the entry, as {@link io.quorate.wal.log.LogEntry#checksum}; 0 unless skipped
 */
public record SkipMark(Lsn lsn, int attempt, State state, int checksum) {
    /** What to do with an entry. */
    public enum State {
        /** Neither apply nor skip it: all replicas are being asked. */
        HELD,
        /** The question was withdrawn: apply it. */
        RELEASED,
        /** Permanently skipped: the entry keeps its LSN and changes nothing. */
        SKIPPED
    }

    public SkipMark {
        Objects.requireNonNull(state, "state");
        if (lsn.value() < 1 || attempt < 1) {
            throw new IllegalArgumentException("mark on entry " + lsn + ", attempt " + attempt);
        }
    }
}
