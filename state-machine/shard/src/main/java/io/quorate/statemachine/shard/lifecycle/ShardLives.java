package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.lifecycle.ReplicaState.Event;
import io.quorate.statemachine.shard.lifecycle.ReplicaState.Mark;
import io.quorate.statemachine.shard.lifecycle.ReplicaState.Stage;
import io.quorate.statemachine.shard.lifecycle.ServedReplicas.Served;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.statemachine.shard.salvage.Warrant;
import io.quorate.statemachine.store.apply.ChainListener;
import io.quorate.statemachine.store.apply.EntryMarks;
import io.quorate.statemachine.store.apply.ReplicaDriver;
import io.quorate.statemachine.store.apply.SkipMark;
import io.quorate.statemachine.store.apply.SkipRefusedException;
import io.quorate.statemachine.store.health.HaltedEntry;
import io.quorate.statemachine.store.health.ReplicaHealth;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.replica.HeldWrites;
import io.quorate.statemachine.store.replica.LogChain;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ClosedGroup;
import io.quorate.wal.engine.CombinableLog;
import io.quorate.wal.engine.ConsensusEngine;
import io.quorate.wal.engine.ConsensusGroup;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.recovery.LogExtent;
import io.quorate.wal.recovery.LogSalvage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the state of this node's replicas: it alone opens, closes, rebuilds, sets aside and deletes them, and each step needs the consent of
 * the table in {@link ReplicaState}. A step is in the shard's file before it is done, so that a crash in between is resumed. A shard has one
 * generation at a time here.
 *
 * <p>Thread-safe. The synchronized methods make one change at a time and block; no other class takes this monitor. The other methods
 * never wait for it, because a change waits for the threads of engines and replicas that call them.
 */
final class ShardLives {
    static final String NO_FILE = "its file in the directory 'shards' is damaged or gone";
    private static final Logger log = LoggerFactory.getLogger(ShardLives.class);
    private static final int OPENING_THREADS = 4;

    /** What a former member's replica held when it was closed for its deletion. */
    record Release(String id, HeldWrites held) {}

    /** Work on the log of a quarantined gossip replica. */
    interface LogWork<T> {
        T on(CombinableLog damaged) throws IOException;
    }

    private final HostSettings config;
    private final HostDirectory directory;
    private final Engines engines;
    private final PreloadTable preloads;
    private final LastCopies copies;
    private final BiFunction<ShardFile, Function<ReplicaDriver, ConsensusGroup>, Served> makes;
    private final ServedReplicas served;
    private final ReplicaTable table = new ReplicaTable();
    private final Reopening reopening = new Reopening();
    private final DamageRecords damage;
    private volatile boolean stopping;

    private final Reopening.Groups reopened = new Reopening.Groups() {
        @Override
        public Optional<String> open(UUID group) {
            return tryToReopen(group);
        }

        @Override
        public void failed(UUID group, String cause, Duration untilNextTry) {
            log.warn(
                    "[{}/{}] cannot be reopened; retrying in {} s, and then at longer intervals: {}",
                    directory.self(),
                    nameOf(group),
                    untilNextTry.toSeconds(),
                    cause);
        }
    };

    /** @param makes what serves a shard, when its engine is about to open its group */
    ShardLives(
            HostSettings config,
            HostDirectory directory,
            Engines engines,
            AdmittedGroups.Permission permission,
            PreloadTable preloads,
            LastCopies copies,
            BiFunction<ShardFile, Function<ReplicaDriver, ConsensusGroup>, Served> makes) {
        this.config = config;
        this.directory = directory;
        this.engines = engines;
        this.preloads = preloads;
        this.copies = copies;
        this.makes = makes;
        this.damage = new DamageRecords(directory.self(), directory.shardFiles(), table);
        AdmittedGroups.Permission whileRunning = () -> {
            permission.check();
            checkRunning();
        };
        this.served = new ServedReplicas(
                directory.self(), new AdmittedGroups(whileRunning, engines::of), new ActiveReplicas(this::offer));
    }

    /** Reads what is to be served; before any group is opened. */
    void read(Runnable afterListing) throws IOException {
        Map<UUID, String> damaged = new HashMap<>();
        new StoredShards(config, directory, engines, damage, table, damaged).read(afterListing);
        damaged.forEach((group, what) -> quarantine(file(group), Event.QUARANTINE, what));
        for (ShardDescriptor shard : table.descriptors()) {

            served.openings().expect(shard.shard());
            resumeLeaving(shard);
            offer(shard.groupId(), Event.LEAVE_FAILED);
            if (table.stateOf(shard).stage() == Stage.OPEN) {
                OfferedShards.checkStored(config, shard);
            }
        }
    }

