package io.quorate.statemachine.store.apply;

import io.quorate.statemachine.access.StoredText;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.Inspectable;
import io.quorate.statemachine.app.SealsCursors;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.client.concurrent.SharedUse;
import io.quorate.statemachine.client.wire.CallerQuery;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateDigest;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.own.OwnStateStore;
import io.quorate.statemachine.store.replica.KvOwnership;
import io.quorate.statemachine.store.replica.NamedKeys;
import io.quorate.statemachine.store.replica.StateCopy;
import io.quorate.statemachine.store.replica.StoredArchiveMark;
import io.quorate.statemachine.store.replica.StoredOutcomes;
import io.quorate.statemachine.store.replica.StoredRepeats;
import io.quorate.statemachine.store.replica.StoredSkips;
import io.quorate.statemachine.store.replica.StoredSlotStarts;
import io.quorate.statemachine.store.replica.StoredTimers;
import io.quorate.topology.ShardId;
import io.quorate.wal.apply.RecentOutcomes;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CallerText;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.Numbering;
import io.quorate.wal.ship.OwnedKeys;
import io.quorate.wal.ship.ShippedState;
import io.quorate.wal.slot.EntryDetails;
import io.quorate.wal.slot.EntryOutcomes;
import io.quorate.wal.slot.SlotCommand;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Reads from a replica's store, while it is there and whole. Any thread. */
public final class StateReader {
    private final ShardId shard;
    private final Application application;
    private final boolean namesKeys;
    private final RequestFailures failures;
    private final SharedUse use;
    private final Supplier<StateStore> store;
    private final Supplier<StateFacts> facts;
    private final QuerySnapshots snapshots = new QuerySnapshots();
    private final Optional<StateInspector> inspector;
    /** Why the state cannot be read although it is there. */
    private volatile Optional<String> unreadable = Optional.empty();
    /** True from before the store has a part of a primary's state until it has all. */
    private volatile boolean copying;
    /** Raised before the store has that entry. Spares readers of the log a scan for each slice, which seeks in every memtable and new table. */
    private volatile Lsn lastSkipped = Lsn.ZERO;

    private volatile RecentOutcomes recent = new RecentOutcomes();

    private volatile Supplier<Numbering> numbering = () -> Numbering.FIRST;

    private record ArchiveMark(StateStore store, Position position, Optional<SlotCommand> start) {}

    /** Every status asks for the mark, and must not open an idle store. */
    private volatile Optional<ArchiveMark> archiveMark = Optional.empty();

    /** @param store null while it is closed; only asked for in a use of it */
    StateReader(
            ShardId shard,
            Application application,
            SharedUse use,
            Supplier<StateStore> store,
            Supplier<StateFacts> facts) {
        this.shard = shard;
        this.failures = new RequestFailures(shard, "query");
        this.application = application;
        this.namesKeys = NamedKeys.areNamedBy(application);
        this.inspector = application instanceof Inspectable inspectable
                ? Optional.of(new StateInspector(inspectable, snapshots))
                : Optional.empty();
        this.use = use;
        this.store = store;
        this.facts = facts;
        if (application instanceof SealsCursors sealing) {
            sealing.useFeatureLevel(() -> facts.get().versions().featureLevel());
        }
        if (application instanceof Inspectable inspectable) {
            inspectable.useRenumbering(() -> numbering.get().distance());
        }
    }

    /** @param why nothing can be read; empty if it can */
    void refuseBecause(Optional<String> why) {
        unreadable = why.map(text -> StoredText.of(shard, text));
    }

    void useOutcomes(RecentOutcomes ofReplica) {
        recent = ofReplica;
    }

    void useNumbering(Supplier<Numbering> ofReplica) {
        numbering = ofReplica;
    }

    void copying(boolean now) {
        copying = now;
    }

    void skippedUpTo(Lsn last) {
        lastSkipped = last;
    }

    /** Releases the snapshot that queries share, so that the store can be closed. */
    public void drop() {
        if (!snapshots.isEmpty()) {
            snapshots.drop();
        }
    }

    /** Answers a query from one state, at or behind all that was applied before the call, and says from which. */
    public QueryResult query(Bytes query) {
        return query(query, UnaryOperator.identity());
    }

