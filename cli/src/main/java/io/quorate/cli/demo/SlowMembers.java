package io.quorate.cli.demo;

import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardId;
import java.util.List;

/**
 * Keeps a demonstration from killing a node too early. A new shard serves once a majority has opened it, and a member that comes later
 * cannot vote until the leader has reached it. Until then the shard does not survive the loss of its leader.
 */
final class SlowMembers {
    private SlowMembers() {}

    /** Waits until each member of the metadata shard and of a shard with entries has applied some. */
    static void await(ClusterAdmin admin, ShardId data) {
        ClusterCalls calls = NodeModules.calls(admin);
        for (ShardId shard : List.of(ShardId.METADATA, data)) {
            for (Peer member : admin.typed().leader(shard).peers()) {
                calls.eventually(
                        calls.deadline(),
                        "the members of shard " + shard,
                        () -> calls.replicaOn(shard, member)
                                .filter(replica -> replica.appliedLsn() > 0)
                                .orElseThrow(() -> new AdminException(
                                        AdminError.BEHIND,
                                        "node " + member.id().node() + " has no entry of shard " + shard)));
            }
        }
    }
}