    private void resumeLeaving(ShardDescriptor shard) {
        damage.storedLeaving(shard).ifPresent(reason -> send(shard, Event.LEAVE, reason));
    }

    private void quarantine(ShardFile file, Event event, String what) {
        log.error(
                "[{}/{}] is damaged, and is not served until it is repaired: {}",
                directory.self(),
                file.descriptor().shard(),
                what);
        table.send(file, event, SetAsideReplica.DAMAGED + what);
    }

    private void send(ShardDescriptor shard, Event event, String detail) {
        table.send(file(shard.groupId()), event, detail);
    }

    private void send(ShardDescriptor shard, Event event) {
        send(shard, event, "");
    }

    private boolean offer(UUID group, Event event) {
        return table.offer(group, event, "").isPresent();
    }

    /** Makes an event durable, if the table allows it, and then applies it. */
    private void record(Event event, ShardFile file) throws IOException {
        table.check(file, event, "");
        directory.write(file);
        table.send(file, event, "");
    }

    ReplicaTable table() {
        return table;
    }

    ShardFile file(UUID group) {
        return table.fileOf(group).orElseThrow(() -> directory.noShardFile(group));
    }

    /** An engine asks for the replica of a group that it opens. */
    ReplicaDriver attach(UUID group, Function<ReplicaDriver, ConsensusGroup> create) {
        Served fresh = makes.apply(file(group), create);
        served.attach(group, fresh);
        return fresh.driver();
    }

    DamageRecords damage() {
        return damage;
    }

    ServedReplicas served() {
        return served;
    }

    /** Returns the engine that replicates a shard. */
    ConsensusEngine engine(ShardDescriptor shard) throws IOException {
        return engines.of(shard);
    }

    /** Returns the stored shards that are not open, or have no leader by design. */
    List<ShardDescriptor> withoutOrderedReplica() {
        return table.size() == served.all().size()
                ? List.of()
                : table.descriptors().stream()
                        .filter(shard -> served.find(shard.groupId()).isEmpty())
                        .toList();
    }

    /** Opens the groups that are not open yet, and resumes what a crash interrupted; once the port is open. */
    synchronized void recover(ThreadOwner threads) throws IOException {

        for (ShardDescriptor shard : table.descriptors()) {
            ShardFile file = file(shard.groupId());
            ConsensusEngine engine = engine(shard);
            if (table.stateOf(shard).has(Mark.QUARANTINED) || !engine.holds(shard.groupId())) {
                continue; // CREATING: its creator asks again
            }
            if (!served.contains(shard.groupId()) && engine.opensInParallel()) {
                served.openings().add(shard.shard(), () -> openUnlessDamaged(file));
            } else if (!served.contains(shard.groupId())) {
                openUnlessDamaged(file);
            } else if (file.founds() && engine instanceof PortEngine port && port.isUnconfigured(shard.groupId())) {
                // crashed before its first configuration entry: Ratis forgot the members, the vote is kept
                reopen(file);
            } else if (offer(shard.groupId(), Event.OPEN)) { // Ratis has opened its groups with the port.
                send(shard, Event.OPENED);
            }
        }
        served.openings().openAll(threads.tasks(directory.self().node() + "-open", Stop.FINISH), OPENING_THREADS);
    }

    private void openUnlessDamaged(ShardFile file) throws IOException {
        try {
            openGroup(file);
        } catch (IOException | RuntimeException e) {
            if (!DiskErrors.isDamage(e)) {
                throw e;
            }
            quarantine(file, Event.QUARANTINE, e.getMessage());
        }
    }

    private void openGroup(ShardFile file) throws IOException {
        send(file.descriptor(), Event.OPEN);
        try {
            served.open(file);
            send(file.descriptor(), Event.OPENED);
        } finally {
            offer(file.descriptor().groupId(), Event.FAILED);
        }
    }

    /** Closes a group. Its replica can still be found, and says what is wrong with it. */
    private void closeGroup(ShardDescriptor shard) throws IOException {
        served.close(shard);
        send(shard, Event.CLOSED);
    }

    private void closeAndUnlist(ShardDescriptor shard) throws IOException {
        closeGroup(shard);
        served.unlist(shard);
    }

    private Optional<ConsensusGroup> openGroupOf(UUID group) {
        return served.find(group)
                .map(replica -> replica.shard().group())
                .filter(found -> found.status() != ConsensusGroup.Status.CLOSED);
    }

    private void checkMayOpen(ShardDescriptor shard) throws IOException {
        Optional<String> reason = table.stateOf(shard).reasonToKeep();
        if (reason.isPresent()) {
            throw new IOException("the replica of " + shard.shard() + " stays closed until 'quorate repair' has run: "
                    + reason.get());
        }
    }

