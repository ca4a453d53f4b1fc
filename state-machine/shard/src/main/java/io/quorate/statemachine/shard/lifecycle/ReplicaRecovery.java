package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.shard.multimaster.MultiMasterReplica;
import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.statemachine.shard.salvage.Warrant;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.statemachine.store.apply.CheckpointStorage;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.SlotStatus;
import io.quorate.statemachine.store.own.OwnStores;
import io.quorate.statemachine.store.replica.EntryJournal;
import io.quorate.statemachine.store.replica.HeldWrites;
import io.quorate.statemachine.store.replica.LogBeginning;
import io.quorate.statemachine.store.replica.LogChain;
import io.quorate.statemachine.store.replica.ReplicaStateMachine;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.topology.quorum.VoterSets;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.engine.CombinableLog;
import io.quorate.wal.engine.ConsensusGroup;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.engine.ReplicaRoster;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.LogStatus;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.recovery.CombinedLog;
import io.quorate.wal.recovery.LogExtent;
import io.quorate.wal.recovery.LogSalvage;
import io.quorate.wal.recovery.ReadableLog;
import io.quorate.wal.recovery.SurvivingLog;
import io.quorate.wal.recovery.SurvivingReplica;
import io.quorate.wal.slot.Slot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A node's part in the recovery from a lost majority. It replays a replica's checkpoint and the survivors' logs into a second store, and
 * seals that as the {@link FirstState} of the next generation. The replica itself is only read. Thread-safe; calls block.
 */
public final class ReplicaRecovery {
    private static final long WRITE_BYTES = 4 << 20;
    private static final int WRITE_ENTRIES = 16;
    private static final UUID PREVIEW = new UUID(0, 0);

    /**
     * A first state that is durable.
     *
     * @param last the last LSN that it covers
     * @param unusedEntries how far the longest surviving log goes beyond it
     * @param epoch the epoch of the merged log's last entry
     * @param index the index of that entry
     */
    public record Sealed(Lsn last, long unusedEntries, long epoch, long index) {
        boolean supersedes(Sealed earlier) {
            return epoch == earlier.epoch ? index > earlier.index : epoch > earlier.epoch;
        }

        String fingerprint() {
            return last.value() + "/" + unusedEntries + "/" + epoch + "/" + index;
        }

        static Sealed of(String fingerprint) {
            String[] parts = fingerprint.split("/");
            return new Sealed(
                    new Lsn(Long.parseLong(parts[0])),
                    Long.parseLong(parts[1]),
                    Long.parseLong(parts[2]),
                    Long.parseLong(parts[3]));
        }
    }

    /** The checksums of a merged log, and the group that it is of. */
    public record MergedChain(UUID group, LogChain log) {}

    private final HostResources host;
    private final ShardLives lives;
    private final SoleProcess alone;
    private final Bootstrap bootstrap;
    private final SurvivorLogs logs;
    private final MergedLogs mergedLogs;
    private final ReadableLogs readable;
    private final MultiMasterRebuild multiMaster;

    /** The chains of the logs that were sealed since the start, by the next generation's group; guarded by this. */
    private final Map<UUID, MergedChain> chains = new HashMap<>();

    /** Delivers the entries that follow a position. */
    private interface Merge {
        void deliver(Position after, LogSalvage.Entries into) throws IOException;
    }

    /** Opens a new generation, and begins its first election. */
    private interface Bootstrap {
        void begin(ShardDescriptor next, Optional<String> firstState) throws IOException;
    }

    /** Begins to answer other survivors' reads of this node's logs. */
    public ReplicaRecovery(ShardHost shards) {
        this.host = shards.resources();
        this.lives = shards.lives();
        this.alone = shards.soleProcess();
        this.bootstrap = (next, firstState) -> {
            shards.found(next, firstState);
            shards.leadFirst(next.groupId());
        };
        this.mergedLogs = new MergedLogs(host.settings().dataDirectory());
        PeerTransport transport = host.transportOf("recovery");
        this.logs = new SurvivorLogs(transport, lives.served(), host.executors().readers());
        transport.serve(logs);
        this.readable = new ReadableLogs(host, lives);
        this.multiMaster = new MultiMasterRebuild(host, lives, readable);
    }

    public RecoveryFile file() {
        return alone.recovery();
    }

    /** Returns those of the peers that answer this node. */
    public Set<PeerId> reachable(Set<Peer> peers) {
        Map<Peer, CompletableFuture<Boolean>> asked =
                peers.stream().collect(Collectors.toMap(peer -> peer, alone::answers));
        return peers.stream()
                .filter(peer -> asked.get(peer).join())
                .map(Peer::id)
                .collect(Collectors.toSet());
    }

