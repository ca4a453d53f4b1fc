package io.quorate.paxos.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.paxos.core.Ballot;
import io.quorate.paxos.core.Message;
import io.quorate.paxos.wire.Packet;
import io.quorate.topology.Peer;
import io.quorate.wal.engine.ThreadOwner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PeerNetworkTest {
    @Test
    void theLastMessagesOfAClosedLeaderLeaveBeforeTheNextPing(@TempDir Path root) throws IOException {
        Peer leader = LinkedEngines.peer(1);
        Peer follower = LinkedEngines.peer(2);
        EngineThreads threads = new EngineThreads(leader.id(), 10, 150, new ThreadOwner());
        CompletableFuture<Void> backlog = new CompletableFuture<>();
        List<Packet.Item> sent = new CopyOnWriteArrayList<>();
        try (LinkedEngines nodes = new LinkedEngines(root)) {
            nodes.passes = packet -> {
                sent.addAll(packet.items());
                return false;
            };
            nodes.start(follower);
            PeerNetwork network = new PeerNetwork(nodes.start(leader), threads);
            PeerNetwork.Subscription group = network.subscribe((peer, event) -> {});
            group.watch(List.of(leader, follower));
            for (int i = 0; i < 100; i++) {
                threads.loops().execute(backlog::join);
            }
            network.send(follower.id(), new UUID(0, 1), new Message.Probe(Ballot.ZERO, 1), true);
            assertThat(sent).isEmpty();

            group.cancel(true);
            CompletableFuture.runAsync(() -> {}, threads::onTimer).join();
            assertThat(sent).hasSize(1);
        } finally {
            backlog.complete(null);
            threads.shutdown();
        }
    }
}
