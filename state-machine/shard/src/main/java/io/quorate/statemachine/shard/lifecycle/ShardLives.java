package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.concurrent.ParallelSteps;
import io.quorate.statemachine.replica.HeldWrites;
import io.quorate.statemachine.replica.LogChain;
import io.quorate.statemachine.shard.apply.ChainListener;
import io.quorate.statemachine.shard.apply.EntryMarks;
import io.quorate.statemachine.shard.apply.ReplicaDriver;
import io.quorate.statemachine.shard.apply.SkipMark;
import io.quorate.statemachine.shard.apply.SkipRefusedException;
import io.quorate.statemachine.shard.health.HaltedEntry;
import io.quorate.statemachine.shard.health.ReplicaHealth;
import io.quorate.statemachine.shard.lifecycle.ServedReplicas.Served;
import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.statemachine.shard.salvage.Warrant;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ClosedGroup;
import io.quorate.wal.engine.ConsensusEngine;
import io.quorate.wal.engine.ConsensusGroup;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lives of shards on this node: which are served, how one begins, ends, and is opened again. Each step is in the shard's file
 * before it is done, so that a crash in between is resumed. A shard has one life at a time here. Thread-safe; one change at a time,
 * and each blocks.
 */
final class ShardLives {
    private static final Logger log = LoggerFactory.getLogger(ShardLives.class);
    private static final int OPENING_THREADS = 4;

    private final HostSettings config;
    private final HostDirectory directory;
    private final AdmittedGroups groups;
    private final PreloadTable preloads;
    private final LastCopies copies;
    private final BiFunction<ShardFile, Function<ReplicaDriver, ConsensusGroup>, Served> makes;
    private final ServedReplicas served;

    private final Map<UUID, ShardFile> files = new ConcurrentHashMap<>();

    /** The keys that each shard has or had in {@link #files}. */
    private final Map<ShardId, Set<UUID>> groupsByName = new ConcurrentHashMap<>();

    private final Reopening reopening = new Reopening();

    private final DamageRecords damage;

    /** The ids of the copies that were made of damaged replicas since the start, by group; guarded by this. */
    private final Map<UUID, String> copied = new HashMap<>();

    /** What each former member held when it was closed for its deletion. Opening the replica ends that. */
    private final Map<UUID, HeldWrites> releasing = new ConcurrentHashMap<>();

    private final Reopening.Groups reopened = new Reopening.Groups() {
        @Override
        public Optional<String> open(UUID group) {
            return tryToReopen(group);
        }

        @Override
        public void failed(UUID group, String cause, Duration untilNextTry) {
            log.warn(
                    "[{}/{}] cannot be opened anew, tried again in {} s and then less and less often: {}",
                    config.self(),
                    nameOf(group),
                    untilNextTry.toSeconds(),
                    cause);
        }
    };

    /** @param makes what serves a shard, when its engine is about to open its group */
    ShardLives(
            HostSettings config,
            HostDirectory directory,
            AdmittedGroups groups,
            PreloadTable preloads,
            LastCopies copies,
            BiFunction<ShardFile, Function<ReplicaDriver, ConsensusGroup>, Served> makes) {
        this.config = config;
        this.directory = directory;
        this.groups = groups;
        this.preloads = preloads;
        this.copies = copies;
        this.makes = makes;
        this.damage = new DamageRecords(config.self(), directory.shardFiles());
        this.served = new ServedReplicas(config.self(), groups);
    }

    /** Reads what is to be served; before any group is opened. */
    void read(Engines engines) throws IOException {
        new StoredShards(config, directory, engines, damage, files).read();
        files.values().forEach(this::put);
        for (ShardDescriptor shard : descriptors()) {
            if (files.get(shard.groupId()).state() == ShardFile.State.OPEN) {
                OfferedShards.checkStored(config, shard);
            }
        }
    }

    ShardFile file(UUID group) {
        ShardFile file = files.get(group);
        if (file == null) {
            throw directory.noShardFile(group);
        }
        return file;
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
        return groups.engines().of(shard);
    }

    /** Of the shards that this node has, whether opened or not. */
    Collection<ShardDescriptor> descriptors() {
        return files.values().stream()
                .filter(ShardFile::isStored)
                .map(ShardFile::descriptor)
                .toList();
    }

