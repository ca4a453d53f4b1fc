package io.quorate.statemachine.cluster.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.NodeSpaces;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.health.DiskSpace;
import io.quorate.topology.Consensus;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RoomForShardTest {
    private static final long MIB = 1 << 20;
    /** The node n1 is below twice its reserve, and n4 does not answer. */
    private static final Map<String, Long> FREE_MEBIBYTES = Map.of("n1:1", 15L, "n2:1", 100L, "n3:1", 1000L);

    private static Peer peer(String name) {
        return new Peer(new PeerId(new NodeId(name), new Incarnation(1)), name + ":1", Role.VOTER);
    }

    private static RoomForShard room(long mebibytes) {
        NodeSpaces spaces = new NodeSpaces((address, request) -> {
            if (!FREE_MEBIBYTES.containsKey(address)) {
                throw new AdminException(AdminError.UNREACHABLE, "down");
            }
            DiskSpace disk = new DiskSpace(FREE_MEBIBYTES.get(address) * MIB, 10 * MIB);
            return new NodeOps.Space(disk.spareBytes(), disk.receivableBytes(), 0);
        });
        ShardOps.Create request = ShardOps.Create.of(new ShardId("orders"), "kv", false, List.of(), 2, Consensus.RAFT);
        return new RoomForShard(spaces, request.loading(mebibytes * MIB));
    }

    private static List<String> choose(long mebibytes, int replicas) {
        List<Peer> nodes =
                Stream.of("n1", "n2", "n3", "n4").map(RoomForShardTest::peer).toList();
        return room(mebibytes)
                .choose(nodes, left -> left.stream().sorted().limit(replicas).toList())
                .stream()
                .map(NodeId::value)
                .toList();
    }

    @Test
    void placementPassesOverNodesWithoutRoomButNeverGivesFewerMembers() {
        assertThat(choose(0, 2)).containsExactly("n2", "n3");
        assertThat(choose(91, 2)).containsExactly("n3", "n4");
        assertThat(choose(0, 4)).containsExactly("n1", "n2", "n3", "n4");
    }

    @Test
    void aMemberWithoutRoomIsRefusedByName() {
        room(90).require(List.of(peer("n2"), peer("n4")));
        assertThatThrownBy(() -> room(91).require(List.of(peer("n3"), peer("n2"))))
                .isInstanceOfSatisfying(
                        AdminException.class, e -> assertThat(e.kind()).isEqualTo(AdminError.DISK_FULL))
                .hasMessageContainingAll("disk of n2", "needs 101 MiB", "100 MiB free", "use other nodes");
    }
}
