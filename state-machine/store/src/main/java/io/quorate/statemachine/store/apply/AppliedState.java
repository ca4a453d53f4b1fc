package io.quorate.statemachine.store.apply;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.client.concurrent.SharedUse;
import io.quorate.statemachine.client.concurrent.Watermark;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StagingStore;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.statemachine.store.health.ShardMetrics;
import io.quorate.statemachine.store.own.OwnStateStore;
import io.quorate.statemachine.store.own.OwnStores;
import io.quorate.statemachine.store.own.UnreadableSaveException;
import io.quorate.statemachine.store.replica.EntryVerdicts;
import io.quorate.statemachine.store.replica.LogBeginning;
import io.quorate.statemachine.store.replica.ReplicaStateMachine;
import io.quorate.statemachine.store.replica.SkippedEntryAppliedException;
import io.quorate.statemachine.store.replica.StateCopy;
import io.quorate.statemachine.store.replica.StoredChain;
import io.quorate.statemachine.store.replica.StoredOwnedKeys;
import io.quorate.statemachine.store.replica.StoredVersionSteps;
import io.quorate.statemachine.store.replica.outcome.OutcomeCheck;
import io.quorate.statemachine.store.replica.outcome.OutcomeDiffersException;
import io.quorate.statemachine.store.watch.Watchers;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.apply.ReplicaFeed;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.engine.ChosenEntry;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.UnsupportedVersionException;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.resource.HeapShares;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What one replica has applied: the store and its checkpoints, how far it has come, and everything that looks at it. The live
 * database of an earlier run is never used: opening begins at the newest checkpoint, or at an empty state.
 *
 * <p>Threads: one thread at a time opens, applies and publishes; any thread reads, makes checkpoints and closes.
 */
public final class AppliedState {
    private static final Logger log = LoggerFactory.getLogger(AppliedState.class);
    /** For those who read, to end: queries are interrupted by then. */
    private static final Duration CLOSE_PATIENCE = Duration.ofSeconds(5);

    /** How long a follower's checkpoint waits for the leader's outcomes. They come with the next batch, unless the leader is gone. */
    private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(1);

    private final ShardDescriptor descriptor;
    private final LogBeginning beginning;
    private final Application application;
    private final StateStoreFactory stores;
    private final Path live;
    private final EntryVerdicts verdicts;
    private final CheckpointStorage checkpoints = new CheckpointStorage();
    private final Watermark appliedIndex = new Watermark(-1);
    private final Watermark appliedLsn = new Watermark(0);
    private final Watermark appliedRevision = new Watermark(0);
    private final CheckpointMaker maker;
    private final CheckpointVersions checkpointVersions;
    private final SlotJournal journal;
    private final FatalEntries fatalEntries;
    private final FatalEntries fatalTimers;
    /** Held while a batch is applied, so that nothing is promised about an entry that is under way. */
    private final Object applying = new Object();
    /** Of the store, by whoever reads from it. */
    private final SharedUse use = new SharedUse();

    private final StatePins pins = new StatePins();
    private final StoreUpkeep upkeep = new StoreUpkeep(checkpoints);
    private final ReplicaFeed feed = new ReplicaFeed();
    private final Watchers watchers = new Watchers();
    private volatile ChainListener chainListener = ChainListener.NONE;

    private volatile OutcomeCheck outcomes = new OutcomeCheck();
    private volatile boolean replacementAllowed;
    private volatile boolean joinsLate;
    private volatile boolean closing;

    private volatile UnaryOperator<StateStore> manager = UnaryOperator.identity();
    private volatile long clusterTimeMillis;
    private volatile LsnIndex lsnIndex = new LsnIndex(Position.START);
    private volatile StateFacts facts;

    private final RequestFailures handlerFailures;
    /** Written before the first batch; an index that nothing above was applied here before the group was opened. */
    private long appliedBefore = -1;

    /** Set while nobody uses it. */
    private volatile StateStore store;

    private final StateReader reader;

    private ReplicaStateMachine replica;
    private volatile Optional<RuntimeException> incompatibility = Optional.empty();

