package io.quorate.statemachine.store.replica;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.Inspectable;
import io.quorate.statemachine.app.MigrationStage;
import io.quorate.statemachine.store.BatchTransaction;
import io.quorate.statemachine.store.BoundedBatch;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.replica.outcome.BatchOutcome;
import io.quorate.statemachine.store.replica.outcome.OutcomeChain;
import io.quorate.statemachine.store.replica.outcome.OutcomeCheck;
import io.quorate.statemachine.store.replica.outcome.OutcomeDiffersException;
import io.quorate.wal.apply.BatchSequencer;
import io.quorate.wal.apply.RecentOutcomes;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.apply.SystemState;
import io.quorate.wal.apply.WriterSessions;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.FollowedLog;
import io.quorate.wal.ship.Numbering;
import io.quorate.wal.ship.OutcomeDigest;
import io.quorate.wal.ship.OwnedKeys;
import io.quorate.wal.ship.ShippedEntries;
import io.quorate.wal.slot.Slot;
import io.quorate.wal.slot.SlotNeed;
import io.quorate.wal.stripe.StripedObjects;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Applies committed batches to a store through the user's function. Many batches may be gathered before one {@link #commit}
 * writes their data, sessions and position atomically. Where one fails, those gathered before it are applied again without it and
 * written, so that how many were gathered changes neither what the store holds then nor at which entry it stops.
 *
 * <p>Invariant: the store holds the state after exactly the batches up to its position. Not thread-safe: owned by the thread
 * that applies.
 *
 * <p>After an exception nothing may be applied or committed with this object any more: the batch that failed may have been done
 * halfway. What was applied before it is in the store then, and {@link #position} and {@link #isCommitted} say so; unless it was the
 * store that failed, which must be opened anew.
 */
public final class ReplicaStateMachine {
    private record Gathered(long term, long index, EntryBatch entries) {}

    private final StateStore store;
    private final Application application;
    private final boolean readsByKey;
    private final SessionLimits limits;
    private final LogBeginning beginning;
    private final EntryVerdicts verdicts;
    private final EntryJournal journal;
    /** Applied, and needed by a slot; handed on behind the store's write. */
    private final List<LogEntry> journaled = new ArrayList<>();
    /** Applied, and not in the store yet. */
    private final List<Gathered> gathered = new ArrayList<>();

    private final RecentOutcomes recentOutcomes = new RecentOutcomes();

    private WriterSessions sessions;
    private SystemState system;
    private BatchSequencer sequencer;
    private BoundedBatch bounded;
    private Consumer<Optional<Set<Bytes>>> writes = keys -> {};
    private StateBatch batch;
    private BatchTransaction transaction;
    private PrefetchedView stored;
    private Function<List<Bytes>, Map<Bytes, Bytes>> fetch = keys -> Map.of();
    private BooleanSupplier hinting = () -> true;
    private Position position;
    private Lsn lastSkipped;
    private StoredOutcomes entryOutcomes;
    private StoredTimers timers;
    private StoredAnswers answers;
    private StoredWallClock wallClock;
    private StoredOwnedKeys keys;
    private StoredMigration migration;
    private StoredVersionSteps versionSteps;
    private OutcomeChain digests;
    private OutcomeCheck check = new OutcomeCheck();
    /** The primary's digests that lie ahead in the shipped entries that are being applied. */
    private final Queue<OutcomeDigest> shippedDigests = new ArrayDeque<>();

    private long applyingEpoch;
    private boolean logsOutcomes;

    /** Set before the store has the entries that it numbers. */
    private volatile Numbering numbering;

    private BiConsumer<LogEntry, ApplyResult> results = (entry, result) -> {};
    private Consumer<RuntimeException> failures = failure -> {};
    private Consumer<Lsn> inherited = lsn -> {};
    private Consumer<Lsn> beforeEntry = lsn -> {};
    private Optional<StoredChain> chain = Optional.empty();

    /**
     * Continues from the position of the store. Whether its versions are supported shows at {@link #checkVersions} or at the
     * first batch.
     *
     * @param beginning what the log begins with
     * @param verdicts asked for every entry of the application
     * @param journal takes what slots need
     */
    public ReplicaStateMachine(
            StateStore store,
            Application application,
            SessionLimits limits,
            LogBeginning beginning,
            EntryVerdicts verdicts,
            EntryJournal journal) {
        this.verdicts = verdicts;
        this.journal = journal;
        this.store = store;
        this.application = application;
        this.readsByKey = PrefetchedView.readsByKey(application);
        this.limits = limits;
        this.beginning = beginning;
        load();
        checkWith(check);
    }

    private void load() {
        position = store.position();
        lastSkipped = StoredSkips.last(store);
        entryOutcomes = new StoredOutcomes(store);
        recentOutcomes.jumpedTo(position.lsn());
        chain = chain.map(earlier -> new StoredChain(beginning.group(), store));
        system = StoredSystem.load(store, application, beginning);
        versionSteps = new StoredVersionSteps(store, beginning.versions().applyVersion(), versions());
        // while a state is being copied its rows may be there in part
        sessions = system.followed().isCopying() ? new WriterSessions(limits) : StoredSessions.load(store, limits);
        sequencer = new BatchSequencer(sessions, system, position.lsn(), position.clusterTimeMillis());
        digests = new OutcomeChain(store, !system.followed().isCopying());
        digests.effects().compareValuesBy(Inspectable.comparedValues(application));
        logsOutcomes = versions().featureLevel() >= VersionSupport.OUTCOMES;
        timers = new StoredTimers(store, system, digests.effects());
        sequencer.checkTimersWith(timers::isPending);
        sequencer.announceShippedTo(this::beforeShipped);
        wallClock = new StoredWallClock(store, system);
        noteClock(position.lsn().next());
        answers = new StoredAnswers(store, system);
        sequencer.eraseAnswersWith(answers::erase);
        sequencer.setKeyLifetimeWith(answers::changeLifetime);
        sequencer.checkKeysWith(record -> answers.admit(record, sequencer.clusterTimeMillis()));
        keys = new StoredOwnedKeys(store, system, application);
        migration = new StoredMigration(store, system, application);
        sequencer.ownKeysWith(keys::objection, this::applyStep);
        numbering = system.numbering().get();
        begin();
    }

    private void begin() {
        gathered.clear();
        journaled.clear();
        bounded = new BoundedBatch(store);
        bounded.reportChangesTo(digests.effects());
        batch = bounded.changes();
        stored = new PrefetchedView(store.view(Keyspace.USER), readsByKey);
        transaction = BatchTransaction.exclusive(
                stored, batch, Keyspace.USER, () -> system.versions().current().applyVersion());
        timers.begin(batch);
        answers.begin(batch);
        transaction.useOwnership(key -> keys.owned().owns(key));
        transaction.useFullOwnership(() -> keys.owned().isAll());
        transaction.useRangeOwnership((from, to) -> keys.owned().ownsAll(from, to));
        transaction.useFeatureLevel(() -> system.versions().current().featureLevel());
        transaction.useTimers(timers);
        transaction.useTimerSavepoints(this::keepChanges, this::undoChanges);
        transaction.useAnswers(answers::forgetKeyIfRefused);
        transaction.useFailures(failure -> failures.accept(failure));
        transaction.useWallClock(wallClock::millisOf);
        transaction.useRevisions(entry -> system.numbering().get().revisionOf(entry.lsn()));
        transaction.useTimelines(entry -> system.numbering().get().epochOf(entry.lsn(), 0));
        keys.begin(batch, transaction);
        migration.begin(batch, transaction);
    }

    private void keepChanges() {
        timers.savepoint();
        if (versions().featureLevel() >= VersionSupport.SERVICES) {
            digests.effects().keep();
        }
    }

    /** Below the feature level, the digest also covers what is undone. */
    private void undoChanges() {
        timers.rollback();
        if (versions().featureLevel() >= VersionSupport.SERVICES) {
            digests.effects().undo();
        }
    }

    /** Reports each of the application's entries before the store has it. After a failure, an entry may be reported again. */
    public void reportTo(BiConsumer<LogEntry, ApplyResult> observer) {
        results = observer;
    }

    /** Sets who gets the {@link BoundedBatch#changedKeys} of each batch that the store has taken. */
    public void reportWritesTo(Consumer<Optional<Set<Bytes>>> observer) {
        writes = observer;
    }

    /** Reports each bug that the application has caught. An entry that is applied again is reported again. */
    public void reportFailuresTo(Consumer<RuntimeException> observer) {
        failures = observer;
    }

    /** Announces each entry just before the application gets it. An exception counts as the application's failure at that entry. */
    public void announceTo(Consumer<Lsn> observer) {
        beforeEntry = observer;
    }

    /** Sets what reads the keys of {@link Application#keysToRead} from the store. It may leave out any of them. */
    public void prefetchWith(Function<List<Bytes>, Map<Bytes, Bytes>> reader) {
        fetch = reader;
    }

    /** Sets what decides for each batch whether {@link Application#keysToRead} is called. */
    public void askForHintsIf(BooleanSupplier allowed) {
        hinting = allowed;
    }

    private void prefetch(List<LogRecord> records) {
        stored.prefetch(hinting.getAsBoolean() ? records : List.of(), application, fetch);
    }

    private void beforeShipped(ShippedEntries shipped) {
        prefetch(shipped.entries().stream().map(LogEntry::record).toList());
        shippedDigests.clear();
        shippedDigests.addAll(shipped.outcomes());
        // A sender that connects repeats the last entry. A former primary has no checksum of that, and may have
        // another.
        if (system.followed().lastChecksum() != 0) {
            compareWithPrimary();
        }
    }

    /**
     * Sets what compares the outcomes, after {@link #keepChain} and before the first batch.
     *
     * @throws OutcomeDiffersException if the store's state is known to be wrong
     */
    public void checkWith(OutcomeCheck outcomes) {
        check = outcomes;
        check.opened(
                position.term(),
                position.lsn().value(),
                chain().newest().map(run -> new BatchOutcome(run.last(), run.lastHash(), digests.digest())));
    }

    /** As {@link OutcomeChain#lastCallLsn}. */
    public long lastCallLsn() {
        return digests.lastCallLsn();
    }

    /** Reports the entries that a new shard inherits, which {@link #reportTo} leaves out. */
    public void reportInheritedTo(Consumer<Lsn> observer) {
        inherited = observer;
    }

    public StoredTimers.Summary timers() {
        return timers.summary();
    }

    /** Returns what the idempotency keys and their results count towards their limit. */
    public long idempotencyBytes() {
        return answers.bytes();
    }

    public long idempotencyLifetimeMillis() {
        return answers.lifetimeMillis();
    }

    /** Returns the cluster time of the oldest idempotency key, if the keys nearly fill their room. */
    public OptionalLong oldestKeyMillisIfFull() {
        return answers.oldestMillisIfFull();
    }

    /** Returns true if the shard has ever dropped an idempotency key. */
    public boolean hasDroppedIdempotencyKeys() {
        return answers.hasDroppedKeys();
    }

    /** Returns wall-clock time less cluster time at the last reading in the log, if there is one. */
    public OptionalLong wallClockOffsetMillis() {
        return wallClock.offsetMillis();
    }

    /** Returns the wall-clock time of the last entry, if the log has a reading. */
    public OptionalLong wallClockMillis() {
        return wallClock.latestMillis();
    }

    /** Returns the keys that the shard owns after the last batch applied. */
    public OwnedKeys ownedKeys() {
        return keys.owned();
    }

    /** Returns where the migration stands after the last batch applied. */
    public MigrationStage migration() {
        return migration.stage();
    }

    /** Returns the numbering of all entries in the store. Any thread may call this. */
    public Numbering numbering() {
        return numbering;
    }

    /** As {@link BatchSequencer#blanks}. */
    public BitSet blanks() {
        return sequencer.blanks();
    }

    public RecentOutcomes recentOutcomes() {
        return recentOutcomes;
    }

    /** Keeps checksums of the log in the state. Must be called before the first batch, and only if the indices are an engine's. */
    public void keepChain() {
        chain = Optional.of(new StoredChain(beginning.group(), store));
    }

    /** Returns the checksums up to the last entry applied. */
    public LogChain chain() {
        return chain.map(kept -> kept.through(position.index())).orElse(LogChain.EMPTY);
    }

    /** What an application can apply in this build. */
    public static VersionSupport supportOf(Application application) {
        return StoredVersions.supportOf(application);
    }

    /** The versions in force after the last batch applied. */
    public LogVersions versions() {
        return system.versions().current();
    }

    /** Returns where the apply version rose, up to the last batch applied. */
    public StoredVersionSteps versionSteps() {
        return versionSteps;
    }

    /** The slots after the last batch applied. */
    public List<Slot> slots() {
        return system.slots().all();
    }

    /** The striped objects after the last batch applied. */
    public StripedObjects.Listing objects() {
        return system.objects().list();
    }

    /** What must stay here for slots, after the last batch applied; empty if they need nothing. */
    public Optional<SlotNeed> slotNeed() {
        return system.need();
    }

    /** Whether the log takes entries of a primary, after the last batch applied. */
    public boolean isStandby() {
        return system.followed().isStandby();
    }

    /** As {@link FollowedLog#lastChecksum}, after the last batch applied. */
    public int lastFollowedChecksum() {
        return system.followed().lastChecksum();
    }

    /** Whether the log follows another one, after the last batch applied. */
    public FollowedLog.Standing standing() {
        return system.followed().standing();
    }

    /** @throws io.quorate.wal.log.UnsupportedVersionException if the state is of versions that this replica does not have */
    public void checkVersions() {
        if (!sequencer.isEmptyStandby()) {
            system.versions().check();
        }
    }

    /** @throws SkippedEntryAppliedException if the state holds the effect of an entry that is to be skipped */
    public void checkSkips() {
        for (Lsn lsn : verdicts.skippedUpTo(position.lsn())) {
            if (!wasSkipped(lsn)) {
                throw new SkippedEntryAppliedException(lsn);
            }
        }
    }

    /** Position after the last batch applied, committed to the store or not. */
    public Position position() {
        return position;
    }

    /** Position of the last batch that the store holds. */
    public Position stored() {
        return store.position();
    }

    /** True if the store holds all that was applied: nothing waits for {@link #commit}. */
    public boolean isCommitted() {
        return gathered.isEmpty();
    }

    /** Bytes gathered for the next {@link #commit}. They count as unlimited once the store has parts of them, for which checkpoints wait. */
    public long pendingBytes() {
        return bounded.hasParts() ? Long.MAX_VALUE : batch.bytes();
    }

    /**
     * Applies a committed batch; a batch at or below the applied index is skipped. It is in the store at the next {@link #commit}, or
     * as soon as a later one fails.
     *
     * @return outcome of each record, in order; empty if skipped
     * @throws ApplyFailedException if the application failed at an entry; says at which
     * @throws OutcomeDiffersException if this or an earlier batch had another outcome elsewhere; nothing that was gathered is written then
     * @throws EntryHeldException if an entry must wait for an operator's word
     * @throws io.quorate.wal.log.UnsupportedVersionException if the log asks for versions that this replica does not have
     */
    public List<AppendOutcome> apply(long term, long index, EntryBatch entries) {
        if (index <= position.index()) {
            return List.of();
        }
        if (store instanceof ExternalState external) {
            // Each batch is committed by itself, so a failure never makes the application see an earlier one twice.
            return external.change(() -> {
                List<AppendOutcome> outcomes = gather(term, index, entries);
                commit();
                return outcomes;
            });
        }
        return gather(term, index, entries);
    }

    private List<AppendOutcome> gather(long term, long index, EntryBatch entries) {
        if (StateCopy.isIn(entries)) {
            try {
                return copy(term, index, entries);
            } catch (RuntimeException | Error e) {
                bounded.discard(e);
                throw e;
            }
        }
        Gathered next = new Gathered(term, index, entries);
        try {
            return apply(next);
        } catch (OutcomeDiffersException e) {
            bounded.discard(e);
            throw e;
        } catch (RuntimeException | Error e) {
            bounded.discard(e);
            commitAgain(e);
            throw e;
        }
    }

    private List<AppendOutcome> apply(Gathered next) {
        applyingEpoch = next.term();
        next.entries().outcome().ifPresent(header -> check.logged(next.term(), header));
        prefetch(next.entries().records());
        List<AppendOutcome> outcomes = sequencer.apply(next.entries(), next.term(), this::applyAndReport, this::placed);
        check.applied(next.term(), new BatchOutcome(next.index(), LogRun.hash(next.entries()), digests.digest()));
        if (store instanceof ExternalState external) {
            check.replayed(digests.digest(), external::comparedDigest);
        }
        position = new Position(sequencer.applied(), next.term(), next.index(), sequencer.clusterTimeMillis());
        gathered.add(next);
        chain.ifPresent(kept -> kept.add(next.term(), next.index(), next.entries()));
        return outcomes;
    }

    /** Takes parts of a primary's state: in the store at once, since all that is held of it here may have changed. */
    private List<AppendOutcome> copy(long term, long index, EntryBatch entries) {
        commit();
        StateCopy.Taken taken = StateCopy.take(entries.records(), system.followed(), store, batch);
        StoredFollowing.drain(system.followed(), batch);
        chain.ifPresent(kept -> {
            kept.add(term, index, entries);
            kept.rewrite(index, batch);
        });
        bounded.commit(new Position(taken.lsn, term, index, taken.clusterTimeMillis));
        if (taken.complete && store instanceof ExternalState external) {
            external.adoptCopy();
        }
        load();
        checkWith(check);
        journal.committed(List.of(), position.lsn(), system.need());
        return taken.outcomes;
    }

    private void noteClock(Lsn from) {
        wallClock.from(from).ifPresent(recentOutcomes.details()::clockChanged);
    }

    private void placed(LogEntry entry) {
        timers.placed(entry);
        wallClock.placed(entry);
        if (StoredWallClock.isReading(entry.record())) {
            noteClock(entry.lsn());
        }
        keys.placed(entry);
        if (entry.kind() != EntryKind.USER) {
            StoredArchiveMark.update(entry, system, store, batch);
            StoredSlotStarts.update(entry, system.slots(), batch);
            if (store instanceof ExternalState external) {
                if (entry.kind() == EntryKind.VERSIONS) {
                    beforeEntry.accept(entry.lsn());
                }
                external.useVersion(versions().applyVersion());
            }
            versionSteps.placed(entry.lsn(), versions(), batch);
        }
        digest(entry);
        Optional<SlotNeed> need = system.slots().need();
        if (need.isEmpty()) {
            journaled.clear();
        } else if (need.get().since().compareTo(entry.lsn()) < 0) {
            journaled.add(entry);
        }
    }

    /** Below the feature level, each replica's chain begins where its first checkpoint of this release ends. */
    private void digest(LogEntry entry) {
        if (!logsOutcomes && versions().featureLevel() >= VersionSupport.OUTCOMES) {
            logsOutcomes = true;
            digests.restart();
        }
        digests.add(entry);
        compareWithPrimary();
    }

    private void compareWithPrimary() {
        long lsn = sequencer.applied().value();
        while (!shippedDigests.isEmpty() && shippedDigests.peek().lsn() <= lsn) {
            OutcomeDigest primary = shippedDigests.remove();
            if (primary.lsn() == lsn) {
                check.shipped(applyingEpoch, digests.digest(), primary);
            }
        }
    }

    /** Applies what was gathered from the store's position on, one by one, and leaves out what a later batch has done halfway. */
    private void commitAgain(Throwable failure) {
        if (gathered.isEmpty()) {
            return;
        }
        List<Gathered> again = List.copyOf(gathered);
        try {
            load();
            for (Gathered next : again) {
                apply(next);
                commit();
            }
        } catch (RuntimeException | Error e) {
            bounded.discard(e);
            if (e != failure) { // an OutOfMemoryError may be the same one
                e.addSuppressed(failure);
            }
            throw e;
        }
    }

    private ApplyResult applyAndReport(LogEntry entry) {
        timers.consume(entry);
        ApplyResult result = applyEntry(entry);
        digests.decided(result.refused());
        answers.applied(entry, result);
        if (sequencer.isInheriting()) {
            inherited.accept(entry.lsn());
        } else {
            results.accept(entry, result);
        }
        return result;
    }

    /** An operator may skip an entry at which a trim or a migration failed. The next step would fail too, so that ends the work. */
    private ApplyResult applyStep(LogEntry entry) {
        boolean migrates = StoredMigration.isStep(entry.record());
        if (skips(entry)) {
            if (migrates) {
                migration.stop();
            } else {
                keys.stopDropping();
            }
            return ApplyResult.SKIPPED;
        }
        try {
            asApplication(entry, () -> beforeEntry.accept(entry.lsn()));
            ApplyResult result = migrates ? migration.apply(entry) : keys.apply(entry);
            asApplication(entry, bounded::checkIntact);
            digests.decided(result.refused());
            return result;
        } catch (ApplyFailedException e) {
            rethrowDamage(e);
            throw e;
        }
    }

    private void asApplication(LogEntry entry, Runnable check) {
        try {
            check.run();
        } catch (RuntimeException e) {
            throw new ApplyFailedException(application.name(), entry, e);
        }
    }

    private boolean skips(LogEntry entry) {
        boolean skipped = sequencer.isSkippedByPrimary(entry.lsn()) || verdicts.isSkipped(entry);
        if (skipped) {
            StoredSkips.add(entry, batch);
            lastSkipped = entry.lsn();
            digests.restart(); // A member or a primary that was declared lost may have logged another outcome.
        }
        return skipped;
    }

    private ApplyResult applyEntry(LogEntry entry) {
        if (skips(entry)) {
            entryOutcomes.hadNoEffect(entry.lsn());
            recentOutcomes.hadNoEffect(entry.lsn());
            if (application instanceof Inspectable inspectable
                    && versions().featureLevel() >= VersionSupport.SERVICES) {
                transaction.savepoint();
                inspectable.skipped(entry, transaction);
            }
            return ApplyResult.SKIPPED;
        }
        transaction.savepoint();
        ApplyResult result;
        try {
            beforeEntry.accept(entry.lsn());
            result = timers.apply(application, entry, transaction);
            bounded.checkIntact();
            if (result.refused() || !application.tookEffect(result)) {
                entryOutcomes.hadNoEffect(entry.lsn());
                recentOutcomes.hadNoEffect(entry.lsn());
            }
        } catch (Exception | Error e) { // of the application, which may not declare a checked one
            rethrowDamage(e);
            throw new ApplyFailedException(application.name(), entry, e);
        }
        if (result.refused()) {
            transaction.rollback();
            recentOutcomes
                    .details()
                    .refused(
                            entry.lsn(),
                            application instanceof Inspectable tables
                                    ? tables.codeOfRefusal(result.value())
                                    : Optional.empty());
        }
        return result;
    }

    /** A damaged store is not the entry's fault, so the entry must not be offered for skipping. */
    private static void rethrowDamage(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof StateStoreException ofStore && ofStore.getCause() instanceof CorruptFormatException) {
                throw ofStore;
            }
        }
    }

    /** Writer sessions that are open after the last batch applied. */
    public int openSessions() {
        return sessions.size();
    }

    /** As {@link WriterSessions#exhaustedLimit}. */
    public Optional<String> exhaustedSessionLimit() {
        return sessions.exhaustedLimit();
    }

    /** True if the state holds that an entry was skipped, in the store or at the next {@link #commit}. */
    public boolean wasSkipped(Lsn lsn) {
        return StoredSkips.contains(store, batch, lsn);
    }

    /** No entry behind this one was skipped, up to the last batch applied. */
    public Lsn lastSkipped() {
        return lastSkipped;
    }

    /** Notes a consensus entry that carries no batch, so that the position does not lag behind it. */
    public void skip(long term, long index) {
        if (index > position.index()) {
            position = new Position(position.lsn(), term, index, position.clusterTimeMillis());
        }
    }

    /** Writes what was gathered, atomically with its position. */
    public void commit() {
        if (position.index() == store.position().index()) {
            return;
        }
        try {
            write();
        } catch (RuntimeException | Error e) {
            bounded.discard(e);
            throw e;
        }
    }

    private void write() {
        StoredSessions.drain(sessions, batch);
        timers.drain(batch);
        answers.drain();
        wallClock.drain(batch);
        digests.drain(batch);
        StoredSystem.drain(system, batch);
        entryOutcomes.drain(position.lsn(), system.slots().need(), batch);
        chain.ifPresent(kept -> kept.drain(position.index(), batch));
        numbering = system.numbering().get();
        bounded.commit(position);
        writes.accept(bounded.changedKeys());
        recentOutcomes.appliedUpTo(position.lsn());
        journal.committed(List.copyOf(journaled), position.lsn(), system.need());
        begin();
    }

    /**
     * Makes the store the first state of the group that continues this log after a lost majority, at that group's first term and index.
     * Nothing may be applied with this object afterwards.
     *
     * @param now the wall clock, at which revisions and epochs continue; empty to let them repeat
     */
    public void continueIn(UUID group, long term, long index, Optional<Instant> now) {
        commit();
        if (now.isPresent() && !isStandby() && versions().featureLevel() >= VersionSupport.OWNERSHIP) {
            system.numbering().set(system.numbering().get().begin(position.lsn(), Numbering.Stamp.at(now.get(), true)));
        }
        system.followed().recovered(group, position.lsn());
        system.slots().invalidateAll();
        StoredSystem.drain(system, batch);
        bounded.commit(new Position(position.lsn(), term, index, position.clusterTimeMillis()));
    }
}