    /** Takes the cluster's description of a replica whose shard file is damaged or gone, so that the replica can be set aside. */
    synchronized void adopt(ShardDescriptor shard) {
        if (damage.lacksFile(shard) && table.filesOf(shard.shard()).isEmpty()) {
            quarantine(
                    new ShardFile(directory.asStored(shard), ShardFile.State.OPEN, false, Optional.empty()),
                    Event.ADOPT,
                    NO_FILE);
            resumeLeaving(shard);
        }
    }

    /** As {@link ShardHost#reopen}. */
    synchronized void reopen(ShardId shard) throws IOException {
        for (ShardFile file : table.filesOf(shard)) {
            if (file.state() == ShardFile.State.OPEN) {
                reopen(file);
            }
        }
    }

    /** Where it fails, it is tried again until it works: nobody else would, and the shard would stay closed until a restart. */
    private void reopen(ShardFile file) throws IOException {
        UUID group = file.descriptor().groupId();
        offer(group, Event.END_RELEASE);
        reopening.done(group);
        checkMayOpen(file.descriptor());
        try {
            closeGroup(file.descriptor());
            directory.checkHeld(file, engine(file.descriptor()));
            openGroup(file);
            noteFinding(file.descriptor(), Event.REOPENED, "");
        } catch (IOException | RuntimeException e) {
            if (DiskErrors.isDamage(e)) {
                noteFinding(file.descriptor(), Event.FOUND_DAMAGE, e.getMessage());
            }
            reopening.want(group);
            throw e;
        }
    }

    /** From now on a shard is to be opened anew, until that works; may be repeated. */
    void wantReopened(UUID group) {
        reopening.want(group);
    }

    /** True if the caller shall now call {@link #reopenWanted}, on a thread that may block. */
    boolean beginsReopening(long nowNanos) {
        return reopening.begins(nowNanos);
    }

    void reopenWanted() {
        reopening.tryDue(reopened);
    }

    private String nameOf(UUID group) {
        return table.fileOf(group)
                .map(file -> file.descriptor().shard().value())
                .orElse(group.toString());
    }

    /** Opens what ran out of space, must not lead, or could not be opened; says why if it must be tried again. */
    private synchronized Optional<String> tryToReopen(UUID group) {
        if (stopping || table.stateOf(group).stage() != Stage.OPEN) {
            return Optional.empty();
        }
        ShardFile file = file(group);
        try {
            reopen(file);
            log.info("[{}/{}] reopened", directory.self(), file.descriptor().shard());
            return Optional.empty();
        } catch (IOException | RuntimeException e) {
            return Optional.of(e.toString());
        }
    }

    /** As {@link HostedEntries#hold}. */
    synchronized Optional<HaltedEntry> holdEntry(UUID group, Lsn lsn, int attempt) throws IOException {
        Served shard = served.find(group).orElseThrow(() -> new SkipRefusedException("does not serve it", true));
        return shard.skips().hold(lsn, attempt);
    }

    /** As {@link HostedEntries#settle}. */
    synchronized void settleEntry(UUID group, SkipMark mark) throws IOException {
        Served shard = served.find(group).orElse(null);
        if (shard == null) {
            marks(group).put(mark);
        } else if (shard.skips().settle(mark)) {
            log.info("[{}/{}] goes on: entry {} is {}", directory.self(), nameOf(group), mark.lsn(), mark.state());
            reopen(file(group));
        }
    }

    /** What this replica was told about single entries. */
    EntryMarks marks(UUID group) {
        try {
            return EntryMarks.open(directory.marks(group));
        } catch (IOException e) {
            throw new UncheckedIOException("the marks of group " + group + " cannot be read", e);
        }
    }

    /** As {@link ShardHost#preload}. */
    synchronized void preload(ShardDescriptor descriptor) throws IOException {
        OfferedShards.check(config, directory, descriptor);
        checkMayFound(descriptor);
        if (table.stateOf(descriptor).allows(Event.PRELOAD)) {
            endOtherLives(descriptor);
            record(Event.PRELOAD, new ShardFile(descriptor, ShardFile.State.PRELOADING, false, Optional.empty()));
        }
        if (hasBegun(descriptor)) {
            throw new IOException("shard " + descriptor.shard() + " has begun here already");
        }
        preloads.begin(descriptor);
    }

    /** As {@link ShardHost#found(ShardDescriptor, Optional)}. */
    synchronized void found(ShardDescriptor descriptor, Optional<String> firstState) throws IOException {
        checkMayFound(descriptor);
        if (!hasBegun(descriptor)) {
            preloads.endWith(descriptor, firstState);
        }
        open(descriptor, true);
    }

    private boolean hasBegun(ShardDescriptor descriptor) {
        ReplicaState state = table.stateOf(descriptor);
        return state.isStored() || state.isRemoved();
    }

