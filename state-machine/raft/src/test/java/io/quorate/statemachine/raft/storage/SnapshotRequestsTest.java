package io.quorate.statemachine.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs against a Ratis server whose snapshots wait until the test releases them. */
@Timeout(120)
class SnapshotRequestsTest {
    private static final Duration LONG = Duration.ofMinutes(10);

    private final RaftGroupId group = RaftGroupId.randomId();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private RaftServer server;

    @BeforeEach
    @Timeout(120)
    void start(@TempDir Path directory) throws Exception {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        RaftPeer peer =
                RaftPeer.newBuilder().setId("n1").setAddress("127.0.0.1:0").build();
        server = RaftServer.newBuilder()
                .setServerId(peer.getId())
                .setGroup(RaftGroup.valueOf(group, peer))
                .setProperties(properties)
                .setStateMachine(new BaseStateMachine() {
                    @Override
                    public long takeSnapshot() {
                        released.join();
                        return getLastAppliedTermIndex().getIndex();
                    }
                })
                .build();
        server.start();
        await().forever().until(() -> server.getDivision(group).getInfo().isLeaderReady());
        server.submitClientRequest(RaftClientRequest.newBuilder()
                .setClientId(ClientId.randomId())
                .setServerId(peer.getId())
                .setGroupId(group)
                .setMessage(Message.valueOf("x"))
                .setType(RaftClientRequest.writeRequestType())
                .build());
        await().forever().until(() -> server.getDivision(group).getInfo().getLastAppliedIndex() >= 1);
    }

    @AfterEach
    void stop() throws IOException {
        released.complete(null);
        server.close();
    }

    @Test
    void theTimerOfAnotherRequestDoesNotFailARequest() throws Exception {
        CompletableFuture<RaftClientReply> earlier = request(50);
        // Ratis gives a request that arrives meanwhile the earlier one's future. Passing it directly avoids a race with
        // the timer.
        AtomicBoolean first = new AtomicBoolean(true);
        CompletableFuture<RaftClientReply> repeated =
                SnapshotRequests.send(LONG, millis -> first.getAndSet(false) ? earlier : request(millis));
        assertThatThrownBy(earlier::get).hasCauseInstanceOf(TimeoutIOException.class);
        released.complete(null);
        assertThat(repeated.get().isSuccess()).isTrue();
    }

    @Test
    void aRequestStillFailsAfterItsOwnTimeout() {
        assertThatThrownBy(SnapshotRequests.send(Duration.ofMillis(50), this::request)::get)
                .hasCauseInstanceOf(TimeoutIOException.class);
    }

    private CompletableFuture<RaftClientReply> request(long timeoutMillis) {
        return server.snapshotManagementAsync(
                SnapshotManagementRequest.newCreate(ClientId.randomId(), server.getId(), group, 1, timeoutMillis, 1));
    }
}
