package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.health.DiskSpace;
import io.quorate.statemachine.store.health.DiskSpace.Need;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Reports a full disk. Before that, it gives notice while a replica that fell behind the log could not receive a checkpoint, which must fit beside its present state. */
public final class RoomFindings {
    /** A disk without room for a smaller copy is about to reach its reserve, which is reported by itself. */
    static final long MIN_COPY_BYTES = 8 << 20;

    /** @param members how many the shard has */
    public record Replica(ShardId shard, Role role, int members, long copyBytes) {}

    private RoomFindings() {}

    static Optional<ClusterFinding> of(NodeId node, ShardHost host) {
        if (host.space().isFull()) {
            return Optional.of(FullDiskFinding.of(node, host.space().usage()));
        }
        DiskSpace disk = host.space().measure();
        List<Replica> replicas = new ArrayList<>();
        host.space().copySizes().forEach((shard, bytes) -> {
            if (!disk.fits(Need.COPY, bytes)) {
                List<Peer> members = host.find(shard)
                        .map(replica -> replica.status().peers())
                        .orElse(List.of());
                members.stream()
                        .filter(member -> member.id().node().equals(node))
                        .forEach(self -> replicas.add(new Replica(shard, self.role(), members.size(), bytes)));
            }
        });
        return of(node, disk, replicas);
    }

    /** Names only the largest replica, because room for that is room for each. The only member of a shard is never sent a copy. */
    public static Optional<ClusterFinding> of(NodeId node, DiskSpace disk, List<Replica> replicas) {
        return replicas.stream()
                .filter(replica -> replica.members() > 1 && replica.copyBytes() >= MIN_COPY_BYTES)
                .max(Comparator.comparingLong(Replica::copyBytes))
                .flatMap(largest -> disk.objection(
                                node.value(),
                                Need.COPY,
                                largest.copyBytes(),
                                "another copy of shard " + largest.shard())
                        .map(why -> finding(node, largest, why)));
    }

    private static ClusterFinding finding(NodeId node, Replica replica, String why) {
        String shard = replica.shard().value();
        String role = replica.role().name().toLowerCase(Locale.ROOT);
        return new ClusterFinding(
                        Code.NO_ROOM_FOR_COPY,
                        node.value(),
                        shard,
                        why + ", so that replica could not catch up after a long absence")
                .with("{role}", role);
    }
}
