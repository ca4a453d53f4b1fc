package io.quorate.statemachine.shard.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.ClusterId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("integration")
@Timeout(60)
class ControlStreamsTest {
    private static final ClusterId CLUSTER = new ClusterId(new UUID(1, 1));
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String ROUTE = "poll";
    private static final Bytes STREAM = Bytes.utf8("stream");
    private static final Bytes UNARY = Bytes.utf8("unary");
    private static final Bytes HANG = Bytes.utf8("hang");
    private static final Bytes FAIL = Bytes.utf8("fail");
    private static final Bytes LARGE = Bytes.utf8("large");

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<ManagedChannel> channels = new CopyOnWriteArrayList<>();
    private final ControlStreams caller = streams(CLUSTER);

    private final CompletableFuture<Bytes> late = new CompletableFuture<>();

    private ControlStreams callee;
    private Server server;

    private ControlStreams streams(ClusterId cluster) {
        return new ControlStreams(cluster, this::connect, timer, Runnable::run);
    }

    private ManagedChannel connect(String address) {
        ManagedChannel channel = NettyChannelBuilder.forTarget("dns:///" + address)
                .proxyDetector(target -> null)
                .usePlaintext()
                .build();
        channels.add(channel);
        return channel;
    }

    private void serve(ClusterId cluster, boolean knowsStreams) throws IOException {
        callee = streams(cluster);
        callee.serve(ROUTE, this::answer);
        NettyServerBuilder builder =
                NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        server = (knowsStreams ? builder.addService(callee.service()) : builder)
                .build()
                .start();
    }

    private CompletableFuture<Bytes> answer(Bytes request) {
        if (request.equals(FAIL)) {
            throw new IllegalStateException("the monitor does not run");
        }
        Bytes answer = request.equals(LARGE) ? Bytes.wrap(new byte[ControlWire.MAX_BODY_BYTES + 1]) : STREAM;
        return request.equals(HANG) ? late : CompletableFuture.completedFuture(answer);
    }

    private CompletableFuture<Bytes> call(String route, Bytes request, Duration timeout) {
        return caller.call(
                "127.0.0.1:" + server.getPort(),
                route,
                request,
                timeout,
                left -> CompletableFuture.completedFuture(UNARY));
    }

    private Bytes call(Bytes request) {
        return call(ROUTE, request, TIMEOUT).join();
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(5));
    }

    private void serveAndOpen() throws IOException {
        serve(CLUSTER, true);
        await().until(() -> call(Bytes.EMPTY).equals(STREAM));
    }

    @AfterEach
    void stop() {
        caller.close();
        callee.close();
        server.shutdownNow();
        timer.shutdownNow();
    }

    @Test
    void repeatedCallsMoveToOneStream() throws IOException {
        serveAndOpen();
        for (int i = 0; i < 200; i++) {
            assertThat(call(Bytes.EMPTY)).isEqualTo(STREAM);
        }
        assertThat(channels).hasSize(1);
    }

    @Test
    void whatTheStreamDoesNotAnswerIsRepeatedAsAUnaryCall() throws IOException {
        serveAndOpen();
        assertThat(call(FAIL)).isEqualTo(UNARY);
        assertThat(call(LARGE)).isEqualTo(UNARY);
        assertThat(call(Bytes.wrap(new byte[ControlWire.MAX_BODY_BYTES + 1]))).isEqualTo(UNARY);
        assertThat(call("unknown", Bytes.EMPTY, TIMEOUT).join()).isEqualTo(UNARY);
        assertThat(call("unknown", Bytes.EMPTY, TIMEOUT).join()).isEqualTo(UNARY);
        assertThat(call(Bytes.EMPTY)).isEqualTo(STREAM);
    }

    @Test
    void aRouteWhoseUnaryCallIsRefusedStaysOffTheStream() throws IOException {
        serveAndOpen();
        callee.serve("refused", this::answer);
        ControlStreams.UnaryCall refused = left -> CompletableFuture.failedFuture(new IOException("no access"));
        for (int i = 0; i < 3; i++) {
            assertThat(caller.call("127.0.0.1:" + server.getPort(), "refused", Bytes.EMPTY, TIMEOUT, refused))
                    .isCompletedExceptionally();
        }
    }

    @Test
    void afterATimeoutCallsAreUnaryUntilTheStreamAnswers() throws IOException {
        serveAndOpen();
        CompletableFuture<Bytes> patient = call(ROUTE, HANG, TIMEOUT);
        Throwable failure = call(ROUTE, HANG, Duration.ofMillis(50))
                .handle((answer, thrown) -> thrown)
                .join();
        assertThat(Status.fromThrowable(failure).getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
        assertThat(patient.join()).isEqualTo(UNARY);
        assertThat(call(Bytes.EMPTY)).isEqualTo(UNARY);
        late.complete(STREAM);
        await().until(() -> call(Bytes.EMPTY).equals(STREAM));
        assertThat(channels).hasSize(1);
    }

    @Test
    void aBrokenStreamLosesNoCallAndIsOpenedAgain() throws IOException {
        serveAndOpen();
        CompletableFuture<Bytes> open = call(ROUTE, HANG, TIMEOUT);
        channels.get(0).shutdownNow();
        assertThat(open.join()).isEqualTo(UNARY);
        await().until(() -> call(Bytes.EMPTY).equals(STREAM));
    }

    @Test
    void aNodeThatServesNoStreamsKeepsItsUnaryCalls() throws IOException {
        serve(CLUSTER, false);
        assertStaysUnary();
    }

    @Test
    void aNodeOfAnotherClusterGetsNoStream() throws IOException {
        serve(new ClusterId(new UUID(2, 2)), true);
        assertStaysUnary();
    }

    private void assertStaysUnary() {
        await().until(() -> {
            assertThat(call(Bytes.EMPTY)).isEqualTo(UNARY);
            return !channels.isEmpty() && channels.get(0).isShutdown();
        });
        assertThat(call(Bytes.EMPTY)).isEqualTo(UNARY);
    }

    @Test
    void bothEndsCloseAStreamThatIsNotUsed() throws IOException, InterruptedException {
        serveAndOpen();
        callee.closeUnused();
        caller.closeUnused();
        assertThat(call(Bytes.EMPTY)).isEqualTo(STREAM);
        caller.closeUnused();
        assertThat(channels.get(0).isShutdown()).isFalse();
        caller.closeUnused();
        assertThat(channels.get(0).isShutdown()).isTrue();

        await().until(() -> call(Bytes.EMPTY).equals(STREAM));
        callee.closeUnused();
        callee.closeUnused();
        assertThat(channels.get(1).awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
    }
}