    private void checkMayFound(ShardDescriptor descriptor) throws IOException {
        adopt(descriptor);
        OfferedShards.checkFounder(directory.self(), descriptor);
        if (table.stateOf(descriptor).isRemoved()) {
            throw new IOException(directory.self() + " was removed from shard " + descriptor.shard() + " generation "
                    + descriptor.generation() + " and cannot bootstrap it again; add it as a peer");
        }
    }

    /** As {@link ShardHost#join(ShardDescriptor, Optional)}. */
    synchronized void join(ShardDescriptor descriptor, Optional<String> firstState) throws IOException {
        if (!hasBegun(descriptor)) {
            preloads.endKeeping(descriptor, firstState);
        }
        open(descriptor, false);
    }

    private void open(ShardDescriptor descriptor, boolean founds) throws IOException {
        OfferedShards.check(config, directory, descriptor);
        adopt(descriptor);
        checkMayOpen(descriptor);
        UUID group = descriptor.groupId();
        ReplicaState state = table.stateOf(group);
        if (state.isStored()) {
            OfferedShards.checkSameKind(directory.self(), file(group).descriptor(), descriptor);
        }
        if (state.stage() == Stage.OPEN) {
            if (!served.contains(descriptor.groupId())) {
                reopen(file(group)); // its removal broke off before anything was deleted
            } else if (!founds
                    && engine(descriptor) instanceof PortEngine port
                    && port.hasClosed(descriptor.groupId())
                    && served.health(descriptor.groupId())
                            .filter(ReplicaHealth::isLogBroken)
                            .isEmpty()) {
                reopen(file(group)); // it is being added again
            }
            return;
        }
        finishRemoval(group); // one that broke off: what it left is no beginning for the next
        Optional<PastVotes> memory = table.fileOf(group).flatMap(ShardFile::memory);
        if (memory.filter(PastVotes::isLost).isPresent()) {
            throw new IOException(
                    directory.self() + " was removed from shard " + descriptor.shard()
                            + " when what it had promised there could not be read any more; add it with a newer 'quorate' command");
        }
        engine(descriptor); // an engine that cannot start leaves no file
        offer(group, Event.END_RELEASE);
        if (!founds) {
            keepUntilTransferred(descriptor);
        }
        endOtherLives(descriptor);
        boolean resumed = state.stage() == Stage.CREATING;
        ShardFile file = new ShardFile(
                descriptor, ShardFile.State.CREATING, resumed ? file(group).founds() : founds, memory);
        record(Event.CREATE, file);
        if (!served.contains(group)) {
            if (!(engine(descriptor) instanceof PortEngine)) {
                directory.firstState(group).moveCheckpointTo(directory.checkpoints(group));
            }
            openGroup(file);
        }
        record(Event.CREATED, file.withState(ShardFile.State.OPEN));
        log.info(
                "[{}/{}] {}, group {}",
                directory.self(),
                descriptor.shard(),
                file.founds() ? "bootstrapped" : "waits to be added",
                group);
    }

    /** Sets aside a replica that a recovery has merged. Until this node has received the generation, only the source has its writes. */
    private void keepUntilTransferred(ShardDescriptor next) throws IOException {
        for (ShardFile file : table.filesOf(next.shard())) {
            ShardDescriptor old = file.descriptor();
            if (!old.shard().equals(ShardId.METADATA)
                    && old.generation().compareTo(next.generation()) < 0
                    && table.stateOf(old).reasonToKeep().isEmpty()
                    && warrantOfRecovery(old, next.generation()).isPresent()) {
                setAside(old, SetAsideReplica.untilTransferOf(next.generation()));
            }
        }
    }

    /** A shard has one life at a time: what is left here of an earlier one goes before a later one begins, and does not come back. */
    private void endOtherLives(ShardDescriptor descriptor) throws IOException {
        for (ShardFile other : table.filesOf(descriptor.shard())) {
            int age = other.descriptor().generation().compareTo(descriptor.generation());
            if (age > 0) {
                throw new IOException("shard " + descriptor.shard() + " has come to generation "
                        + other.descriptor().generation() + " here; generation " + descriptor.generation()
                        + " is over");
            } else if (age < 0) {
                supersede(other, descriptor.generation(), Optional.empty());
                send(other.descriptor(), Event.FORGET);
            }
        }
    }

    /** Takes a shard's replicas up to a generation off this node. The warrant is for that generation; without one, it is set aside. */
    synchronized void remove(ShardId shard, Generation last, Optional<Warrant> warrant) throws IOException {
        for (ShardFile file : table.filesOf(shard)) {
            if (file.descriptor().generation().compareTo(last) <= 0) {
                supersede(file, last, warrant);
            }
        }
    }