    /** @param live directory for the running state; rebuilt at every opening */
    public AppliedState(
            ShardDescriptor descriptor,
            Application application,
            StateStoreFactory stores,
            Path live,
            EntryVerdicts verdicts,
            SlotJournal journal) {
        this.descriptor = descriptor;
        this.application = application;
        this.stores = stores instanceof WitnessStore.Factory ? stores : OwnStores.of(stores, application, descriptor);
        this.live = live;
        this.handlerFailures = new RequestFailures(descriptor.shard());
        this.verdicts = verdicts;
        this.journal = journal;
        this.fatalEntries = new FatalEntries(live, HeapShares.jvmBytes());
        this.fatalTimers = FatalEntries.ofTimers(live, HeapShares.jvmBytes());
        this.beginning = new LogBeginning(
                new LogVersions(1, descriptor.applyVersion()), descriptor.groupId(), descriptor.standby());
        this.facts = StateFacts.before(beginning);
        this.reader = new StateReader(descriptor.shard(), application, use, () -> store, () -> facts);
        this.checkpointVersions = new CheckpointVersions(descriptor.applyVersion());
        this.maker = new CheckpointMaker(checkpoints, journal);
    }

    public ShardDescriptor descriptor() {
        return descriptor;
    }

    /** Whether it applies nothing, and only notes how far the log is committed. */
    public boolean isWitness() {
        return stores instanceof WitnessStore.Factory;
    }

    public Application application() {
        return application;
    }

    /** Returns true if this build can drop the keys of other shards, at the apply version in force. */
    public boolean canTrim() {
        return StoredOwnedKeys.canTrim(application, facts.versions().applyVersion());
    }

    public boolean keepsOwnState() {
        return stores instanceof OwnStores;
    }

    /** Returns the time between checkpoints, if the application sets one. */
    public Optional<Duration> checkpointInterval() {
        return stores instanceof OwnStores own ? own.checkpointInterval() : Optional.empty();
    }

    /** Of the last entry in the newest checkpoint; 0 if there is none. */
    public long checkpointIndex() {
        return checkpoints.latest().map(StateCheckpoint::index).orElse(0L);
    }

    /** On a witness: as {@link WitnessStore.Factory#heldByVoters}. */
    public void heldByVoters(long term, long index) {
        ((WitnessStore.Factory) stores).heldByVoters(term, index);
    }

    public CheckpointStorage checkpoints() {
        return checkpoints;
    }

    /** Opens a checkpoint in a scratch directory next to it, which is how a store finds damage. Any thread may call this. */
    void verify(Path checkpoint, boolean filesChecked) throws IOException {
        Path scratch = checkpoint.resolveSibling(checkpoint.getFileName() + ".trial");
        try (StateStore trial = stores instanceof OwnStores own
                ? own.openRows(scratch, checkpoint)
                : filesChecked
                        ? stores.resume(scratch, Optional.of(checkpoint), damage -> {})
                        : stores.open(scratch, Optional.of(checkpoint))) {
            if (!chainListener.mayInstall(StoredChain.read(beginning.group(), trial))) {
                throw new IOException("the checkpoint does not continue the log that this replica has applied");
            }
        } catch (StateStoreException e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            DurableFiles.deleteTree(scratch);
        }
    }

    /** As {@link OwnStores#checkOpens}, if the application keeps its own state. Any thread may call this. */
    void checkOpens(Path checkpoint, boolean mayRelease) throws UnreadableSaveException, IOException {
        if (stores instanceof OwnStores own) {
            Path scratch = checkpoint.resolveSibling(checkpoint.getFileName() + ".trial");
            try {
                if (mayRelease) {
                    own.checkOpens(scratch, checkpoint, this::releaseOwnState);
                } else {
                    own.checkOpens(scratch, checkpoint);
                }
            } finally {
                DurableFiles.deleteTree(scratch);
            }
        }
    }

    private void releaseOwnState() {
        if (use.enter()) {
            try {
                if (store instanceof OwnStateStore own) {
                    own.release();
                }
            } finally {
                use.exit();
            }
        }
    }

    /** Returns true if an own state was closed for the trial of a received save, and nothing has replaced it yet. */
    public boolean isReleased() {
        return store instanceof OwnStateStore own && own.isReleased();
    }

    public Watchers watchers() {
        return watchers;
    }

    public ReplicaFeed feed() {
        return feed;
    }

