package io.quorate.statemachine.store.apply;

import io.quorate.statemachine.client.concurrent.DeferredWakeups;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.batch.PendingBatch;
import io.quorate.wal.engine.ChosenEntry;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Applies committed entries, as many in one batch of the store as are committed already: nothing is held back to wait for more. Nobody is
 * answered, and nothing is told of an entry, before it is in the store.
 *
 * <p>Owned by the thread that applies.
 */
final class GatheredEntries {
    /** The group's log, as far as it matters here. */
    interface Log {
        /** Entries up to it are applied without waiting for anything. */
        long committedIndex();

        /** Notes that all up to an entry was applied, before that shows to anybody. */
        void applied(long index) throws IOException;
    }

    /** @param pending empty for what another peer submitted */
    private record Applied(Optional<PendingBatch> pending, List<AppendOutcome> outcomes, long term, long index) {}

    /**
     * From here on a batch of the store takes no further entry: bounds of memory, and of how long the first one waits. That is looked at
     * behind each entry, so the first one waits for no longer than this and the apply that is under way then.
     */
    private static final int ENTRIES = 64;

    private static final long BYTES = 1 << 20;
    private static final long NANOS = 100_000_000;

    private final AppliedState state;
    private final KeptLog kept;
    private final Log log;
    private final GroupEvents listener;
    private final Consumer<Position> applied;
    private final LongSupplier nanoTime;
    private final Queue<Applied> unanswered = new ArrayDeque<>();
    /** Of the entries that are unanswered. */
    private long bytes;

    /** True if this replica has proposed one of them. */
    private boolean proposed;

    private long beganNanos;

    /** @param applied hears how far the store is, before anybody is answered */
    GatheredEntries(
            AppliedState state,
            KeptLog kept,
            Log log,
            GroupEvents listener,
            Consumer<Position> applied,
            LongSupplier nanoTime) {
        this.state = state;
        this.kept = kept;
        this.log = log;
        this.listener = listener;
        this.applied = applied;
        this.nanoTime = nanoTime;
    }

    /** What was gathered is not in the store, and will not be: its submitter relies on what the engine said. */
    void clear() {
        proposed = false;
        bytes = 0;
        while (!unanswered.isEmpty()) {
            unanswered.poll().pending().ifPresent(PendingBatch::markSettled);
        }
    }

    /**
     * Applies an entry. Where that fails, call {@link #answerCommitted} and nothing else.
     *
     * @param last true if it must be in the store at the return
     */
    List<AppendOutcome> apply(ChosenEntry entry, boolean last) throws IOException {
        Optional<PendingBatch> submitted = entry.proposal().map(PendingBatch.class::cast);
        EntryBatch entries = submitted.isPresent() ? submitted.get().batch() : decode(entry);
        if (unanswered.isEmpty()) {
            beganNanos = nanoTime.getAsLong();
        }
        submitted.ifPresent(batch -> batch.stages().applying(System.nanoTime()));
        int length = entry.payload().length();
        List<AppendOutcome> outcomes = state.apply(entry.epoch(), entry.index(), entries, length);
        listener.reached(entry.index(), state.clusterTimeMillis());
        kept.applied(entry.index(), length);
        unanswered.add(new Applied(submitted, outcomes, entry.epoch(), entry.index()));
        bytes += entries.records().size() == 1 && entries.records().get(0).kind() == EntryKind.OUTCOME ? 0 : length;
        proposed |= submitted.isPresent();
        if (last
                || state.keepsOwnState()
                || isFull()
                || state.pins().isWanted(entry.index())
                || log.committedIndex() <= entry.index()) {
            commit();
        } else {
            submitted.ifPresent(PendingBatch::markGathered);
        }
        return outcomes;
    }

    private EntryBatch decode(ChosenEntry entry) throws IOException {
        try {
            return state.decode(entry);
        } catch (RuntimeException e) {
            commit(); // those before it are none the worse
            throw e;
        }
    }

    private boolean isFull() {
        return unanswered.size() >= ENTRIES
                || Math.max(bytes, state.pendingBytes()) >= BYTES
                || nanoTime.getAsLong() - beganNanos >= NANOS;
    }

    /** Writes and answers what was gathered. */
    void commit() throws IOException {
        if (!unanswered.isEmpty()) {
            state.commit();
            answer();
        }
    }

    /**
     * Index of the entry at which something failed: the first that the store does not have. To be asked before {@link
     * #answerCommitted}.
     *
     * @param latest that was to be applied; it is the one if the store has all that was gathered before it
     */
    long failedAt(long latest) {
        long stored = state.stored().index();
        return unanswered.stream()
                .mapToLong(Applied::index)
                .filter(index -> index > stored)
                .findFirst()
                .orElse(latest);
    }

    /** Answers what is in the store though an entry behind it failed. */
    void answerCommitted() throws IOException {
        try {
            if (state.isCommitted() && !unanswered.isEmpty()) {
                answer();
            }
        } finally {
            clear();
        }
    }

    private void answer() throws IOException {
        Position at = state.position();
        log.applied(at.index());
        applied.accept(at);
        state.publish(bytes, proposed);
        proposed = false;
        bytes = 0;
        listener.applied(nanoTime.getAsLong() - beganNanos);
        DeferredWakeups.during(() -> answerUpTo(at));
    }

    private void answerUpTo(Position at) {
        while (!unanswered.isEmpty() && unanswered.peek().index() <= at.index()) {
            Applied next = unanswered.poll();
            next.pending().ifPresent(batch -> {
                batch.markApplied();
                try {
                    listener.committed(batch, next.outcomes(), next.term(), next.index());
                } finally {
                    batch.markSettled();
                }
            });
        }
    }
}