    /** Returns the rosters of the gossip shards here. */
    public Map<ShardId, ReplicaRoster> rosters() {
        Map<ShardId, ReplicaRoster> rosters = new HashMap<>();
        lives.served()
                .multiMaster()
                .forEach(replica -> replica.group()
                        .roster()
                        .ifPresent(roster -> rosters.put(replica.descriptor().shard(), roster)));
        return rosters;
    }

    /** Describes every replica on this node. */
    public List<SurvivingReplica> replicas() throws IOException {
        List<SurvivingReplica> all = new ArrayList<>();
        for (ShardDescriptor shard : lives.table().descriptors()) {
            ManagedShard hosted = lives.served().replica(shard.shard()).orElse(null);
            if (hosted instanceof MultiMasterReplica replica) {
                long version =
                        replica.group().roster().map(ReplicaRoster::version).orElse(0L);
                all.add(describe(replica, Optional.empty(), new LogExtent(0, -1, version, -1), List.of()));
            } else if (hosted instanceof ShardReplica replica
                    && replica.group().status() != ConsensusGroup.Status.CLOSED) {
                ConsensusGroup group = replica.group();
                all.add(describe(
                        replica,
                        group.peers().isEmpty()
                                ? Optional.empty()
                                : Optional.of(group.voters().voters()),
                        group.salvage().extent(),
                        replica.slots().stream()
                                .map(SlotStatus::slot)
                                .filter(Slot::holdsBack)
                                .map(Slot::name)
                                .toList()));
            } else if (lives.file(shard.groupId()).state() == ShardFile.State.OPEN
                    && !lives.table().stateOf(shard).has(ReplicaState.Mark.QUARANTINED)) {
                all.add(SurvivingReplica.closed(host.self(), shard));
            }
        }
        return all;
    }

    private static SurvivingReplica describe(
            ManagedShard replica, Optional<VoterSets<PeerId>> voters, LogExtent log, List<String> slots) {
        LogStatus status = replica.status();
        return new SurvivingReplica(
                status.self(),
                replica.descriptor(),
                true,
                status.peers(),
                voters,
                log,
                status.appliedIndex(),
                status.applied(),
                slots);
    }

    /** Describes what can be read of this node's replica, damaged or not; empty if it has none. */
    public Optional<ReadableLog> describe(ShardDescriptor shard) throws IOException {
        return readable.describe(shard);
    }

    /**
     * Combines the log of a damaged gossip replica with those at other addresses; empty if no such replica is closed here.
     *
     * @param roster with it, the replica is opened on the combined log; without it, nothing changes
     */
    public Optional<CombinableLog.Reach> combine(
            ShardDescriptor shard, List<String> others, Optional<ReplicaRoster> roster) throws IOException {
        return multiMaster.run(shard, others, roster);
    }

    /** Reads the state that this replica's whole log leads to. A replica that restarts without a leader has applied only a checkpoint. */
    public synchronized <T> T preview(ShardId shard, Function<StateView, T> reader) throws IOException {
        ServedReplicas.Served replica = served(shard);
        Path scratch = host.directory().live(PREVIEW);
        try (StateStore store = openCheckpoint(replica, scratch)) {
            replay(replica.shard().descriptor(), merging(replica.shard().group().salvage(), List.of()), store);
            return reader.apply(store.view(Keyspace.USER));
        } finally {
            DurableFiles.deleteTree(scratch);
        }
    }

    /**
     * Makes the first state of a generation durable, and checks that it opens. A repetition keeps the state of the first call,
     * unless the survivors' logs now lead to a later one.
     *
     * @param others the addresses of the other survivors that have a log of this replica's generation
     * @param combined the log to apply instead of theirs, to this replica's newest intact checkpoint
     * @return empty if the generation has begun here
     */
    public synchronized Optional<Sealed> seal(ShardDescriptor next, List<String> others, Optional<CombinedLog> combined)
            throws IOException {
        if (hasBegun(next)) {
            return Optional.empty();
        }
        FirstState first = host.directory().firstState(next.groupId());
        Path scratch = host.directory().live(next.groupId());
        try {
            Optional<ShardDescriptor> old = predecessor(next);
            if (combined.isPresent() && old.isPresent()) {
                writeCombined(old.get(), next, combined.get(), scratch);
            } else if (first.fingerprint().isEmpty() || isOpen(next.shard())) {
                write(next, others, scratch);
            }
            Path checkpoint = first.directory()
                    .resolve("sm")
                    .resolve(CheckpointStorage.nameOf(FirstState.TERM, FirstState.INDEX));
            storesOf(next).open(scratch, Optional.of(checkpoint)).close();
            // An earlier call may have been killed between its last rename and the fsync.
            DurableFiles.syncDirectory(first.directory());
        } finally {
            DurableFiles.deleteTree(scratch);
        }
        return first.fingerprint().map(Sealed::of);
    }

