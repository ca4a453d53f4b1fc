package io.quorate.statemachine.cluster.admin;

import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.rpc.NodeSpaces;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.health.DiskSpace;
import io.quorate.statemachine.store.health.DiskSpace.Need;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Applies the rule of {@link DiskSpace} to the nodes that are to receive replicas. A node that does not say how much it has counts as having
 * enough, because the receiver has the last word. An instance remembers what it has planned for each node. Blocking; owned by one thread.
 */
public final class DiskRoom {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final ClusterCalls calls;
    private final NodeSpaces spaces;
    /** As first reported, before any planned replica arrived. */
    private final Map<NodeId, Optional<DiskSpace>> disks = new HashMap<>();

    private final Map<NodeId, Long> plannedBytes = new HashMap<>();
    private final Map<ShardId, Long> copyBytes = new HashMap<>();

    /** Begins with nothing planned. */
    public DiskRoom(ClusterCalls calls) {
        this.calls = calls;
        this.spaces = new NodeSpaces((address, request) -> calls.call(address, NodeOps.SPACE, request, TIMEOUT));
    }

    /** Returns the source of this instance's answers. */
    public NodeSpaces spaces() {
        return spaces;
    }

    /** Returns why a node must not be chosen for a replica in its role. Every node may be chosen for the metadata, which is small and vital. */
    public Optional<String> objection(ShardId shard, Peer target) {
        if (!target.role().holdsData() || shard.equals(ShardId.METADATA)) {
            return Optional.empty();
        }
        NodeId node = target.id().node();
        long incoming = plannedBytes.getOrDefault(node, 0L) + copyBytes(shard);
        return disks.computeIfAbsent(
                        node, unasked -> spaces.of(target.address(), shard).map(NodeOps.Space::disk))
                .flatMap(disk -> disk.objection(node.value(), Need.GROWTH, incoming, "twice what it would receive"));
    }

    /** Counts a replica against the room of the node that was chosen for it. */
    public void plan(ShardId shard, Peer target) {
        if (target.role().holdsData()) {
            plannedBytes.merge(target.id().node(), copyBytes(shard), Long::sum);
        }
    }

    /**
     * Checks only that the copy itself fits, as its receiver would. This holds also for a node that an operator has named.
     *
     * @throws AdminException {@code DISK_FULL} if it does not
     */
    public void requireForCopy(ShardId shard, Peer target) {
        require(shard, target, false, "choose another node");
    }

    /**
     * Checks that the copy for a repair fits.
     *
     * @param keepsFiles whether the files of the present replica stay on the disk
     * @throws AdminException {@code DISK_FULL} if it does not
     */
    public void requireForRefill(ShardId shard, Peer target, boolean keepsFiles) {
        require(shard, target, keepsFiles, "move the replica with 'quorate peers add' and 'quorate peers remove'");
    }

    private void require(ShardId shard, Peer target, boolean keepsFiles, String alternative) {
        Optional<String> objection = Optional.of(target)
                .filter(member -> member.role().holdsData())
                .flatMap(member -> spaces.of(member.address(), shard))
                .flatMap(space -> space.disk()
                        .objection(
                                target.id().node().value(),
                                Need.COPY,
                                copyBytes(shard) - (keepsFiles ? 0 : space.copyBytes()),
                                "a copy of shard " + shard));
        if (objection.isPresent()) {
            throw refusal(objection.get(), alternative);
        }
    }

    /** Returns the failure for an objection of the rule, with what an operator can do instead of freeing space. */
    public static AdminException refusal(String objection, String alternative) {
        return new AdminException(AdminError.DISK_FULL, objection + "; free some space, or " + alternative);
    }

    /** Returns the size of a copy of a shard, as its leader first reported it; 0 if that does not say. */
    private long copyBytes(ShardId shard) {
        return copyBytes.computeIfAbsent(
                shard,
                unasked -> spaces.of(
                                calls.awaitLeaderOrMaster(shard, calls.deadline())
                                        .address(),
                                shard)
                        .map(NodeOps.Space::copyBytes)
                        .orElse(0L));
    }
}
