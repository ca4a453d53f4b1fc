package io.quorate.statemachine.store.apply;

import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.health.ReplicaHealth;
import io.quorate.statemachine.store.replica.ApplyFailedException;
import io.quorate.statemachine.store.replica.EntryHeldException;
import io.quorate.statemachine.store.replica.outcome.BatchOutcome;
import io.quorate.statemachine.store.replica.outcome.OutcomeCheck;
import io.quorate.statemachine.store.replica.outcome.OutcomeDiffersException;
import io.quorate.wal.engine.ChosenEntry;
import io.quorate.wal.engine.GroupListener;
import io.quorate.wal.engine.LogGuard;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.engine.ThreadWatch;
import io.quorate.wal.engine.Work;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives a replica's state by the events of its consensus group.
 *
 * <p>An exception or error in apply halts the replica at that entry: nothing is thrown into the engine, nothing further is applied,
 * waiting clients end by their deadlines, and health says where and why. That includes an {@link OutOfMemoryError}; a process that should
 * end instead sets {@code -XX:+ExitOnOutOfMemoryError}. A halted replica continues after a restart, which tries the entry again, or
 * after it has installed a later checkpoint.
 *
 * <p>Threads are as in {@link GroupListener}. The public methods outside that interface are its single steps, for Ratis, which moves
 * checkpoints and keeps a ledger itself.
 */
public final class ReplicaDriver implements GroupListener {
    private static final Logger log = LoggerFactory.getLogger(ReplicaDriver.class);

    private final AppliedState state;
    private final ReplicaHealth health;
    private final KeptLog kept;
    private final StateHalts halts;
    private final Work applying;
    private final Work opening;
    private final FinalCheckpoint finalCheckpoint;

    private volatile String name;
    private volatile GroupEvents events;
    private volatile ApplyLedger ledger;
    private volatile ThreadWatch watch = new ThreadWatch();
    private Consumer<Position> stored;
    private GatheredEntries gathered;

    /** False until the state is open, and while a received checkpoint replaces it. No checkpoint is written then. */
    private volatile boolean running;

    public ReplicaDriver(AppliedState state, ReplicaHealth health, KeptLog kept) {
        this.state = state;
        this.health = health;
        this.kept = kept;
        this.halts = new StateHalts(state, health, () -> name, () -> events.parked());
        this.applying = Work.of("apply", state.descriptor().shard(), Work.Pace.PROMPT);
        this.opening = Work.of("opening the state", state.descriptor().shard(), Work.Pace.STEADY);
        this.name = state.descriptor().shard().value();
        this.finalCheckpoint = new FinalCheckpoint(state, health, index -> ledger.isOnDisk(index), this::checkpoint);
    }

    /** Sets the listener for events, before the engine makes its first call. */
    public void listen(GroupEvents listener) {
        events = listener;
    }

    /** Sets what reports an apply or an opening that does not return. Both run on the engine's threads. */
    public void watchWith(ThreadWatch threads) {
        watch = threads;
    }

    /** Sets the member's name for the log. */
    public void runAs(String peer) {
        name = peer + "/" + state.descriptor().shard();
    }

    public AppliedState state() {
        return state;
    }

    public ReplicaHealth health() {
        return health;
    }

    public FinalCheckpoint finalCheckpoint() {
        return finalCheckpoint;
    }

    @Override
    public Optional<StateCheckpoint> restore(long logEnd) throws IOException {
        Path directory = state.checkpoints().directory();
        DurableFiles.createDirectories(directory);
        state.checkpoints().reload();
        LastApplied last = new LastApplied(state.live(), MachineBoot.present());
        open(new HaltMarker(directory, logEnd, last), position -> {});
        state.chainListener().logOpened(Math.max(logEnd, state.position().index()));
        return state.checkpoints().latest();
    }

    /**
     * Opens the newest checkpoint, or an empty state.
     *
     * @param storedUpTo is told how far the store is, before anything is answered
     */
    public void open(ApplyLedger applied, Consumer<Position> storedUpTo) throws IOException {
        ledger = applied;
        stored = storedUpTo;
        gathered = new GatheredEntries(state, kept, applied, events, storedUpTo, System::nanoTime);
        state.wasAppliedBefore(applied.appliedBefore());
        state.journal().letGoWhen(this::isClosing);
        openState(() -> false, true);
        halts.ifUnusable();
        running = true;
    }

    private boolean isClosing() {
        return health.isClosing() || ledger.isClosing();
    }