    /** Does the same, and notes the removal even if the generation was never served. */
    synchronized void remove(ShardDescriptor descriptor, Optional<Warrant> warrant) throws IOException {
        adopt(descriptor);
        remove(descriptor.shard(), descriptor.generation(), warrant);
        boolean noted = table.filesOf(descriptor.shard()).stream()
                .anyMatch(file -> file.descriptor().generation().compareTo(descriptor.generation()) >= 0);
        if (!noted) {
            endOtherLives(descriptor);
            tombstone(descriptor, Optional.empty());
        }
    }

    private void tombstone(ShardDescriptor shard, Optional<PastVotes> votes) throws IOException {
        record(Event.TOMBSTONE, new ShardFile(shard, ShardFile.State.REMOVED, false, votes));
    }

    /** Takes what a generation replaces off this node, unless that generation has begun here. */
    synchronized void removeUnlessBegun(ShardDescriptor next) throws IOException {
        if (!table.stateOf(next).isStored()) {
            remove(next.shard(), next.generation(), Optional.empty());
        }
    }

    /**
     * Takes a replica that must never serve again off this node, unless it was opened or added again meanwhile.
     *
     * @param stillStale is asked while nothing else can change the replica
     * @param warrant without one, it is set aside for the reason
     */
    synchronized void removeStale(
            ManagedShard replica, BooleanSupplier stillStale, Optional<Warrant> warrant, String reason)
            throws IOException {
        if (!served.serves(replica) || !stillStale.getAsBoolean()) {
            return;
        }
        if (warrant.isPresent()) {
            remove(replica.descriptor(), warrant);
        } else {
            setAside(replica.descriptor(), reason);
        }
    }

    /** Removes a replica. No operator has asked to delete one of an earlier generation, so that needs a warrant of its own. */
    private void supersede(ShardFile file, Generation by, Optional<Warrant> ofGeneration) throws IOException {
        ShardDescriptor old = file.descriptor();
        boolean earlier = !old.generation().equals(by);
        Optional<String> reason = table.stateOf(old).reasonToKeep();
        Optional<Warrant> warrant =
                reason.isPresent() ? Optional.empty() : earlier ? warrantOfRecovery(old, by) : ofGeneration;
        if (warrant.isPresent()) {
            remove(file, warrant.get());
        } else {
            setAside(
                    old,
                    reason.orElse(
                            earlier
                                    ? "generation " + by + " of the shard began without this replica of generation "
                                            + old.generation()
                                    : "it was removed, and no member has confirmed that it has all its writes"));
        }
        damage.endRepair(old.shard());
    }

    /** Returns a warrant if a recovery has merged all of an open replica into a later generation. */
    private Optional<Warrant> warrantOfRecovery(ShardDescriptor old, Generation by) throws IOException {
        if (old.shard().equals(ShardId.METADATA)) {
            return Optional.of(Warrant.replacedMetadata());
        }
        Optional<ConsensusGroup> open = openGroupOf(old.groupId());
        if (open.isEmpty()) {
            return Optional.empty();
        }
        MergedLogs merged = new MergedLogs(config.dataDirectory());
        Optional<LogChain> chain = merged.chain(old.groupId(), by);
        if (chain.isEmpty()) {
            return merged.covers(old.groupId(), by, open.get().salvage().extent())
                    ? Optional.of(Warrant.merged())
                    : Optional.empty();
        }
        return Warrant.covered(closeAndRead(old), chain.get(), true);
    }

    private HeldWrites closeAndRead(ShardDescriptor shard) throws IOException {
        Optional<ChainListener> running = served.find(shard.groupId())
                .map(replica -> replica.driver().state().chainListener());
        closeAndUnlist(shard);
        return copies.heldBy(shard, engine(shard), running.map(ChainListener::chain));
    }

    /** Closes a former member's replica, and returns what it holds; empty if there is none that a proof could release. */
    synchronized Optional<Release> beginRelease(ShardDescriptor shard) throws IOException {
        ReplicaState state = table.stateOf(shard);
        if (!state.isStored()
                || file(shard.groupId()).descriptor().consensus().isMultiMaster()
                || state.reasonToKeep().isPresent()) {
            return Optional.empty();
        }
        reopening.done(shard.groupId());
        Release release = new Release(
                UUID.randomUUID().toString(), closeAndRead(file(shard.groupId()).descriptor()));
        send(shard, Event.RELEASE, release.id());
        return Optional.of(release);
    }

