package io.quorate.statemachine.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.raft.compat.AbsentReplicas;
import io.quorate.statemachine.raft.group.LocalCalls;
import io.quorate.statemachine.raft.node.RaftNode;
import io.quorate.statemachine.raft.scan.RaftLogScanner;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RatisGroupsTest {
    @Test
    void aGroupWhoseFirstMembersCouldNotBeWrittenOpensOnceTheyCan(@TempDir Path storage) throws IOException {
        RaftGroup other = RaftNode.groupOf(1);
        RaftPeer self = other.getPeers().iterator().next();
        Peer member = new Peer(new PeerId(new NodeId("n2"), new Incarnation(1)), self.getAddress(), Role.VOTER);
        ShardDescriptor shard = new ShardDescriptor(
                new ClusterId(new UUID(1, 1)), new ShardId("orders"), Generation.FIRST, "kv", List.of(member));
        try (RaftNode node =
                RaftNode.start(self, other, storage, Optional.empty(), parameters -> {}, properties -> {})) {
            RatisGroups groups = new RatisGroups(
                    node::server, new LocalCalls(), new ThreadOwner(), new AbsentReplicas(node::server));
            Path directory = storage.resolve(shard.groupId().toString());
            RaftLogScanner.format(directory, 0);
            Path obstacle = Files.createDirectory(directory.resolve("current/raft-meta.bootstrap.tmp"));

            assertThatThrownBy(() -> groups.add(shard, true, false)).hasMessageContaining(obstacle.toString());
            Files.delete(obstacle);
            groups.add(shard, true, false);

            assertThat(groups.isUnconfigured(shard.groupId())).isFalse();
        }
    }
}