    /** Returns the stored shards that are not open, or have no leader by design. */
    List<ShardDescriptor> withoutOrderedReplica() {
        return files.size() == served.all().size()
                ? List.of()
                : files.entrySet().stream()
                        .filter(file -> served.find(file.getKey()).isEmpty()
                                && file.getValue().isStored())
                        .map(file -> file.getValue().descriptor())
                        .toList();
    }

    /** Opens the groups that are not open yet, and resumes what a crash interrupted; once the port is open. */
    synchronized void recover(ThreadOwner threads) throws IOException {
        List<ParallelSteps.Step> openings = new ArrayList<>();
        for (ShardDescriptor shard : descriptors()) {
            ShardFile file = files.get(shard.groupId());
            ConsensusEngine engine = engine(shard);
            if (damage.isClosed(shard) || !engine.holds(shard.groupId())) {
                continue; // CREATING: its creator asks again
            }
            if (!served.contains(shard.groupId()) && engine.opensInParallel()) {
                openings.add(() -> openUnlessDamaged(file));
            } else if (!served.contains(shard.groupId())) {
                openUnlessDamaged(file);
            } else if (file.founds() && engine instanceof PortEngine port && port.isUnconfigured(shard.groupId())) {
                // crashed before its first configuration entry: Ratis forgot the members, the vote is kept
                reopen(file);
            }
        }
        ParallelSteps.run(threads.tasks(config.self().node() + "-open", Stop.FINISH), OPENING_THREADS, openings);
    }

    private void openUnlessDamaged(ShardFile file) throws IOException {
        try {
            served.open(file);
        } catch (IOException | RuntimeException e) {
            if (!DiskErrors.isDamage(e)) {
                throw e;
            }
            damage.close(file.descriptor(), e.getMessage());
        }
    }

    private void checkMayOpen(ShardDescriptor shard) throws IOException {
        Optional<String> reason = damage.reasonToKeep(shard);
        if (reason.isPresent()) {
            throw new IOException("the replica of " + shard.shard() + " stays closed until 'quorate repair' has run: "
                    + reason.get());
        }
    }

    /** Takes the cluster's description of a replica whose shard file is damaged or gone, so that the replica can be set aside. */
    synchronized void adopt(ShardDescriptor shard) {
        if (damage.lacksFile(shard) && lives(shard.shard()).isEmpty()) {
            damage.close(shard, DamagedReplicas.NO_FILE);
            put(new ShardFile(directory.asStored(shard), ShardFile.State.OPEN, false, Optional.empty()));
        }
    }

    /** As {@link ShardHost#reopen}. */
    synchronized void reopen(ShardId shard) throws IOException {
        for (ShardFile file : lives(shard)) {
            if (file.state() == ShardFile.State.OPEN) {
                reopen(file);
            }
        }
    }

