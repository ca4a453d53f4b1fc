package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.NodeContext;
import io.quorate.statemachine.shard.log.CommittedLog;
import io.quorate.statemachine.shard.log.MissingEntries;
import io.quorate.statemachine.shard.log.SlotSegments;
import io.quorate.statemachine.shard.multimaster.CheckpointedStore;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.apply.AppliedState;
import io.quorate.statemachine.store.apply.CheckpointSchedule;
import io.quorate.statemachine.store.apply.EntryMarks;
import io.quorate.statemachine.store.apply.EntrySkips;
import io.quorate.statemachine.store.apply.KeptLog;
import io.quorate.statemachine.store.apply.ReplicaDriver;
import io.quorate.statemachine.store.health.ReplicaHealth;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ConsensusGroup;
import io.quorate.wal.segment.LogIdentity;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Puts together what serves a shard, when its engine is about to open its group. */
record ReplicaAssembly(HostResources host, NodeContext node, ReplicaChecks checks, ReplicaTable table) {
    /** A node with at most this many shards opens all their stores at once. */
    private static final int FEW_SHARDS = 32;

    ServedReplicas.Served of(
            ShardFile file, EntryMarks marks, MissingEntries others, Function<ReplicaDriver, ConsensusGroup> engine) {
        ShardDescriptor descriptor = file.descriptor();
        UUID group = descriptor.groupId();
        ReplicaHealth health = new ReplicaHealth(descriptor.consensus(), Optional.of(descriptor.shard()));
        LogIdentity identity = new LogIdentity(descriptor.cluster(), descriptor.shard(), descriptor.generation());
        CommittedLog committed = new CommittedLog(
                SlotSegments.onDisk(
                        host.directory().committed(group),
                        identity,
                        node.executors().journals()),
                others,
                node.executors().journals(),
                host.backlogs(),
                () -> node.reopen().accept(group));
        ReplicaStores stores = checks.storesOf(descriptor);
        AppliedState state = new AppliedState(
                descriptor,
                host.settings().newApplication(descriptor.application()),
                descriptor.isWitness(host.self()) ? host.storesOf(descriptor) : stores,
                host.directory().live(group),
                marks,
                committed);
        if (!file.founds()) {
            state.joinsLate();
        }
        state.checkpoints().useChecks(stores);
        state.upkeep().useReaders(node.executors().prefetch(), node.executors().compactions());
        Duration interval =
                state.checkpointInterval().orElse(host.settings().disk().checkpointInterval());
        KeptLog kept = host.settings().newKeptLog();
        ReplicaDriver driver = new ReplicaDriver(state, health, kept);
        driver.watchWith(node.executors().threads().watch());
        driver.runAs(host.self().toString());
        ConsensusGroup consensus = engine.apply(driver);
        LogKeeper keeper = new LogKeeper(driver, kept, consensus, node);
        health.setLogDemand(keeper);
        ShardReplica shard = new ShardReplica(driver, consensus, keeper, committed, node);
        driver.listen(shard);
        if (!descriptor.shard().equals(ShardId.METADATA)) { // The metadata must stay readable on a full disk.
            UnaryOperator<StateStore> manager = store ->
                    host.idleStores().manage(store, health.activity()::isQuiet, shard::hasBacklog, shard::storeFailed);
            state.manageStores(manager);
            if (table.size() > FEW_SHARDS && !state.keepsOwnState()) {
                stores.resumeWith((live, checkpoint, onDamage) -> host.idleStores()
                        .resumeAsleep(
                                host.storesOf(descriptor), live, checkpoint, onDamage, manager, shard::storeFailed));
            }
        }
        return new ServedReplicas.Served(
                shard,
                driver,
                new EntrySkips(driver, health, marks),
                new CheckpointSchedule(interval, host.settings().disk().checkpointBytes(), System.nanoTime()),
                keeper);
    }

    CheckpointedStore multiMasterStore(ShardDescriptor shard) {
        UUID group = shard.groupId();
        ReplicaStores stores = checks.storesOf(shard);
        CheckpointedStore store = new CheckpointedStore(
                stores,
                host.directory().live(group),
                host.directory().checkpoints(group),
                node.disk(),
                new ReplicaHealth(shard.consensus()));
        store.useChecks(stores);
        return store;
    }

    CheckpointSchedule multiMasterSchedule() {
        return new CheckpointSchedule(
                host.settings().disk().checkpointInterval(),
                host.settings().disk().checkpointBytes(),
                System.nanoTime());
    }
}
