package io.quorate.statemachine.shard.log;

import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.apply.AppliedState;
import io.quorate.statemachine.store.apply.LsnIndex;
import io.quorate.statemachine.store.apply.StateReader;
import io.quorate.statemachine.store.apply.WitnessStore;
import io.quorate.wal.apply.BatchSequencer;
import io.quorate.wal.engine.ChosenEntry;
import io.quorate.wal.engine.ConsensusGroup;
import io.quorate.wal.engine.GroupClosedException;
import io.quorate.wal.engine.LogProgress;
import io.quorate.wal.io.BlockFile;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.LogTruncatedException;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.segment.SealedSegment;
import io.quorate.wal.ship.Numbering;
import io.quorate.wal.ship.ShippedEntries;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/**
 * Reads the committed log of one replica by LSN, out of the engine's log, and what that has no more from what is kept for replication slots,
 * here or in stripes.
 * Thread-safe. Reading runs on the executor and may wait for the disk
 * for long, a whole segment at a time: nothing that the replica itself waits for may run there.
 */
public final class LogTailer {
    /** Calls that may wait or read at once. */
    private static final int MAX_CALLS = 64;

    private final ConsensusGroup group;
    private final AppliedState state;
    private final CommittedLog kept;
    private final ColdEntries cold;
    private final Executor executor;
    private final Semaphore calls = new Semaphore(MAX_CALLS);

    public LogTailer(ConsensusGroup group, AppliedState state, CommittedLog kept, ColdEntries cold, Executor executor) {
        this.cold = cold;
        this.group = group;
        this.state = state;
        this.kept = kept;
        this.executor = executor;
    }

    /** The entries of the application, without those that were skipped: a reader would do what the shard did not. */
    public CompletableFuture<LogSlice> applied(Lsn from, SliceLimits limits, long deadlineNanos) {
        return tail(from, entry -> entry.kind() == EntryKind.USER, limits, deadlineNanos)
                .thenCompose(slice -> {
                    Set<Lsn> skipped = slice.entries().isEmpty()
                            ? Set.of()
                            : state.reader().skipped(from, slice.next());
                    if (skipped.isEmpty()) {
                        return CompletableFuture.completedFuture(slice);
                    }
                    List<LogEntry> rest = slice.entries().stream()
                            .filter(entry -> !skipped.contains(entry.lsn()))
                            .toList();
                    return rest.isEmpty()
                            ? applied(slice.next(), limits, deadlineNanos)
                            : CompletableFuture.completedFuture(new LogSlice(rest, slice.next()));
                });
    }