    private boolean openState(BooleanSupplier abandon, boolean orHalt) throws IOException {
        ThreadWatch.Call call = watch.begin(opening);
        Optional<Position> opened;
        try {
            opened = state.open(abandon, orHalt);
        } finally {
            call.end();
        }
        if (opened.isPresent() && state.ownsLiveDirectory()) {
            ledger.liveDirectoryWiped(opened.get().index());
        }
        opened.ifPresent(at -> {
            gathered.clear();
            kept.opened(at.index());
            events.reached(at.index(), at.clusterTimeMillis());
            stored.accept(at);
            log.info("[{}] opened at lsn {} index {}", name, at.lsn(), at.index());
        });
        return opened.isPresent();
    }

    @Override
    public boolean apply(ChosenEntry entry, boolean more) {
        if (entry.payload().isEmpty()) {
            pass(entry.epoch(), entry.index());
        } else if (health.isParked() || entry.index() <= state.position().index()) {
            flush();
        } else {
            applyBatch(entry, !more);
        }
        entry.proposal().ifPresent(proposal -> proposal.failed(RejectReason.NOT_LEADER, "not applied here"));
        return !health.isParked();
    }

    /**
     * Applies the next batch on a replica that is not halted.
     *
     * @param last true if it must be in the store when this call returns
     * @return the outcomes of its records; empty if the replica halted
     */
    public Optional<List<AppendOutcome>> applyBatch(ChosenEntry entry, boolean last) {
        ThreadWatch.Call call = watch.begin(applying);
        try {
            return Optional.of(gathered.apply(entry, last));
        } catch (RuntimeException | IOException | Error e) {
            halt(entry.index(), e);
        } finally {
            call.end();
        }
        finalCheckpoint.afterHalt();
        return Optional.empty();
    }

    /** Moves past an entry of the engine's own. */
    public void pass(long epoch, long index) {
        flush();
        if (index > state.position().index() && !health.isParked()) {
            state.skip(epoch, index);
            stored.accept(state.position());
            state.publish();
        }
    }

    /** Writes and answers the batches that wait for the store. */
    public void flush() {
        if (gathered == null) {
            return;
        }
        ThreadWatch.Call call = watch.begin(applying);
        try {
            gathered.commit();
        } catch (RuntimeException | IOException | Error e) {
            halt(state.position().index(), e);
        } finally {
            call.end();
        }
    }

    /** Halts the replica at an entry, or at an earlier one that the store lacks. */
    public void halt(long latest, Throwable cause) {
        long index = gathered.failedAt(latest);
        try {
            gathered.answerCommitted();
        } catch (RuntimeException | IOException | Error e) {
            log.error("[{}] what was applied before entry {} cannot be answered", name, index, e);
        }
        if (cause instanceof OutcomeDiffersException difference) {
            halts.at(difference);
            return;
        }
        Lsn lsn = state.stored().lsn();
        health.park(lsn, index, cause);
        log.error(
                "[{}] halted: cannot apply entry {} after lsn {}; other shards keep running", name, index, lsn, cause);
        if (cause instanceof ApplyFailedException || cause instanceof EntryHeldException) {
            try {
                ledger.parked(state.position().index());
            } catch (IOException e) {
                log.warn("[{}] cannot record where it halted: after a reboot the entry cannot be skipped", name, e);
            }
        }
        events.parked();
    }

    /** As {@link OutcomeCheck#heard}; it halts the replica at a difference. Any thread may call this. */
    public void compare(BatchOutcome theirs, long leaderEpoch) {
        try {
            state.outcomes().heard(theirs, leaderEpoch);
        } catch (OutcomeDiffersException e) {
            halts.at(e);
        }
    }

    /** Writes a checkpoint while apply continues, on any thread. Returns the position that is durable afterwards. */
    public Position checkpoint() throws IOException {
        Position position = state.checkpoint(() -> running);
        if (position.index() >= 0) {
            log.info("[{}] checkpoint at lsn {} index {}", name, position.lsn(), position.index());
        }
        return position;
    }

    @Override
    public boolean takesCheckpoints() {
        return state.mayBeReplaced();
    }

    @Override
    public Optional<StateCheckpoint> newestCheckpoint() throws IOException {
        return state.checkpoints().newest();
    }

    @Override
    public Optional<StateCheckpoint> retainCheckpoint(long index) throws IOException {
        return state.checkpoints().retain(index);
    }

    @Override
    public void sending(long index, long sizeBytes) {
        state.checkpoints().sending(index, sizeBytes);
    }

    @Override
    public void abandoned(long index) {
        state.checkpoints().abandon(index);
    }

    @Override
    public long compactableUpTo(long slowest) throws IOException {
        flush();
        state.checkpoints().reload();
        state.checkpoints().deleteOld();
        return purgeable(slowest);
    }

    /** As {@link #compactableUpTo}, for the checkpoint that was last loaded. */
    public long purgeable(long slowest) {
        CheckpointStorage checkpoints = state.checkpoints();
        return checkpoints
                .latest()
                .filter(newest -> !checkpoints.checks().keepsFallback())
                .map(newest ->
                        kept.purgeable(newest.index(), slowest, checkpoints.sent(), checkpoints.isShortOfSpace()))
                .orElse(-1L);
    }

