package io.quorate.tests.node;

import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.PeerId;
import java.io.IOException;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.retry.RetryPolicies;

/** What whoever speaks Ratis may do to a node, since it authenticates nobody. */
final class Divisions {
    private Divisions() {}

    /** Closes a shard's Raft group under its replica, which stays listed. */
    static void close(ManagedShard replica, String address) throws IOException {
        PeerId self = replica.status().self();
        RaftPeer peer =
                RaftPeer.newBuilder().setId(self.toString()).setAddress(address).build();
        RaftGroupId group = RaftGroupId.valueOf(replica.descriptor().groupId());
        try (RaftClient raw = RaftClient.newBuilder()
                .setProperties(new RaftProperties())
                .setRaftGroup(RaftGroup.valueOf(group, peer))
                .setRetryPolicy(RetryPolicies.noRetry())
                .build()) {
            raw.getGroupManagementApi(RaftPeerId.valueOf(self.toString())).remove(group, false, false);
        }
    }
}