    /**
     * Takes the replica off this node if it has stayed closed since the release began. Returns false if it is served again.
     *
     * @param warrant without one, it is set aside for the reason
     */
    synchronized boolean finishRelease(
            ShardDescriptor shard, Release release, Optional<Warrant> warrant, Supplier<String> reason)
            throws IOException {
        if (!table.stateOf(shard).detail(Mark.RELEASING).equals(Optional.of(release.id()))) {
            return !served.contains(shard.groupId());
        }
        send(shard, Event.END_RELEASE);
        if (warrant.isEmpty()) {
            setAside(shard, reason.get());
        }
        remove(shard, warrant);
        return true;
    }

    /** As {@link ShardHost#delete}. */
    synchronized void delete(ShardId shard, Generation last, Warrant warrant) throws IOException {
        for (ShardFile file : table.filesOf(shard)) {
            if (file.descriptor().generation().compareTo(last) <= 0) {
                remove(file, warrant);
                damage.endRepair(shard);
            }
        }
    }

    /** As {@link ShardHost#setAside}. */
    synchronized void setAside(ShardDescriptor shard, String reason) throws IOException {
        ReplicaState state = table.stateOf(shard);
        if (state.stage() == Stage.ABSENT) {
            return;
        }
        ShardFile file = file(shard.groupId());
        boolean hasData = state.stage() == Stage.OPEN
                || state.isStored()
                        && (state.has(Mark.QUARANTINED) || engine(shard).holds(shard.groupId()));
        remove(file, hasData ? closeAndCopy(file.descriptor(), reason) : Warrant.empty());
        copies.ofDamageIn(shard).forEach(copies.kept()::detach);
    }

    /** Returns a warrant if a closed replica has been copied since the start. An earlier copy may lack later writes. */
    private Optional<Warrant> copyOf(ShardDescriptor shard) {
        return table.stateOf(shard).detail(Mark.COPIED).flatMap(id -> Warrant.copied(copies.kept(), id));
    }

    private Warrant closeAndCopy(ShardDescriptor shard, String reason) throws IOException {
        send(shard, Event.LEAVE, reason);
        damage.noteLeaving(shard, reason);
        try {
            closeGroup(shard);
            Optional<Warrant> earlier = copyOf(shard);
            if (earlier.isPresent()) {
                return earlier.get();
            }
            Optional<SetAsideReplica> copy = copies.keep(shard, engine(shard), reason);
            return copy.isEmpty()
                    ? Warrant.empty()
                    : Warrant.copied(copies.kept(), copy.get().id())
                            .orElseThrow(() -> new IOException(
                                    "the copy " + copy.get().id() + " was discarded while it was being made"));
        } catch (IOException | RuntimeException e) {
            send(shard, Event.LEAVE_FAILED);
            throw e;
        }
    }

    LastCopies copies() {
        return copies;
    }

    /** Continues to set a quarantined replica aside if that had begun, and otherwise sees to it that it has had a copy. */
    synchronized void keepCopy(ShardDescriptor shard) throws IOException {
        ReplicaState state = table.stateOf(shard);
        if (stopping || !state.has(Mark.QUARANTINED)) {
            return;
        }
        Optional<String> leaving = state.detail(Mark.LEAVING);
        if (leaving.isPresent()) {
            setAside(shard, leaving.get());
        } else if (!state.has(Mark.HAD_COPY)) {
            if (copies.ofDamageIn(shard).stream().allMatch(copies.kept()::isDetached)) {
                copyDamaged(shard);
            }
            send(shard, Event.COPY_SEEN);
        }
    }

    /** Makes a damaged replica available to {@code quorate salvage}, and leaves its files in place. */
    private void copyDamaged(ShardDescriptor shard) throws IOException {
        copies.keep(shard, engine(shard), table.stateOf(shard).reasonToKeep().orElseThrow())
                .ifPresent(copy -> send(shard, Event.COPIED, copy.id()));
    }

    /** Delivers the entries of an open or a quarantined replica. An open one may deliver earlier entries first. */
    synchronized void readLog(UUID group, long afterIndex, LogSalvage.Entries into) throws IOException {
        Optional<ConsensusGroup> open = openGroupOf(group);
        ShardDescriptor shard = file(group).descriptor();
        if (open.isPresent()) {
            LogSalvage own = open.get().salvage();
            LogExtent extent = own.extent();
            own.merge(0, Math.max(extent.first() - 1, Math.min(afterIndex, extent.committed())), List.of(), into);
        } else if (table.stateOf(group).has(Mark.QUARANTINED)
                && copies.logOf(shard, engine(shard)) instanceof ClosedGroup.Ordered closed) {
            closed.replay(afterIndex, into);
        } else {
            throw new IOException("its replica of " + shard.shard() + " is closed, but not damaged; restart the node");
        }
    }