    @Override
    public void verify(StateCheckpoint received) throws IOException {
        verify(received, false);
    }

    @Override
    public void verify(StateCheckpoint received, boolean filesChecked) throws IOException {
        if (!takesCheckpoints()) {
            throw new IOException("the replica keeps its state, whose outcomes differ, until an operator decides");
        }
        state.verify(received.directory(), filesChecked);
        halts.refuseIfUnreadable(received.directory(), false);
    }

    /**
     * Halts the replica if this build cannot open a received save. The replica keeps its checkpoints and its log, and continues after a restart
     * with another build, or once it is sent a save that it can open. Any thread may call this.
     *
     * <p>The trial of a large save {@linkplain AppliedState#isReleased releases} the running state, so the caller must then install a
     * checkpoint or reopen the replica. {@link #install} needs no such trial, because it can be undone.
     *
     * @throws IOException if the checkpoint must not be installed
     */
    public void refuseIfUnreadable(Path checkpoint) throws IOException {
        halts.refuseIfUnreadable(checkpoint, true);
    }

    @Override
    public boolean install(StateCheckpoint received) throws IOException {
        flush();
        Position before = state.position();
        boolean wasRunning = running;
        beginInstall(() -> {});
        try {
            state.checkpoints().adopt(received);
        } catch (IOException | RuntimeException e) {
            giveBack(received, e);
            running = wasRunning;
            throw e;
        }
        try {
            finishInstall(() -> {}, false);
        } catch (IOException | RuntimeException e) {
            giveBack(received, e);
            halts.withoutState(before, e);
            throw e;
        }
        state.checkpoints().setAfterDeletions(true); // The entries that it has skipped may have been deletions.
        return !health.isParked();
    }

    /**
     * Makes a received checkpoint the one at which this halted replica is opened next.
     *
     * @throws IOException also while another checkpoint is being installed
     */
    public void adoptForRestart(StateCheckpoint received) throws IOException {
        try {
            state.betweenCheckpoints(() -> {
                try {
                    if (!running) {
                        throw new IOException("another checkpoint is being installed");
                    }
                    state.checkpoints().adopt(received);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** A checkpoint that was not installed must not justify a compaction, and a restart must not begin at it. */
    private void giveBack(StateCheckpoint received, Exception failure) {
        try {
            state.checkpoints().giveBack(received);
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    /** Waits for a checkpoint that is being written, allows no further one, and runs an action. */
    public void beginInstall(Runnable action) {
        state.betweenCheckpoints(() -> {
            running = false;
            action.run();
        });
    }

    /**
     * Opens the checkpoint that was received.
     *
     * @param opened runs before the replica is declared halted or healed
     */
    public void finishInstall(Runnable opened) throws IOException {
        finishInstall(opened, true);
    }

    /** @param irrevocable true if the earlier checkpoints are gone, so that the replica must keep this one even if it cannot open it */
    private void finishInstall(Runnable opened, boolean irrevocable) throws IOException {
        boolean unusable = openState(this::isClosing, irrevocable) ? halts.ifUnusable() : halts.asClosing();
        opened.run();
        running = true;
        if (unusable) {
            events.parked();
        } else if (health.unpark()) {
            log.info("[{}] healed by a snapshot: applies again", name);
            events.healed();
        }
    }

    /** If the state cannot be used, nothing is read or applied any more, and the replica does not lead. */
    void parkIfUnusable() {
        if (halts.ifUnusable()) {
            events.parked();
        }
    }

    @Override
    public void leaderReady() {
        flush();
        if (health.isParked()) {
            events.parked();
        } else {
            events.leaderReady();
        }
    }

    @Override
    public void leaderLost() {
        events.leaderLost();
        abdicateIfHalted();
    }

    /** A replica that halted while it opened has told no one yet, and would lead without ever being ready. */
    public void abdicateIfHalted() {
        if (health.isParked()) {
            events.parked();
        }
    }

    @Override
    public void logFailed(Throwable cause) {
        if (health.logFailed(cause)) {
            log.error("[{}] the {} log cannot be written any more", name, health.engine(), cause);
            events.parked();
        }
    }

    @Override
    public CompletableFuture<Void> pauseProposals() {
        return events.pauseProposals();
    }

    @Override
    public void resumeProposals() {
        events.resumeProposals();
    }

    @Override
    public void close() {
        flush();
        finalCheckpoint.beforeClose();
        state.close();
        if (ledger != null) {
            ledger.release();
        }
    }

    @Override
    public LogGuard guard() {
        return state.chainListener();
    }

    @Override
    public void noteActivity() {
        health.activity().note();
    }
}