    public void reportTo(ShardMetrics metrics) {
        metrics.gauge("sessions", () -> facts.openSessions());
        metrics.gauge("timers", () -> facts.timers().pending());
        metrics.gauge("handler.failures.total", handlerFailures::ofHandlers);
        upkeep.reportTo(metrics);
    }

    public StoreUpkeep upkeep() {
        return upkeep;
    }

    public StatePins pins() {
        return pins;
    }

    /** Sets who follows the log's checksums, before the state is opened. */
    public void listen(ChainListener listener) {
        chainListener = listener;
    }

    /** Sets the file in which outcomes outlast the process, before the state is opened. */
    public void recordOutcomesIn(Path file) {
        if (checksLastOutcomes()) {
            outcomes = new OutcomeCheck(new OutcomeFile(file));
        }
    }

    public OutcomeCheck outcomes() {
        return outcomes;
    }

    /**
     * Returns false for the built-in applications, which no deployment changes. The headers of later batches still check them, but their last
     * outcomes are worth neither a file nor an entry.
     */
    public boolean checksLastOutcomes() {
        return !isWitness() && !(application instanceof KvApplication || application instanceof LogApplication);
    }

    /** Returns true if this log's batches carry its leader's outcomes. Those of a standby come with its primary's entries instead. */
    public boolean logsOutcomes() {
        StateFacts now = facts;
        return now.versions().featureLevel() >= VersionSupport.OUTCOMES
                && !now.standing().standby();
    }

    /** Lets another member's checkpoint replace a state whose outcomes differ. Without that, the replica stays halted. */
    public void allowReplacement() {
        replacementAllowed = true;
    }

    /** Notes that this member was added to a running shard, whose early entries another build may have answered. */
    public void joinsLate() {
        joinsLate = true;
    }

    /** Returns false while the outcomes differ, unless an operator has asked for a member's checkpoint, or this new member has none yet. */
    public boolean mayBeReplaced() {
        return replacementAllowed
                || outcomes.difference()
                        .map(found -> joinsLate && checkpoints.latest().isEmpty() && !found.isDisputed())
                        .orElse(true);
    }

    /** Returns true if the replica can go on only from another member's checkpoint, now or after {@link #allowReplacement}. */
    public boolean needsReplacement() {
        return isOfDroppedVersion() || outcomes.difference().isPresent();
    }

    /** Sets what takes over each store that is opened, before the first one is. */
    public void manageStores(UnaryOperator<StateStore> with) {
        manager = with;
    }

    public ChainListener chainListener() {
        return chainListener;
    }

    SlotJournal journal() {
        return journal;
    }

    Path live() {
        return live;
    }

    /** Returns false before the first opening has succeeded, and after the close. */
    boolean isOpen() {
        return store != null && replica != null;
    }

    /** Returns false for a user's own kind of store, whose directory is not ours to write to. */
    boolean ownsLiveDirectory() {
        return store instanceof StagingStore;
    }

    /** Ends the feed. A long entry may delay the {@link #close}, and a kill during that wait does not count against the entry. */
    public void beginClose() {
        closing = true;
        feed.close();
        upkeep.beginClose();
        stopCountingDeaths();
    }

    private void stopCountingDeaths() {
        fatalEntries.close();
        fatalTimers.close();
    }

    /**
     * Runs a leader's round of timers that shows their commands to the application. One thread at a time may call this.
     *
     * @throws IllegalStateException if the last such rounds have each ended the process
     */
    public <T> T countingDeaths(Supplier<T> round) {
        fatalTimers.beginBatch(0);
        try {
            return round.get();
        } finally {
            fatalTimers.endBatches(0);
        }
    }

    /** @param index that nothing above was applied here before the group was opened */
    void wasAppliedBefore(long index) {
        appliedBefore = index;
    }