    /** Returns the log of a gossip replica that is quarantined and not being set aside. */
    Optional<CombinableLog> damagedLog(UUID group) throws IOException {
        ReplicaState state = table.stateOf(group);
        Optional<ShardDescriptor> shard = table.fileOf(group)
                .filter(file -> file.isStored() && state.has(Mark.QUARANTINED) && !state.has(Mark.LEAVING))
                .map(ShardFile::descriptor);
        return shard.isPresent()
                        && copies.logOf(shard.get(), engine(shard.get())) instanceof ClosedGroup.Unordered closed
                ? closed.combinable()
                : Optional.empty();
    }

    /** Has the {@link #damagedLog} read while nothing changes it; empty if there is none. */
    synchronized <T> Optional<T> previewRebuild(ShardDescriptor shard, LogWork<T> reading) throws IOException {
        adopt(shard);
        Optional<CombinableLog> damaged = damagedLog(shard.groupId());
        return damaged.isEmpty() ? Optional.empty() : Optional.of(reading.on(damaged.get()));
    }

    /** Sets a copy aside, has the {@link #damagedLog} replaced, and opens the replica on the result; empty if there is no such log. */
    synchronized <T> Optional<T> rebuild(ShardDescriptor shard, LogWork<T> replacing) throws IOException {
        return previewRebuild(shard, damaged -> {
            checkRunning();
            if (copyOf(shard).isEmpty()) {
                copyDamaged(shard);
            }
            T result;
            send(shard, Event.REBUILD);
            try {
                result = replacing.on(damaged);
                copies.ofDamageIn(shard).forEach(copies.kept()::detach);
                send(shard, Event.COPY_OUTDATED);
                record(Event.CREATED, file(shard.groupId()).withState(ShardFile.State.OPEN));
                damage.removed(shard);
                send(shard, Event.REBUILT);
            } finally {
                offer(shard.groupId(), Event.FAILED);
            }
            damage.endRepair(shard.shard());
            reopen(file(shard.groupId()));
            return result;
        });
    }

    /** Takes the result of a scrub, unless the replica was opened again or removed while its files were read. */
    synchronized void scrubbed(ManagedShard replica, Optional<String> inLog, Optional<String> inCheckpoint) {
        if (served.serves(replica)) {
            Event finding = inCheckpoint.isPresent()
                    ? Event.FOUND_IN_CHECKPOINT
                    : inLog.isPresent() ? Event.FOUND_DAMAGE : Event.FOUND_INTACT;
            noteFinding(
                    replica.descriptor(), finding, inCheckpoint.or(() -> inLog).orElse(""));
        }
    }

    /** Takes damage in the checkpoint that a replica runs on. Returns false if it was opened again or removed while that was read. */
    synchronized boolean foundBeneath(ManagedShard replica, String what) {
        boolean current = !stopping && served.serves(replica);
        if (current) {
            foundInStore(replica.descriptor(), what);
        }
        return current;
    }

    /** Takes damage that a replica's own store has found. */
    void foundInStore(ShardDescriptor shard, String what) {
        if (!table.stateOf(shard).has(Mark.DAMAGED_STORE)) {
            noteFinding(shard, Event.FOUND_IN_STORE, what);
        }
    }

    private void noteFinding(ShardDescriptor shard, Event finding, String what) {
        Mark mark = finding == Event.FOUND_IN_STORE ? Mark.DAMAGED_STORE : Mark.DAMAGED;
        table.offer(shard.groupId(), finding, SetAsideReplica.DAMAGED + what).ifPresent(before -> {
            if (!before.has(mark) && before.after(finding, "").has(mark)) {
                log.error("[{}/{}] is damaged: {}", directory.self(), shard.shard(), what);
            }
            damage.noteSuspect(shard);
        });
    }

    /** As {@link DamagedReplicas#clear(ShardDescriptor, Optional)}. */
    synchronized void clear(ShardDescriptor shard, Optional<Warrant> warrant) throws IOException {
        checkRunning();
        for (ShardFile file : table.filesOf(shard.shard())) {
            ShardDescriptor stored = file.descriptor();
            if (stored.generation().compareTo(shard.generation()) > 0) {
                throw new IOException("shard " + shard.shard() + " has a later generation by now");
            }
            if (warrant.isEmpty() || !stored.generation().equals(shard.generation())) {
                setAside(stored, table.stateOf(stored).reasonToRefill().orElse("a repair has replaced it"));
            } else {
                remove(file, warrant.get());
            }
        }
        if (!shard.consensus().isMultiMaster()) {
            tombstone(shard, Optional.of(PastVotes.LOST));
        }
    }

    boolean hasLostVotes(ShardDescriptor shard) {
        return table.filesOf(shard.shard()).stream()
                .anyMatch(file -> file.descriptor().generation().equals(shard.generation()) && file.hasLostVotes());
    }