    private boolean isOpen(ShardId shard) {
        return lives.served().replica(shard).orElse(null) instanceof ShardReplica old
                && old.group().status() != ConsensusGroup.Status.CLOSED;
    }

    private void write(ShardDescriptor next, List<String> addresses, Path scratch) throws IOException {
        ServedReplicas.Served replica = served(next.shard());
        Generation old = replica.shard().descriptor().generation();
        if (old.compareTo(next.generation()) >= 0
                || !old.created().equals(next.generation().created())) {
            throw new IOException("generation " + next.generation() + " does not continue generation " + old);
        }
        List<SurvivingLog> others = new ArrayList<>();
        for (String address : addresses) {
            others.add(logs.at(address, replica.shard().descriptor().groupId()));
        }
        long applied = replica.shard().status().appliedIndex();
        try (StateStore store = openCheckpoint(replica, scratch)) {
            LogSalvage own = replica.shard().group().salvage();
            ReplicaStateMachine state = replay(replica.shard().descriptor(), merging(own, others), store);
            Position end = state.position();
            if (end.index() < applied) {
                throw new IOException("the logs end at index " + end.index() + ", but " + applied + " was applied");
            }
            long longest = others.stream()
                    .mapToLong(log -> log.extent().last())
                    .reduce(own.extent().last(), Math::max);
            sealIfLater(replica.shard().descriptor(), next, state, store, longest - end.index());
        }
    }

    private void writeCombined(ShardDescriptor old, ShardDescriptor next, CombinedLog log, Path scratch)
            throws IOException {
        try (StateStore store =
                storesOf(old).open(scratch, readable.intactCheckpoint(old).map(StateCheckpoint::directory))) {
            Position start = store.position();
            if (!log.after(start.term(), start.index()).equals(log)) {
                throw new IOException("the combined log does not continue its checkpoint at index " + start.index());
            }
            sealIfLater(old, next, replay(old, (after, into) -> fetchWithinRoom(old, log, into), store), store, 0);
        }
    }

