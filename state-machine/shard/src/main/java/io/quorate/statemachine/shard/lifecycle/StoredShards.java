package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.statemachine.store.apply.CheckpointStorage;
import io.quorate.statemachine.store.apply.EntryMarks;
import io.quorate.statemachine.store.replica.EntryJournal;
import io.quorate.statemachine.store.replica.LogBeginning;
import io.quorate.statemachine.store.replica.ReplicaStateMachine;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.engine.ConsensusEngine;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.files.FileCheckpoint;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.LogVersions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and checks a starting node's shards before any is opened. Damage closes only the replicas that it affects. Their files stay in place,
 * so each start finds the damage again, and no record of it is needed for safety.
 *
 * @param table receives the shard files at once, because the engines look them up during the checks
 * @param damaged receives what is wrong with each replica that must stay closed, by group
 */
record StoredShards(
        HostSettings settings,
        HostDirectory directory,
        Engines engines,
        DamageRecords damage,
        ReplicaTable table,
        Map<UUID, String> damaged) {
    private static final Logger log = LoggerFactory.getLogger(StoredShards.class);

    /**
     * @param afterListing runs when the table has the shard files, before the slow checks
     * @throws IOException if something is foreign, of a newer version, or fails for another reason than damage
     */
    void read(Runnable afterListing) throws IOException {
        damage.load();
        for (ShardFile file : ShardFile.readAll(directory.shardFiles(), damage::unreadable)) {
            directory.checkCluster(file);
            table.load(file);
        }
        afterListing.run();
        directory.storedGroups().stream()
                .filter(group -> table.fileOf(group).isEmpty())
                .forEach(damage::orphan);
        for (ShardFile file : table.files()) {
            ShardDescriptor shard = file.descriptor();
            if (file.state() != ShardFile.State.REMOVED
                    || hasSharedLog(shard)
                            && Files.exists(directory.engine(shard.consensus().engine()))) {
                startEngine(shard);
            }
        }
        for (Consensus engine : engines.present()) {
            if (hasSharedLog(engine) && filesOf(engine.engine()).isEmpty()) {
                startWithoutShardFiles(engine.engine());
            }
        }
        for (ShardFile listed : table.files()) {
            ShardFile file = latest(listed.descriptor());
            if (file.isStored()) {
                check(file);
            } else {
                damage.removed(file.descriptor());
                if (file.state() == ShardFile.State.REMOVING) {
                    table.load(directory.delete(HostDirectory.remembered(file), engines.of(file.descriptor())));
                }
            }
        }
    }

    private static boolean hasSharedLog(ShardDescriptor shard) {
        return hasSharedLog(shard.consensus());
    }

    private static boolean hasSharedLog(Consensus engine) {
        return !engine.equals(Consensus.RAFT) && !engine.isMultiMaster();
    }

    /** A damaged log that stayed in place would keep its engine from starting, and so every replica from being refilled. */
    private void startWithoutShardFiles(String engine) throws IOException {
        try {
            engines.start(engine);
        } catch (IOException e) {
            if (DiskErrors.isPermanentDamage(e)) {
                moveAway(engine);
            } else {
                log.warn(
                        "[{}] the engine {} cannot start, but no shard needs it: {}",
                        directory.self(),
                        engine,
                        e.toString());
            }
        }
    }

    private void moveAway(String engine) throws IOException {
        DurableFiles.createDirectories(directory.damagedEngine(engine));
        DurableFiles.move(
                directory.engine(engine),
                directory.damagedEngine(engine).resolve(UUID.randomUUID().toString()));
    }

    /** An engine whose shared log is damaged starts again without it. */
    private void startEngine(ShardDescriptor shard) throws IOException {
        try {
            engines.of(shard);
        } catch (IOException e) {
            if (hasSharedLog(shard) && DiskErrors.isPermanentDamage(e)) {
                String name = shard.consensus().engine();
                loseTombstones(name);
                for (ShardFile file : filesOf(name)) {
                    if (file.isStored()) {
                        // Without its log, a replica that is still being created would be bootstrapped a second time.
                        if (file.state() == ShardFile.State.CREATING) {
                            write(file.withState(ShardFile.State.OPEN));
                        }
                        damaged.put(file.descriptor().groupId(), String.valueOf(e.getMessage()));
                    }
                }
                moveAway(name);
            } else if (latest(shard).state() != ShardFile.State.REMOVED) {
                throw e;
            }
        }
    }

    private List<ShardFile> filesOf(String engine) {
        return table.files().stream()
                .filter(file -> file.descriptor().consensus().engine().equals(engine))
                .toList();
    }

    /** A shared log also held the promises of the replicas that were removed earlier. */
    private void loseTombstones(String engine) throws IOException {
        for (ShardFile file : filesOf(engine)) {
            if (!file.isStored() && file.state() != ShardFile.State.PRELOADING && !file.hasLostVotes()) {
                write(file.remembering(PastVotes.LOST));
            }
        }
    }

    private void write(ShardFile file) throws IOException {
        directory.write(file);
        table.load(file);
    }

    private ShardFile latest(ShardDescriptor shard) {
        return table.fileOf(shard.groupId()).orElseThrow();
    }

    private void check(ShardFile file) throws IOException {
        ShardDescriptor shard = file.descriptor();
        UUID group = shard.groupId();
        ConsensusEngine engine = engines.of(shard);
        if (damaged.containsKey(group) || damage.storedLeaving(shard).isPresent()) {
            return;
        }
        try {
            directory.checkHeld(file, engine);
            EntryMarks.open(directory.marks(group));
            if (engine instanceof PortEngine port && engine.holds(group)) {
                // Ratis opens all groups together and fails as a whole, so their damage must be found first.
                port.inspect(group);
                Optional<StateCheckpoint> newest = new CheckpointStorage(directory.checkpointsOf(shard)).newest();
                if (newest.isPresent()) {
                    checkCheckpoint(shard, newest.get().directory());
                }
            }
        } catch (IOException | RuntimeException e) {
            if (!DiskErrors.isDamage(e)) {
                throw e;
            }
            if (hasSharedLog(shard) && !engine.holds(group)) {
                loseTombstones(shard.consensus().engine());
            }
            damaged.put(group, String.valueOf(e.getMessage()));
        }
    }

    /** Of a large checkpoint, it reads only what opening the replica will read. {@link ReplicaChecks} reads the rest. */
    private void checkCheckpoint(ShardDescriptor shard, Path checkpoint) throws IOException {
        StateStoreFactory stores = settings.storesOf(shard, directory.self());
        if (damage.isSuspect(shard) || FileCheckpoint.hasPartsIn(checkpoint) || !stores.defersChecks(checkpoint)) {
            CheckpointStorage.verify(checkpoint, stores, bytes -> {});
            return;
        }
        OfferedShards.checkStored(settings, shard);
        UUID group = shard.groupId();
        try (StateStore trial = stores.resume(directory.live(group), Optional.of(checkpoint), thrownToo -> {})) {
            EntryMarks marks = EntryMarks.open(directory.marks(group));
            ReplicaStateMachine replica = new ReplicaStateMachine(
                    trial,
                    settings.newApplication(shard.application()),
                    SessionLimits.FEATURE_LEVEL_1,
                    new LogBeginning(new LogVersions(1, shard.applyVersion()), group, shard.standby()),
                    marks,
                    EntryJournal.NONE);
            replica.keepChain();
            marks.skippedUpTo(trial.position().lsn()).forEach(replica::wasSkipped);
        }
    }
}
