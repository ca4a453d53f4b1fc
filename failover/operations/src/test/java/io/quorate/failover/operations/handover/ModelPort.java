package io.quorate.failover.operations.handover;

import io.quorate.failover.operations.handover.ModelShard.Guard;
import io.quorate.failover.procedure.calls.ArbiterCalls;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.HandOverPlan;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.NodeSpaces;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.ops.ProtectionLapses.EndedArchive;
import io.quorate.statemachine.store.health.DiskSpace;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardId;
import io.quorate.wal.ship.Numbering;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/** Connects a procedure to a model cluster. Every call passes a {@link Network}, which may disturb it. */
record ModelPort(ModelWorld world, ModelCluster cluster, Network network) implements ClusterPort {
    /** One call, which the network may deliver at any time and any number of times. */
    record Call<R>(String name, ModelCluster cluster, ShardId shard, boolean changes, Supplier<R> effect) {
        /** The name of a runner's call to its store. */
        static final String INTENT = "intent";

        boolean changesCluster() {
            return changes && !name.equals(INTENT);
        }

        @Override
        public String toString() {
            return name + " " + shard + " at " + cluster.address;
        }
    }

    /** Delivers calls. */
    interface Network {
        <R> R send(Call<R> call);
    }

    private static final HandOverPlan.Arbiter ARBITER =
            new HandOverPlan.Arbiter(List.of("site3:7000"), new ShardId("arbiter"), "standby", 15_000);

    private <R> R read(String name, ShardId shard, Supplier<R> answer) {
        return network.send(new Call<>(name, cluster, shard, false, answer));
    }

    private void change(String name, ShardId shard, Runnable effect) {
        network.send(new Call<>(name, cluster, shard, true, () -> {
            effect.run();
            return name;
        }));
    }

    @Override
    public <Q, R> R call(ShardId shard, AdminOperation<Q, R> operation, Q request, Duration timeout) {
        boolean changes = operation.effect() == AdminOperation.Effect.CHANGE
                && !(request instanceof ShardOps.Create create && create.dryRun());
        return network.send(new Call<>(
                operation.name(),
                cluster,
                shard,
                changes,
                () -> operation.reply().cast(cluster.answer(shard, operation, request))));
    }

    @Override
    public Duration timeout() {
        return Duration.ofSeconds(3);
    }

    @Override
    public Duration timeoutAfterProgress() {
        return timeout();
    }

    @Override
    public List<ShardRecord> shards() {
        return read("shards", ShardId.METADATA, cluster::records);
    }

    @Override
    public ReplicaStatus leader(ShardId shard) {
        return read("leader", shard, () -> cluster.get(shard).status());
    }

    @Override
    public List<ReplicaStatus> replicas() {
        return read(
                "replicas",
                ShardId.METADATA,
                () -> cluster.shards.keySet().stream()
                        .flatMap(name -> cluster.find(name).stream())
                        .map(ModelShard::status)
                        .toList());
    }

    @Override
    public NodeSpaces spaces() {
        return new NodeSpaces((address, request) -> {
            DiskSpace disk = new DiskSpace(cluster.freeBytes.getAsLong(), 1 << 20);
            long copyBytes = request.shard().value().contains("-") ? 0 : ModelCluster.COPY_BYTES;
            return new NodeOps.Space(disk.spareBytes(), disk.receivableBytes(), copyBytes);
        });
    }

    @Override
    public TrimSupport trimSupport(ShardId shard) {
        throw new AssertionError("all model shards are kv shards");
    }

    @Override
    public List<String> checkArchive(ShardId shard, String place) {
        return read("archive.check", shard, List::of);
    }

    @Override
    public Optional<ArbiterCalls.Protection> arbiter(ShardId shard) {
        return read("arbiter.status", shard, () -> {
            ModelShard primary = cluster.get(shard);
            List<String> problems =
                    world.hasArbiterProblem(primary) ? List.of("the other side has no arbiter") : List.of();
            return Optional.of(new ArbiterCalls.Protection(ARBITER, problems))
                    .filter(any -> primary.guard != Guard.NONE);
        });
    }

    @Override
    public void create(ShardOps.Create shard) {
        change("create", shard.shard(), () -> cluster.create(shard));
    }

    @Override
    public void addPeer(ShardId shard, Peer peer) {
        change("addPeer", shard, () -> {
            if (!cluster.get(shard).peers.contains(peer)) {
                cluster.get(shard).peers.add(peer);
            }
        });
    }

    @Override
    public List<String> setArbiter(ShardId shard, HandOverPlan.Arbiter settings) {
        change("arbiter.set", shard, () -> world.setArbiter(cluster.get(shard)));
        return List.of();
    }

    @Override
    public void removeArbiter(ShardId shard, int untilTimeline) {
        change("arbiter.remove", shard, () -> world.removeArbiter(cluster.get(shard), untilTimeline));
    }

    /** Every archive of the model can move, so a note is only ever withdrawn. */
    @Override
    public void note(EndedArchive note) {
        change("archive.ended", ShardId.METADATA, () -> {
            if (!note.place().isEmpty()) {
                throw new AssertionError("an archive has ended: " + note);
            }
        });
    }

    @Override
    public UUID newId() {
        return new UUID(world.random.nextLong(), world.random.nextLong());
    }

    @Override
    public Numbering.Stamp stampAfterLoss() {
        throw new AssertionError("no model shard is recovered");
    }
}
