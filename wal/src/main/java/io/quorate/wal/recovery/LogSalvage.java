package io.quorate.wal.recovery;

import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.util.List;

/** This node's log of a group, with its engine's rule for merging it with those of other survivors. */
public interface LogSalvage extends SurvivingLog {
    /** Receives consecutive entries. The payload is empty for an entry of the engine's own. */
    @FunctionalInterface
    interface Entries {
        void accept(long epoch, long index, Bytes payload);

        /** Hears of entries that a closed log cannot deliver. The reading continues after them unless this fails, as it does by default. */
        default void skipped(LogGap gap) throws IOException {
            throw new IOException(gap.describe());
        }

        /** Hears of an entry of which the replica holds only a coded share. By default, that is a gap. */
        default void share(long epoch, long index) throws IOException {
            skipped(LogGap.missing(index, index, "this replica has only a coded share"));
        }
    }

    /**
     * Delivers the entries after a checkpoint of this replica, committed or not, until no survivor can continue the log.
     *
     * @param index the checkpoint's index; -1 if there is none
     */
    void merge(long epoch, long index, List<SurvivingLog> others, Entries into) throws IOException;
}
