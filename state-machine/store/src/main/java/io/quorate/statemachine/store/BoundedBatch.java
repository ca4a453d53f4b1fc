package io.quorate.statemachine.store;

import io.quorate.wal.log.Bytes;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;

/**
 * One batch on its way to a store, in bounded heap. When its transactions have gathered too much, that goes to the store's {@link Staging}
 * as a part, and they read it from there. Where the parts end depends on the heap, so nothing that a transaction returns may depend on it.
 *
 * <p>For the same reason, a failure is final: an application may catch the exception, and what it then writes must not be stored. The
 * thread that writes owns an instance, and ends it with {@link #commit} or {@link #discard}.
 */
public final class BoundedBatch {
    /** Each keyspace may take this much heap without asking the store. It is also the least that is asked for. */
    private static final long FREE_BYTES = 128 << 10;

    private final StateStore store;
    private final StateBatch batch = new StateBatch(Optional.of(this));
    private final long[] allowedBytes = new long[Keyspace.values().length];
    private Optional<ChangeObserver> observer = Optional.empty();
    private boolean asked;
    private Optional<Staging> staging = Optional.empty();
    private boolean hasParts;
    private boolean discarded;
    private Optional<Throwable> failure = Optional.empty();

    public BoundedBatch(StateStore store) {
        this.store = store;
        Arrays.fill(allowedBytes, FREE_BYTES);
    }

    /** Returns the changes that are in the heap. Only a {@link BatchTransaction} over them sees the rest too. */
    public StateBatch changes() {
        return batch;
    }

    /** Sets who hears of the changes that later transactions make to the application's keys. It is not told of a rollback. */
    public void reportChangesTo(ChangeObserver listener) {
        observer = Optional.of(listener);
    }

    Optional<ChangeObserver> observer() {
        return observer;
    }

    /** Returns true if the store holds parts. Its checkpoints then wait for the commit. */
    public boolean hasParts() {
        return hasParts;
    }

    /** Returns the application's keys that it changes, or empty if parts or ranges hide some. */
    public Optional<Set<Bytes>> changedKeys() {
        return hasParts || !batch.pending(Keyspace.USER).ranges().isEmpty()
                ? Optional.empty()
                : Optional.of(batch.changes(Keyspace.USER).keySet());
    }

    /** Throws if a transaction has failed for a reason that other replicas may not have. */
    public void checkIntact() {
        if (failure.isPresent()) {
            throw failure.get() instanceof RuntimeException thrown
                    ? thrown
                    : new IllegalStateException("a transaction has failed: " + failure.get(), failure.get());
        }
    }

    /** Writes the rest of the batch, which makes all of it visible at once. */
    public void commit(Position position) {
        checkIntact();
        if (discarded) {
            throw new IllegalStateException("the batch for " + position + " was discarded");
        }
        staging.ifPresent(open -> open.complete(batch.pending(Keyspace.USER).ranges()));
        try {
            store.write(batch, position);
        } catch (RuntimeException | Error e) {
            discard(e);
            throw e;
        }
        end();
    }

    /** Takes back the parts that the store holds. If that fails too, it is added to the cause. */
    public void discard(Throwable cause) {
        discarded = true;
        try {
            end();
        } catch (RuntimeException e) {
            cause.addSuppressed(e);
        }
    }

    private void end() {
        if (staging.isPresent()) {
            Staging open = staging.get();
            staging = Optional.empty();
            for (Keyspace keyspace : Keyspace.values()) {
                batch.pending(keyspace).retire();
            }
            open.close();
        }
    }

    /** Stops a transaction that goes on after a failure. A halted replica is still asked which entries it has skipped. */
    void checkUsable() {
        if (!discarded) {
            checkIntact();
        }
    }

    /** Returns true if the store can take parts and ranges. */
    boolean canStage() {
        if (!asked) {
            asked = true;
            orFail(() -> staging = StagingStore.stage(store));
        }
        return staging.isPresent();
    }

    /** Returns true if the changes of a keyspace need more heap than the batch can get. */
    boolean isFull(Keyspace keyspace) {
        long lacking = batch.pending(keyspace).heapBytes() - allowedBytes[keyspace.ordinal()];
        if (lacking <= 0 || !canStage()) {
            return false;
        }
        long more = Math.max(lacking, FREE_BYTES);
        if (!staging.orElseThrow().tryReserve(more)) {
            return true;
        }
        allowedBytes[keyspace.ordinal()] += more;
        return false;
    }

    /** Moves the changes of a keyspace to the store. It returns them, and the caller must retire them or pass them to {@link #returnTo}. */
    PendingChanges writePart(Keyspace keyspace) {
        PendingChanges written = batch.pending(keyspace);
        hasParts = true;
        orFail(() -> {
            StateBatch part = new StateBatch();
            part.replace(keyspace, written);
            Staging.Version version = staging.orElseThrow().write(keyspace, written.ranges(), part);
            batch.replace(keyspace, new PendingChanges(Optional.of(version)));
        });
        return written;
    }

    /** Takes back an earlier part and all that followed it, and makes its changes pending again. */
    void returnTo(Keyspace keyspace, PendingChanges earlier) {
        orFail(() -> {
            batch.pending(keyspace).retire();
            batch.replace(keyspace, earlier);
            earlier.below()
                    .ifPresentOrElse(
                            Staging.Version::restore,
                            () -> staging.orElseThrow().undo(keyspace));
        });
    }

    private void orFail(Runnable action) {
        checkIntact();
        try {
            action.run();
        } catch (RuntimeException | Error e) {
            failure = Optional.of(e);
            throw e;
        }
    }
}
