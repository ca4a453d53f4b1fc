package io.quorate.statemachine.raft.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.raft.heartbeat.HeartbeatMessage.Heartbeat;
import io.quorate.statemachine.raft.heartbeat.HeartbeatMessage.Led;
import io.quorate.statemachine.raft.node.RaftNode;
import io.quorate.topology.ClusterId;
import io.quorate.wal.resource.Slowdown;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real servers. Fails where a release of Ratis is built otherwise than {@link io.quorate.statemachine.raft.compat.ElectionTimeout} knows. */
@Tag("integration")
class HeartbeatReceiverTest {
    private static final ClusterId CLUSTER = new ClusterId(new UUID(1, 1));
    private static final long ELECTION_MILLIS = 2_000;

    @TempDir
    Path directory;

    private final List<RaftNode> nodes = new ArrayList<>();
    private RaftGroup group;

    @BeforeEach
    void start() throws IOException {
        group = RaftNode.groupOf(3);
        for (RaftPeer self : group.getPeers()) {
            Path storage = directory.resolve(self.getId().toString());
            nodes.add(RaftNode.start(self, group, storage, Optional.empty(), parameters -> {}, properties -> {
                properties.set("raft.server.rpc.timeout.min", ELECTION_MILLIS + "ms");
                properties.set("raft.server.rpc.timeout.max", ELECTION_MILLIS + 500 + "ms");
            }));
        }
    }

    @AfterEach
    void stop() throws IOException {
        for (RaftNode node : nodes) {
            node.close();
        }
    }

    private static boolean leads(RaftNode node) throws IOException {
        return node.division().getInfo().isLeader();
    }

    private boolean allKnowTheLeader() throws IOException {
        for (RaftNode node : nodes) {
            if (node.division().getInfo().getLeaderId() == null) {
                return false;
            }
        }
        return true;
    }

    private Optional<RaftNode> leader() throws IOException {
        for (RaftNode node : nodes) {
            if (leads(node)) {
                return Optional.of(node);
            }
        }
        return Optional.empty();
    }

    private RaftNode awaitLeader() {
        Awaitility.await("a leader whom all know").until(this::allKnowTheLeader);
        return Awaitility.await("a leader")
                .until(this::leader, Optional::isPresent)
                .orElseThrow();
    }

    private boolean takes(RaftNode node, ClusterId cluster, UUID id, long term) {
        byte[] heartbeat = HeartbeatMessage.encode(new Heartbeat(cluster, List.of(new Led(id, term))));
        byte[] answer = new HeartbeatReceiver(CLUSTER, node::server, group -> true, (group, slowdown) -> {}, false)
                .take(heartbeat, Slowdown.NONE);
        return HeartbeatMessage.decodeAnswer(answer).get(0);
    }

    @Test
    void onlyWhoFollowsTheLeaderOfThatTermTakesIt() throws IOException {
        RaftNode leader = awaitLeader();
        UUID id = group.getGroupId().getUuid();
        long term = leader.division().getInfo().getCurrentTerm();
        assertThat(takes(leader, CLUSTER, id, term)).as("the leader itself").isFalse();
        nodes.remove(leader);
        for (RaftNode follower : nodes) {
            assertThat(takes(follower, CLUSTER, id, term)).isTrue();
            assertThat(takes(follower, CLUSTER, id, term - 1))
                    .as("a former leader")
                    .isFalse();
            assertThat(takes(follower, CLUSTER, id, term + 1))
                    .as("a later one, unknown here")
                    .isFalse();
            assertThat(takes(follower, CLUSTER, new UUID(0, 9), term))
                    .as("no such group")
                    .isFalse();
            assertThat(takes(follower, new ClusterId(new UUID(2, 2)), id, term))
                    .as("another cluster")
                    .isFalse();
        }
        leader.close();
    }

    @Test
    void whoTakesItDoesNotCampaignAndWhoHearsNothingMoreDoes() throws IOException, InterruptedException {
        RaftNode leader = awaitLeader();
        UUID id = group.getGroupId().getUuid();
        long term = leader.division().getInfo().getCurrentTerm();
        nodes.remove(leader);
        // Closing can outlast an election timeout, so the followers get their heartbeats meanwhile.
        CompletableFuture<Long> closedAt = CompletableFuture.supplyAsync(() -> {
            try {
                leader.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return System.nanoTime();
        });
        while (!closedAt.isDone() || System.nanoTime() - closedAt.join() < 3 * ELECTION_MILLIS * 1_000_000) {
            for (RaftNode follower : nodes) {
                assertThat(takes(follower, CLUSTER, id, term)).isTrue();
            }
            Thread.sleep(50);
        }
        assertThat(leader()).isEmpty();
        Awaitility.await("an election").until(() -> leader().isPresent());
    }
}
