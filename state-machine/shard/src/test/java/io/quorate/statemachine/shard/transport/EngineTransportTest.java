package io.quorate.statemachine.shard.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topology.ClusterId;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EngineTransportTest {
    private static final ClusterId CLUSTER = new ClusterId(new UUID(1, 1));
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final TransportLimits QUICK = new TransportLimits(Duration.ofMillis(20), 15, 10_000, 1 << 20);

    private final List<Node> nodes = new ArrayList<>();

    private final class Node implements PeerTransport.Receiver {
        final List<Bytes> received = new CopyOnWriteArrayList<>();
        final List<String> disconnected = new CopyOnWriteArrayList<>();
        final List<ManagedChannel> channels = new CopyOnWriteArrayList<>();
        final EngineTransport transport;
        final PeerTransport peers;
        final Server server;
        final String address;
        volatile UnaryOperator<String> route = UnaryOperator.identity();
        volatile Consumer<Bytes> onReceive = received::add;

        Node() throws IOException {
            this(CLUSTER, TransportLimits.DEFAULT);
        }

        Node(ClusterId cluster, TransportLimits limits) throws IOException {
            transport = new EngineTransport(cluster, this::connect, limits, new ThreadOwner());
            peers = transport.forEngine("paxos");
            peers.serve(this);
            server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .maxInboundMessageSize(1 << 20)
                    .addService(transport.service())
                    .build()
                    .start();
            address = "127.0.0.1:" + server.getPort();
            nodes.add(this);
        }

        private ManagedChannel connect(String to) {
            ManagedChannel channel = NettyChannelBuilder.forTarget("dns:///" + route.apply(to))
                    .proxyDetector(target -> null)
                    .usePlaintext()
                    .build();
            channels.add(channel);
            return channel;
        }

        @Override
        public void receive(Bytes message) {
            onReceive.accept(message);
        }

        @Override
        public CompletableFuture<Bytes> answer(Bytes request) {
            if (request.equals(Bytes.utf8("fail"))) {
                throw new IllegalStateException("no such checkpoint");
            }
            return request.isEmpty() ? new CompletableFuture<>() : CompletableFuture.completedFuture(request);
        }

        @Override
        public void disconnected(String to) {
            disconnected.add(to);
        }
    }

    @AfterEach
    void stop() {
        for (Node node : nodes) {
            node.transport.close();
            node.server.shutdownNow();
        }
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(5));
    }

    private static Bytes random(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    private static void sendUntilReceived(Node from, Node to) {
        Bytes message = Bytes.utf8(UUID.randomUUID().toString());
        await().until(() -> {
            from.peers.send(to.address, message);
            return to.received.contains(message);
        });
    }

    @Test
    void messagesOfAllSizesArriveInOrderOverOneConnection() throws IOException {
        Node a = new Node();
        Node b = new Node();
        assertThat(a.channels).isEmpty();
        List<Bytes> sent = new ArrayList<>();
        for (int length = 0; length < 500; length++) {
            sent.add(random(length));
        }
        for (int less = 0; less < 10; less++) {
            sent.add(random(FrameQueue.MAX_FRAME_BYTES - less));
        }
        sent.add(random(5 << 20));
        sent.add(Bytes.EMPTY);
        sent.forEach(message -> assertThat(a.peers.send(b.address, message)).isTrue());
        await().until(() -> b.received.size() == sent.size());
        assertThat(b.received).isEqualTo(sent);
        assertThat(a.channels).hasSize(1);
    }

    @Test
    void aMessageAboveTheLimitIsRefusedByName() throws IOException {
        Node a = new Node();
        Bytes huge = Bytes.wrap(new byte[EngineTransport.MAX_MESSAGE_BYTES + 1]);
        assertThatThrownBy(() -> a.peers.send(a.address, huge)).hasMessageContaining("above the limit of 33554432");
    }

    @Test
    void aCallCarriesMoreThanTheServersLimitAndReportsFailures() throws Exception {
        Node a = new Node();
        Node b = new Node();
        Bytes large = random(5 << 20);
        assertThat(a.peers.call(b.address, large, TIMEOUT).get()).isEqualTo(large);
        assertThatThrownBy(a.peers.call(b.address, Bytes.utf8("fail"), TIMEOUT)::get)
                .hasMessageContaining("no such checkpoint");
        assertThatThrownBy(a.peers.call(b.address, Bytes.EMPTY, Duration.ofMillis(50))::get)
                .hasMessageContaining("DEADLINE_EXCEEDED");
    }

    @Test
    void anotherClusterAndAnUnknownEngineAreRefused() throws IOException {
        Node b = new Node();
        Node stranger = new Node(new ClusterId(new UUID(2, 2)), TransportLimits.DEFAULT);
        stranger.peers.send(b.address, random(1));
        await().until(() -> stranger.disconnected.contains(b.address));
        assertThatThrownBy(stranger.peers.call(b.address, random(1), TIMEOUT)::get)
                .hasMessageContaining("this node is in cluster " + CLUSTER);
        assertThatThrownBy(new Node().transport.forEngine("other").call(b.address, random(1), TIMEOUT)::get)
                .hasMessageContaining("does not run the engine 'other'");
        assertThat(b.received).isEmpty();
    }

    @Test
    void aReceiverThatThrowsBreaksTheStreamAndTheNextOneWorks() throws IOException {
        Node a = new Node();
        Node b = new Node();
        b.onReceive = message -> {
            throw new IllegalArgumentException("garbled");
        };
        a.peers.send(b.address, random(1));
        await().until(() -> a.disconnected.contains(b.address));
        b.onReceive = b.received::add;
        sendUntilReceived(a, b);
    }

    @Test
    void aSenderIsRefusedWhileTheReceiverDoesNotReadAndLosesNothingThatWasTaken() throws IOException {
        Node a = new Node(CLUSTER, new TransportLimits(Duration.ofSeconds(1), 60, 60, 1 << 20));
        Node b = new Node();
        sendUntilReceived(a, b);
        CompletableFuture<Void> gate = new CompletableFuture<>();
        List<Bytes> received = new CopyOnWriteArrayList<>();
        Bytes message = random(200_000);
        b.onReceive = each -> {
            gate.join();
            if (each.equals(message)) {
                received.add(message);
            }
        };
        int taken = 0;
        while (taken < 1000 && a.peers.send(b.address, message)) {
            taken++;
        }
        gate.complete(null);
        assertThat(taken).isLessThan(1000);
        await().until(received::size, Integer.valueOf(taken)::equals);
    }

    @Test
    void aConnectionThatStallsIsReplaced() throws IOException {
        Node a = new Node(CLUSTER, QUICK);
        Node b = new Node();
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            a.route = to -> "127.0.0.1:" + silent.getLocalPort();
            a.peers.send(b.address, random(1));
            await().until(() -> a.disconnected.contains(b.address));
            a.route = UnaryOperator.identity();
            sendUntilReceived(a, b);
        }
        a.disconnected.clear();
        CompletableFuture<Void> gate = new CompletableFuture<>();
        b.onReceive = message -> gate.join();
        a.peers.send(b.address, random(1));
        await().until(() -> a.disconnected.contains(b.address));
        b.onReceive = b.received::add;
        sendUntilReceived(a, b);
        gate.complete(null);
    }

    @Test
    void idleConnectionsAreClosedAndOpenedAgainOnDemand() throws Exception {
        Node b = new Node();
        Node a = new Node(CLUSTER, new TransportLimits(Duration.ofMillis(20), 1000, 10, 1 << 20));
        sendUntilReceived(a, b);
        a.peers.call(b.address, random(1), TIMEOUT).get();
        await().until(() -> a.channels.stream().allMatch(ManagedChannel::isTerminated));
        assertThat(a.disconnected).isEmpty();
        sendUntilReceived(a, b);
    }

    @Test
    void closeEndsStreamsAndCallsInBothDirections() throws Exception {
        Node a = new Node();
        Node b = new Node();
        sendUntilReceived(a, b);
        sendUntilReceived(b, a);
        CompletableFuture<Bytes> unanswered = b.peers.call(a.address, Bytes.EMPTY, Duration.ofHours(1));
        b.transport.close();
        assertThat(b.server.shutdown().awaitTermination(30, TimeUnit.SECONDS)).isTrue();
        await().until(() -> a.disconnected.contains(b.address) && unanswered.isCompletedExceptionally());
        await().until(() -> b.channels.stream().allMatch(ManagedChannel::isTerminated));
        assertThat(b.peers.send(a.address, random(1))).isFalse();
    }
}
