package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.rocksdb.IdleStores;
import io.quorate.statemachine.shard.NodeContext;
import io.quorate.statemachine.shard.apply.AppliedState;
import io.quorate.statemachine.shard.apply.CheckpointSchedule;
import io.quorate.statemachine.shard.apply.EntryMarks;
import io.quorate.statemachine.shard.apply.EntrySkips;
import io.quorate.statemachine.shard.apply.ReplicaDriver;
import io.quorate.statemachine.shard.health.ReplicaHealth;
import io.quorate.statemachine.shard.log.CommittedLog;
import io.quorate.statemachine.shard.log.MissingEntries;
import io.quorate.statemachine.shard.log.SlotSegments;
import io.quorate.statemachine.shard.multimaster.CheckpointedStore;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ConsensusGroup;
import io.quorate.wal.segment.LogIdentity;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Function;

/** Puts together what serves a shard, when its engine is about to open its group. */
record ReplicaAssembly(
        HostSettings config, HostDirectory directory, NodeContext node, IdleStores idleStores, ReplicaChecks checks) {
    ServedReplicas.Served of(
            ShardFile file, EntryMarks marks, MissingEntries others, Function<ReplicaDriver, ConsensusGroup> engine) {
        ShardDescriptor descriptor = file.descriptor();
        UUID group = descriptor.groupId();
        ReplicaHealth health = new ReplicaHealth(descriptor.consensus());
        LogIdentity identity = new LogIdentity(descriptor.cluster(), descriptor.shard(), descriptor.generation());
        CommittedLog committed = new CommittedLog(
                SlotSegments.onDisk(
                        directory.committed(group), identity, node.executors().journals()),
                others,
                node.executors().journals(),
                () -> node.reopen().accept(group));
        ReplicaStores stores = checks.storesOf(descriptor);
        AppliedState state = new AppliedState(
                descriptor,
                config.applications().apply(descriptor.application()),
                descriptor.isWitness(config.self()) ? config.storesOf(descriptor) : stores,
                directory.live(group),
                marks,
                committed);
        state.checkpoints().useChecks(stores);
        Duration interval = state.checkpointInterval().orElse(config.checkpointInterval());
        ReplicaDriver driver = new ReplicaDriver(state, health, config.kept().get());
        driver.runAs(config.self().toString());
        ShardReplica shard = new ShardReplica(driver, engine.apply(driver), committed, node);
        driver.listen(shard);
        if (!descriptor.shard().equals(ShardId.METADATA)) { // The metadata must stay readable on a full disk.
            state.manageStores(store ->
                    idleStores.manage(store, health.activity()::isQuiet, shard::hasBacklog, shard::storeFailed));
        }
        return new ServedReplicas.Served(
                shard,
                driver,
                new EntrySkips(driver, health, marks),
                new CheckpointSchedule(interval, config.checkpointBytes(), System.nanoTime()));
    }

    CheckpointedStore multiMasterStore(ShardDescriptor shard) {
        UUID group = shard.groupId();
        ReplicaStores stores = checks.storesOf(shard);
        CheckpointedStore store = new CheckpointedStore(
                stores,
                directory.live(group),
                directory.checkpoints(group),
                node.disk(),
                new ReplicaHealth(shard.consensus()));
        store.useChecks(stores);
        return store;
    }

    CheckpointSchedule multiMasterSchedule() {
        return new CheckpointSchedule(config.checkpointInterval(), config.checkpointBytes(), System.nanoTime());
    }
}