    /**
     * Opens the newest checkpoint, or an empty state; in place of what was open. Says where it begins.
     *
     * @param letGo asked again and again while queries still read from what is open: true leaves everything as it was
     * @param orHalt true if a save that this build cannot open makes the state {@link #unusable}, and false if it is an error
     * @return empty if it was left
     */
    Optional<Position> open(BooleanSupplier letGo, boolean orHalt) throws IOException {
        if (!use.beginReplacing(letGo)) {
            return Optional.empty();
        }
        Position position;
        try {
            closeStore();
            fatalEntries.load();
            fatalTimers.load();
            Optional<StateCheckpoint> newest = checkpoints.newest();
            Optional<Path> saved = newest.map(StateCheckpoint::directory);
            store = manager.apply(
                    stores instanceof OwnStores own ? own.open(live, saved, orHalt) : stores.open(live, saved));
            if (!isWitness()) {
                if (!ownsLiveDirectory()) {
                    fatalEntries.moveTo(checkpoints.directory());
                    fatalTimers.moveTo(checkpoints.directory());
                }
                long stored = store.position().index();
                fatalEntries.opened(stored, Math.max(appliedBefore, stored), chainListener.appliedBefore());
                fatalTimers.opened(-1, 0, -1);
            }
            replica = new ReplicaStateMachine(
                    store,
                    OwnStores.bind(application, store),
                    SessionLimits.FEATURE_LEVEL_1,
                    beginning,
                    verdicts,
                    journal);
            replica.keepChain();
            replacementAllowed = false;
            try {
                replica.checkWith(outcomes);
            } catch (OutcomeDiffersException e) {
                log.debug("[{}] the checkpoint is unusable", descriptor.shard(), e);
            }
            replica.announceTo(fatalEntries::beginEntry);
            replica.askForHintsIf(fatalEntries::allowsHints);
            reader.useOutcomes(replica.recentOutcomes());
            reader.useNumbering(replica::numbering);
            replica.reportTo(feed::record);
            replica.reportWritesTo(watchers::written);
            replica.reportFailuresTo(handlerFailures::ofHandler);
            replica.reportInheritedTo(feed::passOver);
            feed.jumpedTo(replica.position().lsn());
            pins.opened(store);
            upkeep.opened(store);
            replica.prefetchWith(upkeep::fetch);
            position = replica.position();
            journal.opened(position.lsn(), replica.slotNeed());
            checkpointVersions.opened(replica.versions().applyVersion(), position.index());
            lsnIndex = new LsnIndex(position);
            if (newest.isPresent() && newest.get().index() != position.index()) {
                throw new IOException("checkpoint " + newest.get().directory() + " holds the state at index "
                        + position.index() + ", not at the index of its name");
            }
            reader.copying(replica.standing().copying());
            reader.skippedUpTo(replica.lastSkipped());
            incompatibility = isWitness() || replica.standing().copying()
                    ? Optional.empty()
                    : StateInspector.incompatibility(application, store);
            unusable(); // before anybody reads
        } finally {
            use.endReplacing();
            watchers.wakeAll();
        }
        publish();
        return Optional.of(position);
    }

    /**
     * The state may be of versions that this replica does not have, or hold the effect of an entry that all others skip: says so, and
     * nothing can be read from it then.
     */
    Optional<RuntimeException> unusable() {
        Optional<RuntimeException> why = Optional.empty();
        try {
            // A checkpoint or a copy may replace an empty state before any entry of a dropped version is applied.
            boolean mayBeReplaced = replica.position().index() < 0 && isDropped(replica.versions());
            if (!isWitness() && !mayBeReplaced) { // A witness' versions stay the first.
                replica.checkVersions();
            }
            replica.checkSkips();
        } catch (UnsupportedVersionException | SkippedEntryAppliedException e) {
            why = Optional.of(e);
        }
        if (why.isEmpty() && store instanceof OwnStateStore own) {
            why = own.unopened();
        }
        why = why.or(outcomes::difference).or(() -> incompatibility);
        reader.refuseBecause(why.map(Throwable::getMessage));
        return why;
    }

    /** Where it has come, as the thread sees it that applies; others go by {@link #appliedIndex} and {@link #appliedLsn}. */
    public Position position() {
        return replica.position();
    }