    /** @param wanted others are left out */
    public CompletableFuture<LogSlice> tail(
            Lsn from, Predicate<LogEntry> wanted, SliceLimits limits, long deadlineNanos) {
        if (from.value() < 1) {
            throw new IllegalArgumentException("the first LSN is 1, not " + from);
        }
        if (state.isWitness()) {
            return CompletableFuture.failedFuture(StateReader.unavailable(WitnessStore.NO_DATA));
        }
        if (!calls.tryAcquire()) {
            return CompletableFuture.failedFuture(new ReadUnavailableException(
                    RejectReason.QUEUE_FULL, MAX_CALLS + " calls read this shard's log already; try again"));
        }
        return await(from, wanted, limits, deadlineNanos)
                .whenComplete((slice, failure) -> calls.release())
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        isClosed(failure.getCause())
                                ? new ReadUnavailableException(RejectReason.UNAVAILABLE, "the replica is closed")
                                : failure));
    }

    /** Ratis' log says so in this way. */
    private boolean isClosed(Throwable cause) {
        return cause instanceof RejectedExecutionException
                || cause instanceof GroupClosedException
                || cause instanceof IllegalStateException && group.status() == ConsensusGroup.Status.CLOSED;
    }

    private CompletableFuture<LogSlice> await(
            Lsn from, Predicate<LogEntry> wanted, SliceLimits limits, long deadlineNanos) {
        return state.appliedLsn()
                .await(from.value(), deadlineNanos)
                .handleAsync((nothing, failure) -> failure, executor)
                .thenCompose(failure -> {
                    if (failure != null && !(failure instanceof TimeoutException)) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    return read(from, wanted, limits)
                            .map(CompletableFuture::completedFuture)
                            .orElseGet(() -> readCold(from, wanted, limits));
                })
                .thenCompose(slice -> {
                    // none that is wanted: go on waiting
                    boolean onlyHidden =
                            slice.entries().isEmpty() && slice.next().compareTo(from) > 0;
                    return onlyHidden && deadlineNanos - System.nanoTime() > 0
                            ? await(slice.next(), wanted, limits, deadlineNanos)
                            : CompletableFuture.completedFuture(slice);
                });
    }

    private CompletableFuture<LogSlice> readCold(Lsn from, Predicate<LogEntry> wanted, SliceLimits limits) {
        return cold.read(from, limits).handle((entries, failure) -> {
            if (failure != null || entries.isEmpty()) {
                throw new ReadUnavailableException(
                        RejectReason.UNAVAILABLE,
                        "entry " + from + " lies in stripes and cannot be read now"
                                + (failure == null
                                        ? ""
                                        : ": " + failure.getCause().getMessage()));
            }
            return slice(entries, wanted);
        });
    }

    private static LogSlice slice(List<LogEntry> entries, Predicate<LogEntry> wanted) {
        Lsn next = entries.get(entries.size() - 1).lsn().next();
        return new LogSlice(entries.stream().filter(wanted).toList(), next);
    }

    /** Empty if it lies in stripes. */
    private Optional<LogSlice> read(Lsn from, Predicate<LogEntry> wanted, SliceLimits limits) {
        LsnIndex index = state.lsnIndex();

        long applied = state.appliedLsn().value();
        Lsn first = first(index, applied);
        if (from.compareTo(first) < 0) {
            return readKept(from, first, wanted, limits);
        }
        List<LogEntry> inFiles = readBehind(from, applied, limits);
        if (!inFiles.isEmpty()) {
            return Optional.of(slice(inFiles, wanted));
        }
        Optional<Position> before = index.before(from);
        if (before.isEmpty() || from.value() > applied) {
            return Optional.of(new LogSlice(List.of(), from));
        }
        Reading reading = new Reading(from, applied, wanted, limits, before.get());
        for (long at = before.get().index() + 1; reading.wantsMore(); at++) {
            Optional<ChosenEntry> entry = get(at);
            Optional<LsnIndex.Placed> placed = index.placed(at);
            if (entry.isEmpty() || index.hasForgotten(at)) { // it went meanwhile
                return readKept(from, first(index, applied), wanted, limits);
            }
            if (!entry.get().payload().isEmpty()) {
                reading.take(entry.get(), placed, state.facts().numbering());
            }
        }
        return Optional.of(new LogSlice(reading.entries, new Lsn(reading.next)));
    }

    /**
     * From what is kept for slots, if that has it: the Raft log loads a whole segment for one entry, and a whole batch is copied and checked for
     * a part of it, so that who is behind would fall further behind.
     */
    private List<LogEntry> readBehind(Lsn from, long applied, SliceLimits limits) {
        long most =
                Math.min(limits.maxEntries(), applied - from.value() + 1); // the files may be ahead of what readers see
        try {
            return most <= 1 ? List.of() : kept.segments().read(from, new SliceLimits((int) most, limits.maxBytes()));
        } catch (IOException toldOnceTheRaftLogLacksIt) {
            return List.of();
        }
    }

    private Optional<LogSlice> readKept(Lsn from, Lsn first, Predicate<LogEntry> wanted, SliceLimits limits) {
        List<LogEntry> entries;
        try {
            entries = kept.segments().read(from, limits);
        } catch (IOException e) {
            throw new ReadUnavailableException(RejectReason.UNAVAILABLE, e.getMessage());
        }
        if (!entries.isEmpty()) {
            return Optional.of(slice(entries, wanted));
        }
        if (cold.has(from)) {
            return Optional.empty();
        }
        if (kept.isNeeded(from)) {
            throw new ReadUnavailableException(
                    RejectReason.UNAVAILABLE,
                    "entry " + from
                            + " is kept for a replication slot, but not here yet; try again or ask another replica");
        }
        throw new LogTruncatedException(from, first);
    }

    /** As {@link SlotSegments#sealed}. */
    public List<SealedSegment.Range> keptSegments() {
        return kept.segments().sealed();
    }

    /** As {@link SlotSegments#open(SealedSegment.Range)}. */
    public BlockFile open(SealedSegment.Range segment) throws IOException {
        return kept.segments().open(segment);
    }

    private Lsn first(LsnIndex index, long applied) {
        LogProgress progress = group.progress();
        if (group.status() == ConsensusGroup.Status.CLOSED) {
            throw new ReadUnavailableException(RejectReason.UNAVAILABLE, "the replica is closed");
        }
        return index.first(progress.first()).orElse(new Lsn(applied + 1));
    }

    private Optional<ChosenEntry> get(long index) {
        try {
            return group.read(index);
        } catch (IOException e) {
            throw new ReadUnavailableException(
                    RejectReason.UNAVAILABLE,
                    "the consensus log cannot be read at index " + index + ": " + e.getMessage());
        }
    }

    /** What one call has gathered. */
    private static final class Reading {
        private final long from;
        private final long applied;
        private final Predicate<LogEntry> wanted;
        private final SliceLimits limits;
        private final List<LogEntry> entries = new ArrayList<>();
        /** Last LSN passed. */
        private long lsn;

        private long timeMillis;
        private long bytes;
        private boolean full;
        private long next;

        Reading(Lsn from, long applied, Predicate<LogEntry> wanted, SliceLimits limits, Position start) {
            this.wanted = wanted;
            this.from = from.value();
            this.applied = applied;
            this.limits = limits;
            this.lsn = start.lsn().value();
            this.timeMillis = start.clusterTimeMillis();
            this.next = from.value();
        }

        boolean wantsMore() {
            return !full && lsn < applied;
        }

        void take(ChosenEntry entry, Optional<LsnIndex.Placed> placed, Numbering numbering) {
            EntryBatch batch = EntryBatch.decode(entry.payload());
            if (placed.filter(LsnIndex.Placed::followed).isEmpty()) {
                timeMillis = Math.max(timeMillis, batch.clusterTimeMillis());
            }
            List<LogRecord> records = batch.records();
            for (int i = 0; i < records.size() && wantsMore(); i++) {
                boolean isPlaced = placed.isEmpty() || placed.get().records().get(i);
                boolean isBlank = placed.isPresent() && placed.get().blanks().get(i);
                if (isPlaced && records.get(i).kind() == EntryKind.SHIPPED) {
                    takeShipped(ShippedEntries.decode(records.get(i).payload()).entries());
                } else if (isPlaced || isBlank) {
                    Lsn own = new Lsn(lsn + 1);
                    LogRecord record = isBlank ? BatchSequencer.BLANK : records.get(i);
                    take(new LogEntry(own, numbering.epochOf(own, entry.epoch()), timeMillis, record));
                }
            }
        }

        private void takeShipped(List<LogEntry> shipped) {
            for (LogEntry entry : shipped) {
                if (entry.lsn().value() > lsn && wantsMore()) {
                    timeMillis = Math.max(timeMillis, entry.timestampMillis());
                    take(entry);
                }
            }
        }

        private void take(LogEntry entry) {
            boolean taken = entry.lsn().value() >= from && wanted.test(entry);
            int length = entry.payload().length();
            if (taken
                    && !entries.isEmpty()
                    && (entries.size() >= limits.maxEntries() || bytes + length > limits.maxBytes())) {
                full = true;
                return;
            }
            lsn = entry.lsn().value();
            next = Math.max(next, lsn + 1);
            if (taken) {
                entries.add(entry);
                bytes += length;
            }
        }
    }
}
