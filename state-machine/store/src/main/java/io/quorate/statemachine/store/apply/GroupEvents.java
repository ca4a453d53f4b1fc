package io.quorate.statemachine.store.apply;

import io.quorate.statemachine.store.batch.PendingBatch;
import io.quorate.wal.log.AppendOutcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The shard's side of what happens in its group. Called on the engine's threads; must not block. */
public interface GroupEvents {
    /** A batch that was submitted here is committed, applied and readable. */
    void committed(PendingBatch batch, List<AppendOutcome> outcomes, long term, long index);

    /** A batch was applied and is in the store, whoever submitted it. */
    default void applied(long nanos) {}

    /** The state has reached a cluster time, by a batch or by opening a checkpoint. The store may not have that batch yet. */
    default void reached(long index, long clusterTimeMillis) {}

    /** This replica leads and has applied what earlier leaders committed. */
    void leaderReady();

    /** This replica does not lead (any more). */
    void leaderLost();

    /** This replica applies or logs nothing any more: it must not lead. */
    void parked();

    /** This replica was parked and applies again: it may lead. */
    void healed();

    /** As {@link io.quorate.wal.engine.GroupListener#pauseProposals}; the default is for a replica that takes no appends itself. */
    default CompletableFuture<Void> pauseProposals() {
        return CompletableFuture.completedFuture(null);
    }

    /** Ends {@link #pauseProposals}. */
    default void resumeProposals() {}
}