    /**
     * Applies an entry; it is in the store at the next {@link #commit}. Where it fails, those before it are in the store, and {@link
     * #position} is the last of them.
     *
     * @param batchBytes length of the entry in the log
     */
    List<AppendOutcome> apply(long term, long index, EntryBatch batch, int batchBytes) {
        if (isWitness()) {
            replica.skip(term, index);
            return List.of();
        }
        List<AppendOutcome> outcomes;
        Position before = replica.position();
        boolean followed = replica.isStandby();
        boolean isCopy = StateCopy.isIn(batch);
        if (isCopy) {
            reader.copying(true);
        }
        synchronized (applying) {
            try {
                fatalEntries.beginBatch(index);
            } catch (IllegalStateException fatal) {
                commit(); // The replica halts at this batch, and not at those that were gathered before it.
                throw fatal;
            }
            try {
                outcomes = replica.apply(term, index, batch);
            } catch (RuntimeException | Error e) {
                fatalEntries.endBatches(before.index());
                throw e;
            }
            reader.skippedUpTo(replica.lastSkipped());
        }
        chainListener.applied(replica.chain());
        clusterTimeMillis = replica.position().clusterTimeMillis();
        if (isCopy) {
            lsnIndex = new LsnIndex(replica.position());
            feed.jumpedTo(replica.position().lsn());
        } else {
            lsnIndex.applied(before, replica.position(), outcomes, replica.blanks(), followed, batchBytes);
        }
        return outcomes;
    }

    /** Bytes for the next {@link #commit}. */
    long pendingBytes() {
        return replica.pendingBytes();
    }

    /** Writes what was applied, in one batch of the store. Waiting callers are notified by {@link #publish(long, boolean)}. */
    void commit() {
        synchronized (applying) {
            try {
                replica.commit();
            } finally {
                fatalEntries.endBatches(replica.position().index());
            }
        }
    }

    /** How far the store is: behind {@link #position} while entries wait for {@link #commit}, or where that failed. */
    public Position stored() {
        return replica.stored();
    }

    /** True if the store holds all that was applied. */
    boolean isCommitted() {
        return replica.isCommitted();
    }

    /** @throws CorruptFormatException if it is no batch of this shard, in this life */
    EntryBatch decode(ChosenEntry entry) {
        EntryBatch batch = EntryBatch.decode(entry.payload());
        ShardDescriptor own = descriptor;
        if (!batch.cluster().equals(own.cluster()) || !batch.generation().equals(own.generation())) {
            throw new CorruptFormatException("entry " + entry.index() + " is of cluster " + batch.cluster()
                    + " generation " + batch.generation() + ", this is " + own.cluster() + " generation "
                    + own.generation());
        }
        return batch;
    }

    /** Moves on over an entry that is not the application's. */
    void skip(long term, long index) {
        replica.skip(term, index);
    }

    /** Tells where it has come: completes what waits for it, in this thread. */
    void publish() {
        publish(0, false);
    }

    /**
     * @param bytes of entries that the store holds since the last call, and a checkpoint does not
     * @param answers true if this replica has proposed one of them
     */
    void publish(long bytes, boolean answers) {
        boolean primaryDecides = replica.isStandby() && replica.versions().featureLevel() >= VersionSupport.OUTCOMES;
        outcomes.publish(replica.lastCallLsn(), answers && !primaryDecides);
        maker.applied(bytes);
        chainListener.published(replica.chain());
        pins.written(replica.position().index());
        clusterTimeMillis = replica.position().clusterTimeMillis();
        StateFacts next = StateFacts.of(replica);
        if (next.standing().diverged() && !facts.standing().diverged()) {
            log.error(
                    "[{}] stopped at entry {}: {}",
                    descriptor.shard(),
                    replica.position().lsn(),
                    next.standing().problem().orElseThrow());
        }
        StateFacts before = facts;
        facts = next;
        if (!watchers.isEmpty() && !next.answersAs(before)) {
            watchers.wakeAll();
        }
        reader.copying(facts.standing().copying());
        appliedLsn.advance(replica.position().lsn().value());
        appliedRevision.advance(next.numbering().revisionOf(replica.position().lsn()));
        appliedIndex.advance(replica.position().index());
        feed.publish(replica.position().lsn(), replica.position().term(), next.standing());
    }

    /**
     * Makes a checkpoint while the state goes on.
     *
     * @param allowed asked while none can be replaced; false refuses
     * @return what is durable afterwards; index -1 if nothing was applied yet
     */
    Position checkpoint(BooleanSupplier allowed) throws IOException {
        StateStore open = reader.enter();
        try {
            StateFacts before = facts;
            Position position = maker.make(open, before.slotNeed(), lsnIndex, allowed, this::awaitConfirmed);
            outcomes.keepFrom(
                    position.index(),
                    before.slotNeed().map(need -> need.first().value()).orElse(Long.MAX_VALUE));
            checkpointVersions.written(before.versions().applyVersion(), position.index());
            return position;
        } finally {
            use.exit();
        }
    }

