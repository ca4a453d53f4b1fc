package io.quorate.tests.connections;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.net.NodeAddress;
import io.quorate.statemachine.client.net.QuorateMethods;
import io.quorate.statemachine.client.net.frames.FramePort;
import io.quorate.statemachine.client.net.silence.ConnectionUse;
import io.quorate.statemachine.client.net.silence.WatchedChannels;
import io.quorate.statemachine.client.wire.WireMessage;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One gRPC channel with the least tolerant watch, through a firewall to a real server. */
@Tag("integration")
@Timeout(120)
class WatchedChannelTest {
    private final FramePort port = new FramePort(true, Optional.empty());
    private Server server;
    private Firewall firewall;
    private ManagedChannel channel;

    /** The server at the other end. */
    enum Node {
        REPORTS_PROGRESS,
        EARLIER_RELEASE
    }

    private void connect(Node node) throws Exception {
        NettyServerBuilder builder = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(ServerServiceDefinition.builder(QuorateMethods.ADMIN.getServiceName())
                        .addMethod(QuorateMethods.ADMIN, ServerCalls.asyncUnaryCall((request, answer) -> {
                            answer.onNext(
                                    WireMessage.of(Bytes.utf8(request.joined().length() + " bytes")));
                            answer.onCompleted();
                        }))
                        .build());
        server = (node == Node.REPORTS_PROGRESS ? port.install(builder, 1 << 20) : builder)
                .build()
                .start();
        firewall = new Firewall(server.getPort());
        channel = WatchedChannels.watch(
                        NodeAddress.parse(firewall.address()).channel(), Optional.empty(), ConnectionUse.RAFT, () -> {})
                .build();
        assertAnswered(call(1), 1);
    }

    private Future<WireMessage> call(int bytes) {
        return ClientCalls.futureUnaryCall(
                channel.newCall(QuorateMethods.ADMIN, CallOptions.DEFAULT),
                WireMessage.of(Bytes.wrap(new byte[bytes])));
    }

    private static void assertAnswered(Future<WireMessage> call, int bytes) throws Exception {
        assertThat(call.get().joined().utf8()).isEqualTo(bytes + " bytes");
    }

    @AfterEach
    void stop() throws IOException, InterruptedException {
        channel.shutdownNow();
        firewall.close();
        server.shutdownNow().awaitTermination();
        port.close();
    }

    @ParameterizedTest
    @EnumSource(Node.class)
    void aCallOnAForgottenConnectionFailsAndTheNextOneGetsANewConnection(Node node) throws Exception {
        connect(node);
        assertThat(firewall.forget(session -> true)).hasSize(1);
        assertThat(call(1))
                .failsWithin(Duration.ofMinutes(1))
                .withThrowableOfType(ExecutionException.class)
                .withMessageContaining("UNAVAILABLE")
                .havingRootCause()
                .withMessage("the other end of the connection has stopped answering");
        assertAnswered(call(2), 2);
    }

    /** The upload takes twice as long as a silence may, and the probe waits behind it. */
    @ParameterizedTest
    @EnumSource(Node.class)
    void aSlowUploadKeepsItsConnection(Node node) throws Exception {
        connect(node);
        firewall.limit(64 << 10);
        assertAnswered(call(400 << 10), 400 << 10);
        assertThat(firewall.open()).hasSize(1);
    }

    @Test
    void aPausedNodeAnswersOnItsOldConnection() throws Exception {
        connect(Node.REPORTS_PROGRESS);
        int before = firewall.accepted();
        CompletableFuture<Void> pause = firewall.hold();
        Future<WireMessage> waiting = call(3);
        Awaitility.await("two trials").atMost(Duration.ofMinutes(1)).until(() -> firewall.accepted() >= before + 2);
        pause.complete(null);
        assertAnswered(waiting, 3);
    }
}
