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
    }

    /**
     * Delivers the entries after a checkpoint of this replica, committed or not, until no survivor can continue the log.
     *
     * @param index the checkpoint's index; -1 if there is none
     */
    void merge(long epoch, long index, List<SurvivingLog> others, Entries into) throws IOException;
}