    /** @param wrapper is put around the view that the application reads. An application with its own state has none */
    public QueryResult query(Bytes asked, UnaryOperator<StateView> wrapper) {
        // A user must never become anonymous, because a handler may trust anonymous callers.
        boolean named = facts.get().versions().featureLevel() >= VersionSupport.SERVICES
                || CallerQuery.callerOf(asked).filter(CallerText::isUser).isPresent();
        Bytes query = named ? asked : CallerQuery.anonymous(asked);
        StateStore open = enter();
        if (open instanceof OwnStateStore own) {
            try {
                Runnable check = () -> {
                    checkWhole();
                    if (namesKeys) {
                        checkKeys(snapshots.ownedKeys(own), query);
                    }
                };
                QueryResult result = own.query(query, check, () -> snapshots.ownedKeys(own)::owns, failures::inQuery);
                return answer(result.applied(), result.value());
            } finally {
                use.exit();
            }
        }
        try (QuerySnapshots.Lease lease = snapshots.lease(open)) {
            checkWhole();
            if (namesKeys) {
                checkKeys(lease.ownedKeys(), query);
            }
            StateView rows = wrapper.apply(lease.view());
            Bytes value = KvOwnership.appliesTo(application.name()) // Its pages are bounded.
                    ? application.query(query, KvOwnership.view(lease.ownedKeys(), rows))
                    : failures.inQuery(
                            () -> WatchedView.query(rows, view -> GuardedView.query(application, query, view)));
            return answer(lease.position().lsn(), value);
        } finally {
            use.exit();
        }
    }

    private void checkKeys(OwnedKeys owned, Bytes query) {
        failures.inQuery(Executors.callable(() -> NamedKeys.checkQuery(application, owned, query)));
    }

    /** Says so if the queries keep failing. An application that names its requests reports each of them itself. */
    public Optional<String> failing(long nowNanos) {
        return inspector.isPresent() ? Optional.empty() : failures.failing(nowNanos);
    }

    private QueryResult answer(Lsn applied, Bytes value) {
        failures.succeeded();
        return new QueryResult(applied, value, numbering.get().revisionOf(applied));
    }

    /** To be called behind a snapshot, since the copy of a primary's state may have begun before it. */
    private void checkWhole() {
        if (copying) {
            throw unavailable("the shard is a standby, and the state of its primary is on its way here");
        }
    }

    /** Called every few milliseconds: what a query read from must not keep overwritten data for long. */
    public void dropOutdatedSnapshot() {
        if (!snapshots.isEmpty() && use.tryEnter()) {
            try {
                if (store.get() != null) {
                    snapshots.dropOutdated(store.get());
                }
            } finally {
                use.exit();
            }
        }
    }

    /** Runs work, such as a purge, during which no snapshot is kept for later queries. */
    public boolean withoutSharedSnapshot(BooleanSupplier work) {
        return snapshots.withoutSharing(work);
    }

    /** As {@link io.quorate.statemachine.store.hosted.ShardShipping#copyState}. */
    public void copy(long id, int partBytes, StateCopy.Receiver receiver) {
        StateStore open = enter();
        try (StateSnapshot snapshot = OwnStateStore.toCopy(open)) {
            checkWhole();
            Position at = snapshot.position();
            LogHistory history = facts.get().standing().history().upTo(at.lsn());
            StateCopy.cut(
                    snapshot,
                    new ShippedState.Copy(id, history, at.lsn(), at.clusterTimeMillis(), 0),
                    partBytes,
                    receiver);
        } finally {
            use.exit();
        }
    }

    /** Returns the application's rows in a snapshot, as a query sees them, for a reader that passes over them once. */
    public static StateView rowsOf(StateSnapshot snapshot) {
        OwnedKeys owned = new QuerySnapshots().ownedKeys(snapshot.view(Keyspace.SYSTEM));
        return NamedKeys.view(() -> owned, snapshot.uncachedView(Keyspace.USER));
    }

    /** As {@link SharedUse#isAwaited}. */
    public boolean isAwaited() {
        return use.isAwaited();
    }

    /** Entries that were skipped, of some of the log. */
    public Set<Lsn> skipped(Lsn first, Lsn last) {
        StateStore open = enter();
        try {
            return first.compareTo(lastSkipped) > 0
                    ? Set.of()
                    : StoredSkips.between(open.view(Keyspace.SYSTEM), first, last);
        } finally {
            use.exit();
        }
    }

    /** As {@link StoredSlotStarts#checksumOf}. */
    public int slotStartChecksum(Lsn lsn) {
        StateStore open = enter();
        try {
            return StoredSlotStarts.checksumOf(open.view(Keyspace.SYSTEM), lsn);
        } finally {
            use.exit();
        }
    }

