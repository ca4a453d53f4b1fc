package io.quorate.failover.operations.handover;

import io.quorate.failover.procedure.calls.ArbiterCalls;
import io.quorate.statemachine.cluster.admin.DiskRoom;
import io.quorate.statemachine.cluster.admin.ShardCreation;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.HandOverPlan;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.rpc.NodeSpaces;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ops.ProtectionLapses.EndedArchive;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardId;
import io.quorate.wal.ship.Numbering;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/** Reaches a real cluster. It remembers the leaders' addresses, so that no search lengthens the pause of writes. Blocking; not thread-safe. */
final class AdminPort implements ClusterPort {
    private final ClusterAdmin admin;
    private final ClusterCalls calls;
    private final Consumer<String> progress;
    private final NodeSpaces spaces;
    private final Map<ShardId, String> leaders = new HashMap<>();

    /** Takes a consumer for the progress lines that the creation of a shard reports while it blocks. */
    AdminPort(ClusterAdmin admin, Consumer<String> progress) {
        this.admin = admin;
        this.calls = NodeModules.calls(admin);
        this.progress = progress;
        this.spaces = new DiskRoom(calls).spaces();
    }

    @Override
    public <Q, R> R call(ShardId shard, AdminOperation<Q, R> operation, Q request, Duration timeout) {
        return calls.eventually(System.nanoTime() + timeout.toNanos(), "the leader of shard " + shard, () -> {
            String leader = leaders.computeIfAbsent(
                    shard, id -> calls.locateLeader(id, List.of()).address());
            try {
                return calls.call(leader, operation, request);
            } catch (AdminException e) {
                leaders.remove(shard);
                throw e.kind() == AdminError.UNKNOWN_SHARD
                        ? new AdminException(AdminError.NOT_LEADER, e.getMessage(), e)
                        : e;
            }
        });
    }

    @Override
    public Duration timeout() {
        return ClusterCalls.remaining(calls.deadline());
    }

    @Override
    public Duration timeoutAfterProgress() {
        return ClusterCalls.remaining(calls.afterProgress(System.nanoTime()));
    }

    @Override
    public List<ShardRecord> shards() {
        return calls.shards(calls.deadline());
    }

    @Override
    public ReplicaStatus leader(ShardId shard) {
        return calls.awaitLeaderOrMaster(shard, calls.deadline());
    }

    @Override
    public List<ReplicaStatus> replicas() {
        return admin.typed().status().stream()
                .flatMap(node -> node.shards().stream())
                .toList();
    }

    @Override
    public NodeSpaces spaces() {
        return spaces;
    }

    @Override
    public TrimSupport trimSupport(ShardId shard) {
        return calls.eventually(
                calls.deadline(), "the members of shard " + shard, () -> TrimSupport.survey(calls, leader(shard)));
    }

    @Override
    public List<String> checkArchive(ShardId shard, String place) {
        return admin.checkArchive(shard, place);
    }

    @Override
    public Optional<ArbiterCalls.Protection> arbiter(ShardId shard) {
        return new ArbiterCalls(calls).find(shard);
    }

    @Override
    public void create(ShardOps.Create shard) {
        leaders.remove(shard.shard());
        new ShardCreation(calls, progress).create(shard);
    }

    @Override
    public void addPeer(ShardId shard, Peer peer) {
        admin.addPeer(shard, peer.address(), peer.role());
    }

    @Override
    public List<String> setArbiter(ShardId shard, HandOverPlan.Arbiter settings) {
        return new ArbiterCalls(calls)
                .set(shard, settings, () -> arbiter(shard), ArbiterCalls.Protection::problems)
                .problems();
    }

    @Override
    public void removeArbiter(ShardId shard, int untilTimeline) {
        calls.onLeader(ArbiterCalls.REMOVE, new ArbiterCalls.Remove(shard, false, untilTimeline));
    }

    @Override
    public void note(EndedArchive note) {
        note.send(calls);
    }

    @Override
    public UUID newId() {
        return UUID.randomUUID();
    }

    @Override
    public Numbering.Stamp stampAfterLoss() {
        return Numbering.Stamp.at(Instant.now(), true);
    }
}
