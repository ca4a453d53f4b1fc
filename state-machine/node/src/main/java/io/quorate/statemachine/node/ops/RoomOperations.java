package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.admin.DiskRoom;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.cluster.rpc.NodeSpaces;
import io.quorate.statemachine.cluster.ship.ArchiveTarget;
import io.quorate.statemachine.cluster.ship.ShipTarget;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.cluster.status.StatusRequest;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.HostSpace;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.health.DiskSpace;
import io.quorate.statemachine.store.health.DiskSpace.Need;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardId;
import io.quorate.wal.slot.SlotCommand;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports this node's disk space, and asks other nodes for theirs. Blocking; thread-safe. */
final class RoomOperations {
    private static final Logger log = LoggerFactory.getLogger(RoomOperations.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Supplier<ShardHost> shards;
    private final AdminClient nodes;
    private final NodeSpaces spaces;

    RoomOperations(LocalNode node, Supplier<ShardHost> shards, AdminClient nodes) {
        this.shards = shards;
        this.nodes = nodes;
        this.spaces = new NodeSpaces((address, request) ->
                address.equals(node.address()) ? space(request) : nodes.call(address, NodeOps.SPACE, request, TIMEOUT));
    }

    NodeSpaces spaces() {
        return spaces;
    }

    NodeOps.Space space(NodeOps.SpaceFor request) {
        HostSpace space = shards.get().space();
        DiskSpace disk = space.measure();
        return new NodeOps.Space(
                disk.spareBytes(),
                disk.receivableBytes(),
                space.copyBytes(request.shard()),
                space.journalLimitBytes(disk));
    }

    /**
     * Refuses a new slot whose standby is empty and has no room for a copy of the shard. A standby that does not answer this node's admin
     * calls, such as one behind HTTP, stops the copy by itself. A split has checked its halves already.
     */
    void requireForStandby(ManagedShard primary, SlotCommand command) {
        boolean attaches = command.operation() == SlotCommand.Operation.CREATE
                && !command.target().isEmpty()
                && !ArchiveTarget.isOne(command.target())
                && !ShipTarget.SPLIT_SLOTS.contains(command.slot())
                && primary.slots().stream().noneMatch(slot -> slot.slot().name().equals(command.slot()));
        ShardId shard = primary.descriptor().shard();
        long bytes = attaches ? shards.get().space().copyBytes(shard) : 0;
        if (bytes < RoomFindings.MIN_COPY_BYTES) {
            return;
        }
        ShipTarget target = ShipTarget.parse(command.target());
        for (Peer member : emptyMembers(target.shard().orElse(shard), target.addresses())) {
            Optional<String> objection = spaces.objection(member, Need.LOG, bytes, "a standby of shard " + shard);
            if (objection.isPresent()) {
                throw DiskRoom.refusal(objection.get(), "create the standby on other nodes");
            }
        }
    }

    /** Returns the members that will hold a standby's data, if it has none yet. */
    private List<Peer> emptyMembers(ShardId standby, List<String> addresses) {
        return addresses.stream()
                .filter(address -> !address.contains("://"))
                .flatMap(address -> replicaAt(address, standby).stream())
                .findFirst()
                .filter(replica -> replica.appliedLsn() == 0)
                .stream()
                .flatMap(replica -> replica.peers().stream())
                .filter(member -> member.role().holdsData())
                .toList();
    }

    private Optional<ReplicaStatus> replicaAt(String address, ShardId shard) {
        try {
            return nodes.call(address, StatusRequest.STATUS, StatusRequest.of(shard), TIMEOUT)
                    .replica(shard);
        } catch (AdminException e) {
            log.debug("{} does not describe the standby {}: {}", address, shard, e.getMessage());
            return Optional.empty();
        }
    }
}
