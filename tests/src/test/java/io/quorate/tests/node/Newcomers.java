package io.quorate.tests.node;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.util.List;

/** Adds members halfway: the leader has let them in, and the operator was interrupted before the metadata knew. */
final class Newcomers {
    private Newcomers() {}

    static ManagedShard letIn(LocalCluster nodes, ClusterAdmin admin, ShardId shard, String name) throws IOException {
        return letIn(nodes, admin, shard, name, Role.VOTER);
    }

    /** Starts the node, and returns its replica. */
    static ManagedShard letIn(LocalCluster nodes, ClusterAdmin admin, ShardId shard, String name, Role role)
            throws IOException {
        String address = nodes.start(name).address();
        ShardId other = new ShardId("other");
        admin.typed().createShard(other, KvApplication.NAME, List.of(new NodeId("n1")), 1, SuiteEngine.consensus());
        admin.addPeer(other, address, true); // This makes it part of the cluster.
        PeerId leader = admin.typed().leader(shard).self();
        ManagedShard leading = nodes.shard(leader.node().value(), shard);
        nodes.host(name).join(leading.descriptor());
        Peer peer = new Peer(nodes.node(name).identity().peer(), address, role);
        leading.membership().put(peer, LocalCluster.TIMEOUT).join();
        return nodes.shard(name, shard);
    }
}
