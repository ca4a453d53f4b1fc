package io.quorate.statemachine.cluster.admin;

import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardId;
import io.quorate.topology.plan.ReplacementCandidate;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that nodes have room for the replicas that they are to receive. A node that does not say how much it has counts as having enough,
 * because the receiver has the last word. An instance remembers what it has planned for each node. Blocking; owned by one thread.
 */
public final class DiskRoom {
    private static final Logger log = LoggerFactory.getLogger(DiskRoom.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final ClusterCalls calls;
    /** As first reported, before any planned replica arrived. */
    private final Map<NodeId, Optional<Long>> spareBytes = new HashMap<>();

    private final Map<NodeId, Long> plannedBytes = new HashMap<>();
    private final Map<ShardId, Long> copyBytes = new HashMap<>();

    /** Begins with nothing planned. */
    public DiskRoom(ClusterCalls calls) {
        this.calls = calls;
    }

    /** Returns why a node must not be chosen for a replica in its role. Every node may be chosen for the metadata, which is small and vital. */
    public Optional<String> objection(ShardId shard, Peer target) {
        if (!target.role().holdsData() || shard.equals(ShardId.METADATA)) {
            return Optional.empty();
        }
        NodeId node = target.id().node();
        long incoming = plannedBytes.getOrDefault(node, 0L) + copyBytes(shard);
        return spareBytes
                .computeIfAbsent(node, unasked -> ask(shard, target.address()).map(NodeOps.Space::spareBytes))
                .filter(spare -> !ReplacementCandidate.hasRoom(spare, incoming))
                .map(spare -> "the disk of " + node + " has " + mebibytes(spare) + " to spare, but needs twice the "
                        + mebibytes(incoming) + " that it would receive");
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
        Optional<NodeOps.Space> space = target.role().holdsData() ? ask(shard, target.address()) : Optional.empty();
        if (space.isPresent()
                && copyBytes(shard) - space.get().copyBytes() > space.get().receivableBytes()) {
            throw new AdminException(
                    AdminError.DISK_FULL,
                    "the disk of " + target.id().node() + " has room for "
                            + mebibytes(space.get().receivableBytes())
                            + ", but shard " + shard + " has " + mebibytes(copyBytes(shard))
                            + "; free some space, or choose another node");
        }
    }

    private long copyBytes(ShardId shard) {
        return copyBytes.computeIfAbsent(shard, unasked -> ask(
                        shard,
                        calls.awaitLeaderOrMaster(shard, calls.deadline()).address())
                .map(NodeOps.Space::copyBytes)
                .orElse(0L));
    }

    private Optional<NodeOps.Space> ask(ShardId shard, String address) {
        try {
            return Optional.of(calls.call(address, NodeOps.SPACE, new NodeOps.SpaceFor(shard), TIMEOUT));
        } catch (AdminException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw e;
            }
            log.debug("{} does not report its space: {}", address, e.getMessage());
            return Optional.empty();
        }
    }

    private static String mebibytes(long bytes) {
        return (Math.max(0, bytes) >> 20) + " MiB";
    }
}