    /** Where it fails, it is tried again until it works: nobody else would, and the shard would stay closed until a restart. */
    private void reopen(ShardFile file) throws IOException {
        UUID group = file.descriptor().groupId();
        releasing.remove(group);
        reopening.done(group);
        checkMayOpen(file.descriptor());
        try {
            served.close(file.descriptor());
            directory.checkHeld(file, engine(file.descriptor()));
            served.open(file);
            damage.reopened(file.descriptor());
        } catch (IOException | RuntimeException e) {
            if (DiskErrors.isDamage(e)) {
                damage.found(file.descriptor(), Optional.of(e.getMessage()));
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
        return Optional.ofNullable(files.get(group))
                .map(file -> file.descriptor().shard().value())
                .orElse(group.toString());
    }

    /** Opens what ran out of space, must not lead, or could not be opened; says why if it must be tried again. */
    private synchronized Optional<String> tryToReopen(UUID group) {
        ShardFile file = files.get(group);
        if (file == null || file.state() != ShardFile.State.OPEN) {
            return Optional.empty();
        }
        try {
            reopen(file);
            log.info("[{}/{}] opened anew", config.self(), file.descriptor().shard());
            return Optional.empty();
        } catch (IOException | RuntimeException e) {
            return Optional.of(e.toString());
        }
    }

    /** As {@link ShardHost#holdEntry}. */
    synchronized Optional<HaltedEntry> holdEntry(UUID group, Lsn lsn, int attempt) throws IOException {
        Served shard = served.find(group).orElseThrow(() -> new SkipRefusedException("does not serve it", true));
        return shard.skips().hold(lsn, attempt);
    }

    /** As {@link ShardHost#settleEntry}. */
    synchronized void settleEntry(UUID group, SkipMark mark) throws IOException {
        Served shard = served.find(group).orElse(null);
        if (shard == null) {
            marks(group).put(mark);
        } else if (shard.skips().settle(mark)) {
            log.info(
                    "[{}/{}] goes on: entry {} is {}",
                    config.self(),
                    files.get(group).descriptor().shard(),
                    mark.lsn(),
                    mark.state());
            reopen(files.get(group));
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
        OfferedShards.check(config, descriptor);
        checkMayFound(descriptor);
        if (!files.containsKey(descriptor.groupId())) {
            endOtherLives(descriptor);
            note(new ShardFile(descriptor, ShardFile.State.PRELOADING, false, Optional.empty()));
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
        ShardFile known = files.get(descriptor.groupId());
        return known != null && known.state() != ShardFile.State.PRELOADING;
    }

    private void checkMayFound(ShardDescriptor descriptor) throws IOException {
        adopt(descriptor);
        ShardFile known = files.get(descriptor.groupId());
        OfferedShards.checkFounder(config, descriptor);
        if (known != null && (known.state() == ShardFile.State.REMOVING || known.state() == ShardFile.State.REMOVED)) {
            throw new IOException(config.self() + " was removed from shard " + descriptor.shard() + " generation "
                    + descriptor.generation() + " and cannot found it again; add it as a peer");
        }
    }

    void note(ShardFile file) throws IOException {
        directory.write(file);
        put(file);
    }

    private void put(ShardFile file) {
        UUID group = file.descriptor().groupId();
        groupsByName
                .computeIfAbsent(file.descriptor().shard(), absent -> new CopyOnWriteArraySet<>())
                .add(group);
        files.put(group, file);
    }

    /** As {@link ShardHost#join(ShardDescriptor, Optional)}. */
    synchronized void join(ShardDescriptor descriptor, Optional<String> firstState) throws IOException {
        if (!hasBegun(descriptor)) {
            preloads.endKeeping(descriptor, firstState);
        }
        open(descriptor, false);
    }

    private void open(ShardDescriptor descriptor, boolean founds) throws IOException {
        OfferedShards.check(config, descriptor);
        adopt(descriptor);
        if (files.containsKey(descriptor.groupId())) {
            checkMayOpen(descriptor);
        }
        ShardFile known = files.get(descriptor.groupId());
        if (known != null && (known.state() == ShardFile.State.OPEN || known.state() == ShardFile.State.CREATING)) {
            OfferedShards.checkSameKind(config, known.descriptor(), descriptor);
        }
        if (known != null && known.state() == ShardFile.State.OPEN) {
            if (!served.contains(descriptor.groupId())) {
                reopen(known); // its removal broke off before anything was deleted
            } else if (!founds
                    && engine(descriptor) instanceof PortEngine port
                    && port.hasClosed(descriptor.groupId())
                    && served.health(descriptor.groupId())
                            .filter(ReplicaHealth::isLogBroken)
                            .isEmpty()) {
                reopen(known); // it is being added again
            }
            return;
        }
        if (known != null && known.state() == ShardFile.State.REMOVING) {
            finishRemoval(known); // broke off: what it left is no beginning for the next
            known = files.get(descriptor.groupId());
        }
        Optional<PastVotes> memory = Optional.ofNullable(known).flatMap(ShardFile::memory);
        if (memory.filter(PastVotes::isLost).isPresent()) {
            throw new IOException(
                    config.self() + " was removed from shard " + descriptor.shard()
                            + " when what it had promised there could not be read any more; add it with a newer 'quorate' command");
        }
        engine(descriptor); // an engine that cannot start leaves no file
        releasing.remove(descriptor.groupId());
        endOtherLives(descriptor);
        boolean resumed = known != null && known.state() == ShardFile.State.CREATING;
        ShardFile file = new ShardFile(descriptor, ShardFile.State.CREATING, resumed ? known.founds() : founds, memory);
        UUID group = descriptor.groupId();
        note(file);
        if (!served.contains(group)) {
            if (!(engine(descriptor) instanceof PortEngine)) {
                directory.firstState(group).moveCheckpointTo(directory.checkpoints(group));
            }
            served.open(file);
        }
        note(file.withState(ShardFile.State.OPEN));
        log.info(
                "[{}/{}] {}, group {}",
                config.self(),
                descriptor.shard(),
                file.founds() ? "founded" : "waits to be added",
                group);
    }

    /** A shard has one life at a time: what is left here of an earlier one goes before a later one begins, and does not come back. */
    private void endOtherLives(ShardDescriptor descriptor) throws IOException {
        for (ShardFile other : lives(descriptor.shard())) {
            int age = other.descriptor().generation().compareTo(descriptor.generation());
            if (age > 0) {
                throw new IOException("shard " + descriptor.shard() + " has come to generation "
                        + other.descriptor().generation() + " here; generation " + descriptor.generation()
                        + " is over");
            } else if (age < 0) {
                supersede(other, descriptor.generation(), Optional.empty());
                files.remove(other.descriptor().groupId());
            }
        }
    }

    List<ShardFile> lives(ShardId shard) {
        return groupsByName.getOrDefault(shard, Set.of()).stream()
                .map(files::get)
                .filter(Objects::nonNull)
                .toList();
    }

    /** Takes a shard's replicas up to a generation off this node. The warrant is for that generation; without one, it is set aside. */
    synchronized void remove(ShardId shard, Generation last, Optional<Warrant> warrant) throws IOException {
        for (ShardFile file : lives(shard)) {
            if (file.descriptor().generation().compareTo(last) <= 0) {
                supersede(file, last, warrant);
            }
        }
    }

    /** Does the same, and notes the removal even if the generation was never served. */
    synchronized void remove(ShardDescriptor descriptor, Optional<Warrant> warrant) throws IOException {
        adopt(descriptor);
        remove(descriptor.shard(), descriptor.generation(), warrant);
        boolean noted = lives(descriptor.shard()).stream()
                .anyMatch(file -> file.descriptor().generation().compareTo(descriptor.generation()) >= 0);
        if (!noted) {
            endOtherLives(descriptor);
            note(new ShardFile(descriptor, ShardFile.State.REMOVED, false, Optional.empty()));
        }
    }

    /** Removes a replica. No operator has asked to delete one of an earlier generation, so that needs a warrant of its own. */
    private void supersede(ShardFile file, Generation by, Optional<Warrant> ofGeneration) throws IOException {
        ShardDescriptor old = file.descriptor();
        boolean earlier = !old.generation().equals(by);
        Optional<String> reason = damage.reasonToKeep(old);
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
        Optional<ConsensusGroup> open = served.find(old.groupId())
                .map(replica -> replica.shard().group())
                .filter(group -> group.status() != ConsensusGroup.Status.CLOSED);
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
        served.remove(shard);
        return copies.heldBy(shard, engine(shard), running.map(ChainListener::chain));
    }

    /** Closes a former member's replica, and returns what it holds; empty if there is none that a proof could release. */
    synchronized Optional<HeldWrites> beginRelease(ShardDescriptor shard) throws IOException {
        ShardFile file = files.get(shard.groupId());
        if (file == null
                || !file.isStored()
                || file.descriptor().consensus().isMultiMaster()
                || damage.reasonToKeep(shard).isPresent()) {
            return Optional.empty();
        }
        reopening.done(shard.groupId());
        HeldWrites held = closeAndRead(file.descriptor());
        releasing.put(shard.groupId(), held);
        return Optional.of(held);
    }

    /** Returns true if the replica has stayed closed since {@link #beginRelease} returned this very object. */
    synchronized boolean endRelease(ShardDescriptor shard, HeldWrites held) {
        if (releasing.get(shard.groupId()) != held) {
            return false;
        }
        releasing.remove(shard.groupId());
        return true;
    }

    /** As {@link ShardHost#delete}. */
    synchronized void delete(ShardId shard, Generation last, Warrant warrant) throws IOException {
        for (ShardFile file : lives(shard)) {
            if (file.descriptor().generation().compareTo(last) <= 0) {
                remove(file, warrant);
                damage.endRepair(shard);
            }
        }
    }

    /** As {@link ShardHost#setAside}. */
    synchronized void setAside(ShardDescriptor shard, String reason) throws IOException {
        ShardFile file = files.get(shard.groupId());
        if (file == null) {
            return;
        }
        boolean hasData = file.state() == ShardFile.State.OPEN
                || file.isStored() && (damage.isClosed(shard) || engine(shard).holds(shard.groupId()));
        remove(file, hasData ? closeAndCopy(file.descriptor(), reason) : Warrant.empty());
        SetAsideDirectory kept = copies.kept();
        kept.list().stream().filter(copy -> copy.stemsFromDamageIn(shard)).forEach(copy -> kept.detach(copy.id()));
    }

    /** Returns a warrant if a closed replica has been copied since the start. An earlier copy may lack later writes. */
    synchronized Optional<Warrant> copyOf(ShardDescriptor shard) {
        return Optional.ofNullable(copied.get(shard.groupId())).flatMap(id -> Warrant.copied(copies.kept(), id));
    }

    private Warrant closeAndCopy(ShardDescriptor shard, String reason) throws IOException {
        damage.noteLeaving(shard, reason);
        try {
            served.close(shard);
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
            damage.closeIfLeaving(shard);
            throw e;
        }
    }

    Optional<HeldWrites> heldByCopy(ShardDescriptor shard, String id) throws IOException {
        return copies.heldByCopy(shard, engine(shard), id);
    }

    ClosedGroup closedLog(ShardDescriptor shard) throws IOException {
        return copies.logOf(shard, engine(shard));
    }

    /** Makes a damaged replica available to {@code quorate salvage}, and leaves its files in place. */
    synchronized void copyDamaged(ShardDescriptor shard) throws IOException {
        copies.keep(shard, engine(shard), damage.reasonToKeep(shard).orElseThrow())
                .ifPresent(copy -> copied.put(shard.groupId(), copy.id()));
    }

    synchronized void reopenRebuilt(ShardDescriptor shard) throws IOException {
        ShardFile file = file(shard.groupId()).withState(ShardFile.State.OPEN);
        note(file);
        copied.remove(shard.groupId());
        damage.removed(shard);
        damage.endRepair(shard.shard());
        reopen(file);
    }

    /** As {@link ShardHost#copyAside}. */
    synchronized Optional<SetAsideReplica> copyAside(ShardDescriptor shard, String reason) throws IOException {
        ShardFile file = file(shard.groupId());
        if (file.state() != ShardFile.State.OPEN) {
            throw new IOException("shard " + shard.shard() + " is not open on this node");
        }
        try {
            served.close(shard);
            return copies.keep(file.descriptor(), engine(shard), reason);
        } finally {
            reopen(file);
        }
    }

    /** As {@link ShardHost#setAsideAll}. */
    synchronized void setAsideAll(String reason) throws IOException {
        IOException failure = null;
        for (ShardDescriptor shard : descriptors()) {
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
    synchronized void remove(ShardFile file, Warrant warrant) throws IOException {
        UUID group = file.descriptor().groupId();
        if (file.state() != ShardFile.State.REMOVING && file.state() != ShardFile.State.REMOVED) {
            preloads.end(group);
            served.remove(file.descriptor());
            ShardFile removing = file;
            if (damage.isClosed(file.descriptor())
                    && !file.descriptor().consensus().isMultiMaster()) {
                removing = file.remembering(PastVotes.LOST);
            } else if (engine(file.descriptor()) instanceof PortEngine port) {
                removing = file.remembering(port.votes(group, file.memory()));
            }
            directory.makeRoomToRemove(group);
            note(removing.withState(ShardFile.State.REMOVING));
            log.info(
                    "[{}/{}] is being deleted, because {}",
                    config.self(),
                    file.descriptor().shard(),
                    warrant);
        }
        finishRemoval(files.get(group));
    }

    /** Deletes a replica that has passed the gate, and does nothing to any other. */
    synchronized void finishRemoval(ShardFile file) throws IOException {
        if (file.state() == ShardFile.State.REMOVING) {
            UUID group = file.descriptor().groupId();
            copied.remove(group);
            releasing.remove(group);
            damage.removed(file.descriptor());
            files.put(group, directory.delete(file, engine(file.descriptor())));
            log.info("[{}/{}] removed", config.self(), file.descriptor().shard());
        }
    }
}