    /** As {@link StoredRepeats#among}. */
    public Set<LogRecord> repeats(List<LogRecord> records) {
        StateStore open = enter();
        try {
            return StoredRepeats.among(records, open);
        } finally {
            use.exit();
        }
    }

    /** As {@link StoredTimers#due}. */
    public List<LogRecord> dueTimers(long nowMillis, SliceLimits limits, Predicate<LogRecord> mayFire) {
        StateStore open = enter();
        try {
            return StoredTimers.due(open.view(Keyspace.SYSTEM), nowMillis, limits, mayFire);
        } finally {
            use.exit();
        }
    }

    /** As {@link RecentOutcomes#between}, or else {@link StoredOutcomes#between}. */
    public EntryOutcomes outcomes(Lsn first, Lsn last) {
        StateStore open = enter();
        try (StateSnapshot snapshot = open.snapshot()) {
            return recent.between(first, last)
                    .orElseGet(() -> StoredOutcomes.between(snapshot.view(Keyspace.SYSTEM), first, last));
        } finally {
            use.exit();
        }
    }

    public EntryDetails details(Lsn first, Lsn last) {
        return recent.details().between(first, last);
    }

    /** As {@link StoredArchiveMark#read}. */
    public Optional<SlotCommand> archiveMark() {
        // A replacement of the store waits for every query, and the status must not wait with it.
        StateStore open = opened(use.tryEnter());
        try {
            Position position = open.position();
            ArchiveMark mark = archiveMark
                    .filter(known -> known.store == open && known.position.equals(position))
                    .orElseGet(() -> {
                        try (StateSnapshot snapshot = open.snapshot()) {
                            return new ArchiveMark(
                                    open, position, StoredArchiveMark.read(snapshot.view(Keyspace.SYSTEM)));
                        }
                    });
            archiveMark = Optional.of(mark);
            return mark.start;
        } finally {
            use.exit();
        }
    }

    /** Returns the application's recent report on its state; empty if it makes none, or if the state cannot be read at once. */
    public Optional<Inspectable.Report> inspection() {
        if (inspector.isEmpty() || !use.tryEnter()) {
            return Optional.empty();
        }
        try {
            return Optional.ofNullable(store.get())
                    .filter(open -> unreadable.isEmpty() && !copying)
                    .flatMap(inspector.get()::report);
        } finally {
            use.exit();
        }
    }

    /** As {@link Inspectable#upgradeObjections}, for the present state. */
    public List<String> upgradeObjections(int from, int to) {
        if (!(application instanceof Inspectable inspectable)) {
            return List.of();
        }
        StateStore open = enter();
        try (StateSnapshot snapshot = open.snapshot()) {
            StateView system = snapshot.view(Keyspace.SYSTEM);
            StateView rows = NamedKeys.view(() -> snapshots.ownedKeys(system), snapshot.view(Keyspace.USER));
            return inspectable.upgradeObjections(from, to, rows, timer -> StoredTimers.forEach(system, timer));
        } finally {
            use.exit();
        }
    }

    public StateDigest digest() {
        StateStore open = enter();
        try (StateSnapshot snapshot = OwnStateStore.toCompare(open)) {
            checkWhole();
            return StateDigest.of(snapshot, Keyspace.USER, Inspectable.comparedValues(application));
        } finally {
            use.exit();
        }
    }

    /** Begins a use of the store, to be ended by {@link SharedUse#exit}. */
    StateStore enter() {
        return opened(use.enter());
    }

    private StateStore opened(boolean entered) {
        if (!entered) {
            throw unavailable("the replica is closed");
        }
        StateStore open = store.get();
        Optional<String> why = open == null ? Optional.of("the replica is closed") : unreadable;
        if (why.isPresent()) {
            use.exit();
            throw unavailable(why.get());
        }
        return open;
    }

    public static ReadUnavailableException unavailable(String why) {
        return new ReadUnavailableException(RejectReason.UNAVAILABLE, why);
    }

    /** As {@link StateStore#reclaim}; does nothing while the store is closed. */
    public void reclaim(long budgetBytes) {
        dropOutdatedSnapshot();
        if (use.tryEnter()) {
            try {
                Optional.ofNullable(store.get()).ifPresent(open -> open.reclaim(budgetBytes));
            } finally {
                use.exit();
            }
        }
    }
}
