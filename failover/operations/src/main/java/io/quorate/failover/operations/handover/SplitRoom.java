package io.quorate.failover.operations.handover;

import io.quorate.statemachine.cluster.admin.DiskRoom;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.health.DiskSpace.Need;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** Applies the rule for room to the nodes of a shard that is split. Each half passes through a log on every one of them. Blocking. */
record SplitRoom(ClusterPort cluster, ReplicaStatus leader, List<ShardId> halves) {

    /** @throws AdminException {@code DISK_FULL} if the split must not begin */
    void requireForStart() {
        require(Need.GROWTH, member -> halves.size() * copyBytes(), "the halves");
    }

    /** @throws AdminException {@code DISK_FULL} as soon as what is still to come no longer fits */
    void requireForRest() {
        require(Need.LOG, this::remainingBytes, "the rest of the halves");
    }

    /** Undoes a split that has run out of room, and then fails. After a mere failure, its slots would go on filling the halves. */
    Work undoIfFull(AdminException failure) {
        if (failure.kind() != AdminError.DISK_FULL) {
            return Work.fail(failure);
        }
        Function<String, Work> end = undone ->
                Work.fail(new AdminException(AdminError.DISK_FULL, undone + ": " + failure.getMessage(), failure));
        return new SplitAbort(cluster, leader.shard(), end).work();
    }

    private void require(Need need, ToLongFunction<Peer> bytes, String purpose) {
        for (Peer member : leader.peers()) {
            if (member.role().holdsData()) {
                cluster.spaces()
                        .objection(member, need, bytes.applyAsLong(member), purpose + " of shard " + leader.shard())
                        .ifPresent(why -> {
                            throw DiskRoom.refusal(
                                    why, "move the shard to nodes with larger disks, and repeat the command");
                        });
            }
        }
    }

    private long copyBytes() {
        return cluster.spaces()
                .of(leader.address(), leader.shard())
                .map(NodeOps.Space::copyBytes)
                .orElse(0L);
    }

    private long remainingBytes(Peer member) {
        long copyBytes = copyBytes();
        return halves.stream()
                .flatMap(half -> cluster.spaces().of(member.address(), half).stream())
                .mapToLong(held -> Math.max(0, copyBytes - held.copyBytes()))
                .sum();
    }
}
