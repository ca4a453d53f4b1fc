package io.quorate.statemachine.store.apply;

import io.quorate.statemachine.store.replica.EntryJournal;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.SlotNeed;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** An {@link EntryJournal} that follows a replica's restarts and checkpoints. */
public interface SlotJournal extends EntryJournal {
    /** For replicas whose log has no slots. */
    SlotJournal NONE = new SlotJournal() {
        @Override
        public void committed(List<LogEntry> entries, Lsn applied, Optional<SlotNeed> need) {
            // nobody needs them
        }
    };

    /** Who applies must not be held up any more once this is true; before the first call of {@link #opened}. */
    default void letGoWhen(BooleanSupplier closing) {}

    /** The replica begins, or begins again, at a checkpoint: entries behind it come again. */
    default void opened(Lsn checkpoint, Optional<SlotNeed> need) {}

    /**
     * To be called before a checkpoint is published: behind it the Raft log may go, and a restart begins there.
     *
     * @throws IOException if what slots need up to an entry is not durable here; the checkpoint must not be published then
     */
    default void makeDurable(Lsn upTo) throws IOException {}

    /** A checkpoint is published, and slots needed no more than this when it was made, or before. */
    default void published(Optional<SlotNeed> need) throws IOException {}

    /** The replica ends. */
    default void close() {}
}
