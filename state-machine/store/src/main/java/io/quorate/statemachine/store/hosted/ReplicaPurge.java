package io.quorate.statemachine.store.hosted;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The steps that remove deleted rows from a replica's files, in their order. Each may be repeated. Thread-safe. */
public interface ReplicaPurge {
    /**
     * Deletes the copies of rows that Quorate keeps in the replicated state. Only the leader takes this step. It blocks.
     *
     * @param discardJournals whether to delete the journals of messages, too
     * @return a sentence for each copy that stays, with the step that removes it
     */
    List<String> eraseCopiesInState(boolean discardJournals, Duration timeout);

    /** Rewrites the store, and releases the log up to here. Two checkpoints at later entries then delete the earlier files. */
    CompletableFuture<Void> begin();

    /** Returns the slots that have yet to confirm a command from before {@link #begin}. It blocks. */
    List<String> lateSlots();

    /** Deletes what those checkpoints have released. It returns a sentence for each copy that stays, with the step that removes it. */
    CompletableFuture<List<String>> finish();
}
