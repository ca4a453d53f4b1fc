package io.quorate.statemachine.store.apply;

import io.quorate.statemachine.rocksdb.ManagedStore;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.slot.SlotNeed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Makes checkpoints of a replica, one at a time and while the state goes on, and knows how much was applied since. Thread-safe. */
final class CheckpointMaker {
    private final CheckpointStorage storage;
    private final SlotJournal journal;
    private final AtomicLong bytesSince = new AtomicLong();

    /** Runs between the writing of a checkpoint and its publication, which it prevents by throwing. */
    interface Approval {
        void approve(Position written) throws IOException;
    }

    CheckpointMaker(CheckpointStorage storage, SlotJournal journal) {
        this.storage = storage;
        this.journal = journal;
    }

    /** Bytes of entries applied since the last checkpoint. */
    long bytesSince() {
        return bytesSince.get();
    }

    /** @param bytes of entries that the store holds since the last call */
    void applied(long bytes) {
        bytesSince.addAndGet(bytes);
    }

    /**
     * Makes one.
     *
     * @param need of slots, before the call
     * @param index learns the position before Ratis may let the log before it go
     * @param allowed asked while none can be replaced; false refuses
     * @return what is durable afterwards; index -1 if nothing was applied yet
     */
    Position make(StateStore store, Optional<SlotNeed> need, LsnIndex index, BooleanSupplier allowed, Approval approval)
            throws IOException {
        Position position = publish(store, need, index, allowed, approval);
        if (store instanceof ManagedStore managed) {
            managed.saveHotKeys();
        }
        return position;
    }

    private Position publish(
            StateStore store, Optional<SlotNeed> need, LsnIndex index, BooleanSupplier allowed, Approval approval)
            throws IOException {
        journal.makeDurable(store.position().lsn()); // most of it while nothing waits for the storage
        synchronized (storage) {
            if (!allowed.getAsBoolean()) {
                throw new IOException("a snapshot takes the place of the checkpoints just now; try again");
            }
            long covered = bytesSince.get();
            long applied = store.position().index();
            if (applied < 0) {
                return store.position();
            }
            Path staging = storage.prepareStaging();
            Position position = store.checkpoint(staging);
            journal.makeDurable(position.lsn());
            approval.approve(position);
            index.note(position);
            if (position.index() >= 0) { // that of a witness stays behind its state
                storage.publish(staging, position);
            }
            long stillDue = position.index() < applied ? 1 : 0; // a witness tries again, also where nothing is written
            bytesSince.addAndGet(stillDue - covered);
            journal.published(need);
            return position;
        }
    }

    /** Runs something while none is made. */
    void between(Runnable action) {
        synchronized (storage) {
            action.run();
        }
    }
}
