package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.ShardContext;
import io.quorate.statemachine.shard.log.CommittedLog;
import io.quorate.statemachine.shard.write.ShardAppends;
import io.quorate.statemachine.store.apply.AppliedState;
import io.quorate.statemachine.store.hosted.ReplicaPurge;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.Slot;
import io.quorate.wal.stripe.ColdSegment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The {@link ReplicaPurge} of a Raft or Paxos replica. It deletes nothing that a member, a slot or a restart needs. Thread-safe. */
final class PurgeSteps implements ReplicaPurge {
    private final ShardContext shard;
    private final AppliedState state;
    private final ShardAppends appends;
    private final LogKeeper keeper;
    private final CommittedLog committed;
    private final Executor lane;
    private volatile Optional<Begun> begun = Optional.empty();

    /**
     * Where deleted rows may be.
     *
     * @param lsn in the entries up to this one
     * @param logIndex in the consensus log up to this index
     * @param storeIndex in the checkpoints up to this index
     * @param rewritten false if they may also be in the running state's files
     */
    private record Begun(Lsn lsn, long logIndex, long storeIndex, boolean rewritten) {}

    PurgeSteps(ShardContext shard, ShardAppends appends, LogKeeper keeper, CommittedLog committed) {
        this.shard = shard;
        this.state = shard.state();
        this.appends = appends;
        this.keeper = keeper;
        this.committed = committed;
        this.lane = shard.node()
                .executors()
                .backgroundLane("a purge", shard.descriptor().shard());
    }

    @Override
    public List<String> eraseCopiesInState(boolean discardJournals, Duration timeout) {
        return new StateErasure(state, appends, timeout).run(discardJournals);
    }

    @Override
    public CompletableFuture<Void> begin() {
        return CompletableFuture.runAsync(
                () -> {
                    Lsn lsn = new Lsn(state.appliedLsn().value());
                    long logIndex = state.appliedIndex().value();
                    state.checkpoints().forgetTransfers();
                    keeper.releaseAll();
                    long budgetBytes = shard.node().disk().workingBytes();
                    BooleanSupplier purge = () -> state.upkeep().purge(budgetBytes);
                    boolean rewritten = state.reader().withoutSharedSnapshot(purge) || state.isWitness();
                    begun = Optional.of(
                            new Begun(lsn, logIndex, state.appliedIndex().value(), rewritten));
                },
                lane);
    }

    private Begun begun() {
        return begun.orElseThrow(() -> new IllegalStateException("the replica was reopened; try again"));
    }

    @Override
    public List<String> lateSlots() {
        return slotsThatNeed(begun().lsn()).stream().map(Slot::name).toList();
    }

    private List<Slot> slotsThatNeed(Lsn upTo) {
        try {
            Optional<Lsn> needed = Stream.concat(
                            committed.firstNeededCommand(upTo).stream(),
                            stripedSegments(upTo).map(ColdSegment::last))
                    .max(Comparator.naturalOrder());
            return state.facts().slots().stream()
                    .filter(slot -> slot.holdsBack()
                            && needed.filter(lsn -> slot.confirmed().compareTo(lsn) < 0)
                                    .isPresent())
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Stream<ColdSegment> stripedSegments(Lsn upTo) {
        return state.facts().objects().published().stream()
                .flatMap(object -> ColdSegment.of(object.name()).stream())
                .filter(segment -> segment.first().compareTo(upTo) <= 0);
    }

    @Override
    public CompletableFuture<List<String>> finish() {
        Begun purge = begun();
        return keeper.compact(ShardCheckpoints.PATIENCE)
                .thenComposeAsync(compacted -> eraseLog(purge), lane)
                .thenApplyAsync(erased -> remains(purge, erased), lane);
    }

    /** The start of the log is read first, so that the engine erases all entries before it. */
    private CompletableFuture<Boolean> eraseLog(Begun purge) {
        return shard.group().progress().first() > purge.logIndex()
                ? shard.group().compactedFilesGone().thenApply(gone -> true)
                : CompletableFuture.completedFuture(false);
    }

    private List<String> remains(Begun purge, boolean logErased) {
        List<String> remains = new ArrayList<>();
        if (!logErased) {
            remains.add("the log stays for a member that is absent or lags; try again later");
        }
        if (!purge.rewritten()) {
            remains.add(
                    "the application keeps its state in files of its own, which Quorate can neither rewrite nor check;"
                            + " have it erase deleted rows from them, and purge again to replace their checkpoints");
        }
        try {
            if (state.checkpoints().list().stream().anyMatch(old -> old.index() <= purge.storeIndex())) {
                remains.add("an old checkpoint is still being sent or checked; try again later");
            }
            remains.addAll(eraseSlotLog(purge.lsn()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return remains;
    }

    private List<String> eraseSlotLog(Lsn upTo) throws IOException {
        if (committed.eraseCommands(upTo) && stripedSegments(upTo).findAny().isEmpty()) {
            return List.of();
        }
        List<Slot> late = slotsThatNeed(upTo);
        return late.isEmpty()
                ? List.of("the log that is kept for slots has only just been released; try again")
                : late.stream()
                        .map(slot -> "slot " + slot.name() + " keeps the log after entry " + slot.confirmed()
                                + "; let its reader catch up, or run 'quorate slots drop "
                                + shard.descriptor().shard() + " " + slot.name() + "', and purge again")
                        .toList();
    }
}