    /** A state that turns out to be wrong must not replace the last good checkpoint. */
    private void awaitConfirmed(Position written) throws IOException {
        boolean waits = logsOutcomes() && checksLastOutcomes() && !closing;
        if (!Confirmations.await(outcomes, written.lsn().value(), waits ? CONFIRMATION_TIMEOUT : Duration.ZERO)) {
            throw new IOException("the replica keeps its checkpoint, because its outcomes differ");
        }
    }

    /** Runs something while no checkpoint is made. */
    void betweenCheckpoints(Runnable action) {
        maker.between(action);
    }

    /** Looks or marks while no batch is being applied. */
    interface BetweenBatches<T> {
        /** @param appliedBefore index that nothing above was applied here before the last restart */
        T run(ReplicaStateMachine replica, long appliedBefore) throws IOException;
    }

    <T> T betweenBatches(BetweenBatches<T> action) throws IOException {
        reader.enter();
        try {
            synchronized (applying) {
                return action.run(replica, appliedBefore);
            }
        } finally {
            use.exit();
        }
    }

    /** Who reads from the store. */
    public StateReader reader() {
        return reader;
    }

    public Watermark appliedIndex() {
        return appliedIndex;
    }

    public Watermark appliedLsn() {
        return appliedLsn;
    }

    public Watermark appliedRevision() {
        return appliedRevision;
    }

    /** What else is known of it, after the last batch that the store has. */
    public StateFacts facts() {
        return facts;
    }

    /** Where LSNs lie in the engine's log; another one after a snapshot was installed. */
    public LsnIndex lsnIndex() {
        return lsnIndex;
    }

    /** What this replica can apply. */
    public VersionSupport support() {
        return ReplicaStateMachine.supportOf(application);
    }

    /** Cluster time of the last batch applied, in milliseconds; a new leader goes on from it before the store may have that batch. */
    public long clusterTimeMillis() {
        return clusterTimeMillis;
    }

    /** Returns the oldest apply version that a start or a recovery of this replica may need. */
    public int oldestNeededVersion() {
        return Math.min(checkpointVersions.oldest(), facts.versions().applyVersion());
    }

    /** Returns the apply version of the newest checkpoint. */
    public int checkpointVersion() {
        return checkpointVersions.newest();
    }

    /** Returns true if the state is of an apply version that is older than all of this build. */
    private boolean isOfDroppedVersion() {
        return !isWitness() && isDropped(facts.versions());
    }

    private boolean isDropped(LogVersions versions) {
        return versions.applyVersion() < application.oldestVersion();
    }

    /** Returns true if the apply version was raised, and a checkpoint would help to end the need for the old one. */
    public boolean needsCheckpointForVersion() {
        return checkpointVersions.isCheckpointDue(facts.versions().applyVersion(), bytesSinceCheckpoint() > 0);
    }

    /** As {@link StoredVersionSteps#versionAfter}. */
    public int applyVersionAfter(Lsn lsn) {
        return facts.versionSteps().map(steps -> steps.versionAfter(lsn)).orElse(descriptor.applyVersion());
    }

    /** Bytes of entries applied since the last checkpoint. */
    public long bytesSinceCheckpoint() {
        return maker.bytesSince();
    }

    /**
     * Ends all waiting, lets nobody begin to read, and closes the store; where somebody still reads after a few seconds (a query that
     * does not return), that is left to whoever ends last. Until then its directory cannot be opened again.
     */
    public void close() {
        stopCountingDeaths();
        if (!use.close(CLOSE_PATIENCE, this::closeStore)) {
            log.warn(
                    "[{}] closed while its state is still being read; {} stays in use until that has ended",
                    descriptor.shard(),
                    live);
        }
        journal.close();
        chainListener.close();
        outcomes.release();
        ReadUnavailableException closed = StateReader.unavailable("the replica closed");
        appliedIndex.fail(closed);
        appliedLsn.fail(closed);
        appliedRevision.fail(closed);
    }

    private void closeStore() {
        stopCountingDeaths();
        if (store != null) {
            reader.drop();
            pins.closing();
            store.close();
            store = null;
        }
    }
}
