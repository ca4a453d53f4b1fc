package io.quorate.statemachine.raft;

import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.segment.LogIdentity;
import java.util.UUID;
import org.apache.ratis.protocol.RaftGroupId;

/** Puts together what serves a shard, when Ratis is about to open its group. */
record ReplicaAssembly(HostConfig config, HostDirectory directory, NodeContext node) {
    ShardLives.Served of(ShardFile file, EntryMarks marks, MissingEntries others) {
        ShardDescriptor descriptor = file.descriptor();
        UUID group = descriptor.groupId();
        file.memory().ifPresent(memory -> node.sync().remember(RaftGroupId.valueOf(group), memory));
        ReplicaHealth health = new ReplicaHealth();
        LogIdentity identity = new LogIdentity(descriptor.cluster(), descriptor.shard(), descriptor.generation());
        CommittedLog committed = new CommittedLog(
                SlotSegments.onDisk(
                        directory.committed(group), identity, node.executors().journals()),
                others,
                node.executors().journals(),
                () -> node.reopen().accept(group));
        AppliedState state = new AppliedState(
                descriptor,
                config.applications().create(descriptor.application()),
                descriptor.isWitness(config.self()) ? new WitnessStore.Factory() : config.stores(),
                directory.live(group),
                marks,
                committed);
        RatisStateMachineAdapter machine = new RatisStateMachineAdapter(
                state, health, node.sync(), config.raft().kept());
        RatisShard shard = new RatisShard(machine, health, committed, node);
        machine.listen(shard);
        return new ShardLives.Served(
                shard,
                machine,
                new EntrySkips(machine, health, marks),
                new CheckpointSchedule(config.checkpointInterval(), config.checkpointBytes(), System.nanoTime()));
    }
}