    private void fetchWithinRoom(ShardDescriptor old, CombinedLog log, LogSalvage.Entries into) throws IOException {
        try {
            readable.fetch(old.groupId(), log, new RebuildRoom(host.self().node(), host.disk()::measure, into));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private void sealIfLater(
            ShardDescriptor old, ShardDescriptor next, ReplicaStateMachine state, StateStore store, long unusedEntries)
            throws IOException {
        FirstState first = host.directory().firstState(next.groupId());
        Position end = state.position();
        LogChain chain = state.chain();
        Sealed merged = new Sealed(end.lsn(), unusedEntries, end.term(), end.index());
        Optional<Sealed> earlier = first.fingerprint().map(Sealed::of);
        if (earlier.map(merged::supersedes).orElse(true)) {
            // The nodes compare the versions of the metadata's keys with its LSNs.
            Optional<Instant> now = Optional.of(host.settings().wallClock().instant())
                    .filter(time -> !next.shard().equals(ShardId.METADATA));
            state.continueIn(next.groupId(), FirstState.TERM, FirstState.INDEX, now);
            first.write(store, merged.fingerprint());
        }
        if (earlier.filter(stored -> stored.supersedes(merged)).isEmpty()) {
            chains.put(next.groupId(), new MergedChain(old.groupId(), chain));
        }
    }

    /** Returns the checksums of the log that was sealed; empty if that was before this node's start, and could not be repeated. */
    public synchronized Optional<MergedChain> mergedChain(ShardDescriptor next) {
        return Optional.ofNullable(chains.get(next.groupId()));
    }

    /** Returns the stored replica that a generation is to replace, if there is one. */
    private Optional<ShardDescriptor> predecessor(ShardDescriptor next) {
        return lives.table().descriptors().stream()
                .filter(old -> old.shard().equals(next.shard())
                        && old.generation().recovered().equals(next.generation()))
                .findFirst();
    }

    /** Replaces the replica by the generation that was {@linkplain #seal sealed}; may be repeated. */
    public synchronized void begin(ShardDescriptor next) throws IOException {
        Optional<String> sealed = host.directory().firstState(next.groupId()).fingerprint();
        if (sealed.isEmpty() && !hasBegun(next)) {
            throw new IOException("no state is sealed for generation " + next.generation());
        }
        bootstrap.begin(next, sealed);
    }

    /** Bootstraps a generation without any state; may be repeated. */
    public synchronized void beginEmpty(ShardDescriptor next) throws IOException {
        bootstrap.begin(next, Optional.empty());
    }

    /**
     * Records that this node's log went into the next generation, which may then replace it.
     *
     * @param index the end of the merged log
     */
    public synchronized void noteMerged(ShardDescriptor next, long index) throws IOException {
        if (isOpen(next.shard()) && lives.served().replica(next.shard()).orElse(null) instanceof ShardReplica old) {
            mergedLogs.record(old.descriptor().groupId(), next.generation(), index);
        }
    }

    /** Records the chain of the merged log, which decides whether the next generation may replace this node's replica. */
    public synchronized void noteMerged(ShardDescriptor next, MergedChain merged) throws IOException {
        mergedLogs.record(merged.group(), next.generation(), merged.log());
    }

    /**
     * Deletes or sets aside the replicas that these generations have replaced, and forgets the plan; may be repeated. The caller must have
     * added all surviving members to each generation.
     */
    public synchronized void finish(List<ShardDescriptor> rebuilt) throws IOException {
        for (ShardDescriptor next : rebuilt) {
            lives.removeUnlessBegun(next);
            discardMergedCopies(next);
        }
        lives.dropSharedRemains();
        chains.clear();
        mergedLogs.clear();
        file().write(Set.of(), "");
    }

    private void discardMergedCopies(ShardDescriptor next) throws IOException {
        SetAsideDirectory kept = new SetAsideDirectory(host.settings().dataDirectory());
        for (SetAsideReplica copy : kept.list()) {
            if (!copy.shard().name().equals(next.shard().value())) {
                continue;
            }
            Optional<HeldWrites> held = kept.heldBy(copy.id());
            if (copy.awaitsTransferOf(next.generation())) {
                kept.discard(copy.id(), Warrant.transferred());
            } else if (held.isPresent()) {
                UUID group = ShardDescriptor.groupId(
                        next.cluster(),
                        next.shard(),
                        new Generation(copy.shard().generation()));
                Optional<Warrant> warrant = mergedLogs
                        .chain(group, next.generation())
                        .flatMap(merged -> Warrant.covered(held.get(), merged, false));
                if (warrant.isPresent()) {
                    kept.discard(copy.id(), warrant.get());
                }
            }
        }
    }

    private boolean hasBegun(ShardDescriptor next) {
        return lives.table().stateOf(next).isStored();
    }

    private ServedReplicas.Served served(ShardId shard) throws IOException {
        return lives.served()
                .replica(shard)
                .flatMap(replica -> lives.served().find(replica.descriptor().groupId()))
                .filter(replica -> !replica.driver().state().isWitness())
                .orElseThrow(() -> new IOException("this node has no data of shard " + shard));
    }

    private StateStore openCheckpoint(ServedReplicas.Served replica, Path scratch) throws IOException {
        return storesOf(replica.shard().descriptor())
                .open(scratch, replica.driver().newestCheckpoint().map(StateCheckpoint::directory));
    }

    private static Merge merging(LogSalvage own, List<SurvivingLog> others) {
        return (after, into) -> own.merge(after.term(), after.index(), others, into);
    }

    private ReplicaStateMachine replay(ShardDescriptor shard, Merge log, StateStore store) throws IOException {
        ReplicaStateMachine state = new ReplicaStateMachine(
                store,
                OwnStores.bind(host.settings().newApplication(shard.application()), store),
                SessionLimits.FEATURE_LEVEL_1,
                new LogBeginning(new LogVersions(1, shard.applyVersion()), shard.groupId(), shard.standby()),
                lives.marks(shard.groupId()),
                EntryJournal.NONE);
        state.checkVersions();
        state.checkSkips();
        state.keepChain();
        lives.served()
                .find(shard.groupId())
                .ifPresent(
                        own -> state.checkWith(own.driver().state().outcomes().forReplay()));
        log.deliver(state.position(), (epoch, index, payload) -> {
            if (payload.isEmpty()) {
                state.skip(epoch, index);
            } else {
                state.apply(epoch, index, EntryBatch.decode(payload));
            }
            if (state.pendingBytes() >= WRITE_BYTES || index % WRITE_ENTRIES == 0) {
                state.commit();
            }
        });
        state.commit();
        return state;
    }

    private StateStoreFactory storesOf(ShardDescriptor shard) {
        return OwnStores.of(host.settings().stores(), host.settings().newApplication(shard.application()), shard);
    }
}