    /** As {@link DamagedReplicas#readmit}. */
    synchronized void readmit(ShardDescriptor shard, VoteFloor floor) throws IOException {
        checkRunning();
        if (!hasLostVotes(shard)) {
            return;
        }
        ShardFile file = file(shard.groupId());
        if (file.isStored()) {
            setAside(file.descriptor(), "it had lost its votes");
        }
        finishRemoval(shard.groupId());
        Optional<PastVotes> votes = Optional.empty();
        if (engine(shard) instanceof PortEngine) {
            votes = Optional.of(new PastVotes(floor.epoch(), floor.leader().toString(), floor.epoch(), floor.index()));
        } else {
            engine(shard).abstain(shard.groupId(), floor.configuration());
        }
        tombstone(shard, votes);
    }

    /** As {@link DamagedReplicas#retire}. */
    synchronized void retireDamaged(ShardId shard) throws IOException {
        checkRunning();
        for (ShardFile file : table.filesOf(shard)) {
            Optional<String> reason = table.stateOf(file.descriptor()).reasonToRefill();
            if (reason.isPresent()) {
                setAside(file.descriptor(), reason.get());
            }
        }
        damage.dropUnreadable(shard);
        endRepair(shard);
    }

    synchronized void endRepair(ShardId shard) throws IOException {
        checkRunning();
        damage.endRepair(shard);
        dropSharedRemains();
    }

    /** Deletes the remains of a shared log once no replica is left that they could belong to. Each copy has links to them. */
    synchronized void dropSharedRemains() throws IOException {
        if (damage.closedGroups().isEmpty() && !damage.hasUnreadable()) {
            for (String engine : engines.names()) {
                DurableFiles.deleteTree(directory.damagedEngine(engine));
            }
        }
    }

    /** As {@link ShardHost#copyAside}. */
    synchronized Optional<SetAsideReplica> copyAside(ShardDescriptor shard, String reason) throws IOException {
        ShardFile file = file(shard.groupId());
        if (file.state() != ShardFile.State.OPEN) {
            throw new IOException("shard " + shard.shard() + " is not open on this node");
        }
        try {
            closeGroup(shard);
            return copies.keep(file.descriptor(), engine(shard), reason);
        } finally {
            reopen(file);
        }
    }

    /** As {@link ShardHost#setAsideAll}. */
    synchronized void setAsideAll(String reason) throws IOException {
        IOException failure = null;
        for (ShardDescriptor shard : table.descriptors()) {
            try {
                if (!shard.shard().equals(ShardId.METADATA)) {
                    setAside(shard, reason);
                }
            } catch (IOException e) {
                failure = new IOException("shard " + shard.shard() + " cannot be set aside: " + e.getMessage(), e);
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    /**
     * The gate through which every replica is deleted: nothing else puts a shard's file into the state {@code REMOVING}. What this peer
     * promised in the group is remembered first.
     */
    private void remove(ShardFile file, Warrant warrant) throws IOException {
        UUID group = file.descriptor().groupId();
        if (!table.stateOf(group).isRemoved()) {
            preloads.end(group);
            closeAndUnlist(file.descriptor());
            ShardFile removing = file;
            if (table.stateOf(group).has(Mark.QUARANTINED)
                    && !file.descriptor().consensus().isMultiMaster()) {
                removing = file.remembering(PastVotes.LOST);
            } else if (engine(file.descriptor()) instanceof PortEngine port) {
                removing = file.remembering(port.votes(group, file.memory()));
            }
            directory.makeRoomToRemove(group);
            record(Event.REMOVE, removing.withState(ShardFile.State.REMOVING));
            log.info(
                    "[{}/{}] is being deleted, because {}",
                    directory.self(),
                    file.descriptor().shard(),
                    warrant);
        }
        finishRemoval(group);
    }

    /** Deletes a replica that has passed the gate, and does nothing to any other. */
    private void finishRemoval(UUID group) throws IOException {
        if (table.stateOf(group).allows(Event.DELETE)) {
            ShardFile file = file(group);
            damage.removed(file.descriptor());
            send(file.descriptor(), Event.DELETE);
            table.send(directory.delete(file, engine(file.descriptor())), Event.DELETED, "");
            log.info("[{}/{}] removed", directory.self(), file.descriptor().shard());
        }
    }

    private void checkRunning() throws IOException {
        if (stopping) {
            throw new IOException("the node is stopping");
        }
    }

    /**
     * Refuses to open and to repair replicas from now on. A group that is being opened is closed again, because the host may have passed
     * it by. It waits only for the copy of a damaged replica: any other change may hang with its disk or its application.
     */
    void stop() {
        stopping = true;
        if (!damage.reasons().isEmpty()) {
            synchronized (this) {
                log.debug("[{}] copies no damaged replica any more", directory.self());
            }
        }
    }
}
