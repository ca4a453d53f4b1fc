package io.quorate.statemachine.client.net.frames;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.net.QuorateMethods;
import io.quorate.statemachine.client.wire.WireMessage;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One stream between a real gRPC server and channel. */
@Timeout(60)
class FrameStreamTest {
    private static final int LIMIT_BYTES = 1 << 20;

    private final FramePort callers = new FramePort(true, Optional.empty());
    private final End node = new End();
    private final End caller = new End();
    private final AtomicInteger intercepted = new AtomicInteger();
    private final CompletableFuture<ServerCall<WireMessage, WireMessage>> served = new CompletableFuture<>();
    private final CompletableFuture<String> ticket = new CompletableFuture<>();
    private FramePort port;
    private Server server;
    private ManagedChannel channel;
    private ClientCall<WireMessage, WireMessage> call;
    private int sent;

    /** What one listener has seen. */
    private static final class End {
        final Queue<Integer> numbers = new ConcurrentLinkedQueue<>();
        final CompletableFuture<Status> ended = new CompletableFuture<>();
        final AtomicInteger readies = new AtomicInteger();
        volatile boolean framed;

        void take(WireMessage message) {
            byte[] bytes = message.joined().toArray();
            int number = ByteBuffer.wrap(bytes).getInt();
            framed = Thread.currentThread().getName().startsWith("quorate-");
            numbers.add(
                    message.joined().equals(numbered(number, bytes.length).joined()) && !ended.isDone() ? number : -1);
        }
    }

    private static WireMessage numbered(int number, int length) {
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte) number);
        return WireMessage.of(Bytes.wrap(ByteBuffer.wrap(bytes).putInt(number).array()));
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofSeconds(20))
                .until(condition);
    }

    private ServerCall.Listener<WireMessage> echo(ServerCall<WireMessage, WireMessage> answers, Metadata unused) {
        Metadata headers = new Metadata();
        answers.sendHeaders(headers);
        ticket.complete(headers.get(FrameSocket.TICKET_HEADER));
        served.complete(answers);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(WireMessage message) {
                node.take(message);
                answers.sendMessage(message);
            }

            @Override
            public void onHalfClose() {
                answers.close(Status.OK, new Metadata());
            }

            @Override
            public void onCancel() {
                node.ended.complete(Status.CANCELLED);
            }

            @Override
            public void onComplete() {
                node.ended.complete(Status.OK);
            }
        };
    }

    private void listen(boolean offered, Delivery delivery) throws IOException {
        port = new FramePort(offered, Optional.empty());
        port.serve(QuorateMethods.STREAM.getFullMethodName(), delivery);
        NettyServerBuilder builder = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(ServerServiceDefinition.builder(QuorateMethods.CLIENT_SERVICE)
                        .addMethod(QuorateMethods.STREAM, this::echo)
                        .build())
                .intercept(new ServerInterceptor() {
                    @Override
                    public <Q, A> ServerCall.Listener<Q> interceptCall(
                            ServerCall<Q, A> counted, Metadata headers, ServerCallHandler<Q, A> next) {
                        return new SimpleForwardingServerCallListener<>(next.startCall(counted, headers)) {
                            @Override
                            public void onMessage(Q message) {
                                intercepted.incrementAndGet();
                                super.onMessage(message);
                            }
                        };
                    }
                });
        server = port.install(builder, LIMIT_BYTES).build().start();
    }

    private void connect(ClientInterceptor dialer) {
        channel = NettyChannelBuilder.forAddress(new InetSocketAddress("127.0.0.1", server.getPort()))
                .usePlaintext()
                .intercept(dialer)
                .build();
        call = channel.newCall(QuorateMethods.STREAM, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(WireMessage message) {
                        caller.take(message);
                    }

                    @Override
                    public void onReady() {
                        caller.readies.incrementAndGet();
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        caller.ended.complete(status);
                    }
                },
                new Metadata());
    }

    private void open(Delivery delivery) throws IOException {
        listen(true, delivery);
        connect(callers.dialer(delivery));
    }

    private void send(int length) {
        call.sendMessage(numbered(sent++, length));
    }

    private void roundTrip() {
        send(4);
        served.join().request(1);
        call.request(1);
        await(() -> caller.numbers.size() == sent);
    }

    private void moveToFrames() {
        await(() -> {
            roundTrip();
            return node.framed && caller.framed;
        });
    }

    private void assertAllArriveInOrder() throws Exception {
        call.halfClose();
        served.get().request(sent);
        assertThat(node.ended.get()).isEqualTo(Status.OK);
        call.request(sent);
        assertThat(caller.ended.get().getCode()).isEqualTo(Status.Code.OK);
        assertThat(List.copyOf(caller.numbers))
                .isEqualTo(IntStream.range(0, sent).boxed().toList());
        assertThat(intercepted).hasValue(sent);
    }

    @AfterEach
    void stop() throws InterruptedException {
        channel.shutdownNow();
        server.shutdownNow().awaitTermination();
        port.close();
        callers.close();
    }

    @ParameterizedTest
    @EnumSource(Delivery.class)
    void messagesOfAllSizesPassTheInterceptorsAndArriveBeforeTheStatus(Delivery delivery) throws Exception {
        open(delivery);
        moveToFrames();
        for (int length = LIMIT_BYTES; length >= 4; length /= 2) {
            send(length);
            send(5);
        }
        assertAllArriveInOrder();
    }

    @Test
    void aFullSocketStopsTheSenderUntilTheNodeReadsAgain() throws Exception {
        open(Delivery.EVENT_LOOP);
        moveToFrames();
        int taken = sent;
        await(() -> caller.readies.get() > 0);
        int readies = caller.readies.get();
        for (int i = 0; i < 240; i++) {
            send(100_000);
        }
        assertThat(call.isReady()).isFalse();
        assertThat(node.numbers).hasSize(taken);
        served.get().request(sent);
        await(() -> call.isReady() && caller.readies.get() > readies);
        assertAllArriveInOrder();
    }

    @Test
    void aNodeWithoutFramesKeepsTheStreamOnGrpc() throws Exception {
        listen(false, Delivery.EVENT_LOOP);
        connect(callers.dialer(Delivery.EVENT_LOOP));
        IntStream.range(0, 20).forEach(i -> roundTrip());
        assertAllArriveInOrder();
        assertThat(ticket.get()).isNull();
    }

    @Test
    void aRefusedSocketKeepsTheStreamOnGrpc() throws Exception {
        listen(true, Delivery.EVENT_LOOP);
        try (FrameThreads threads = new FrameThreads()) {
            CompletableFuture<NioSocketChannel> dialed = new CompletableFuture<>();
            connect(new FrameDialer(
                    socket -> {
                        dialed.complete(socket);
                        return threads.loopFor(socket, Delivery.EVENT_LOOP);
                    },
                    Optional.empty(),
                    LIMIT_BYTES));
            redeemTicket().close();
            await(() -> {
                roundTrip();
                return dialed.isDone() && !dialed.get().isOpen();
            });
            roundTrip();
            assertAllArriveInOrder();
            assertThat(node.framed).isFalse();
        }
    }

    private Socket socket(String hex) throws IOException {
        Socket socket = new Socket("127.0.0.1", server.getPort());
        socket.setSoTimeout(20_000);
        write(socket, hex);
        return socket;
    }

    private static void write(Socket socket, String hex) throws IOException {
        socket.getOutputStream().write(HexFormat.of().parseHex(hex.replace(" ", "")));
    }

    private static void expect(Socket socket, String hex) throws IOException {
        byte[] expected = HexFormat.of().parseHex(hex.replace(" ", ""));
        assertThat(socket.getInputStream().readNBytes(expected.length)).isEqualTo(expected);
    }

    private Socket redeemTicket() throws Exception {
        Socket socket =
                socket("f1 01 00000024" + HexFormat.of().formatHex(ticket.get().getBytes(StandardCharsets.US_ASCII)));
        expect(socket, "02 00000001 01");
        return socket;
    }

    /** The bytes are those of version 1. */
    @Test
    void framesWaitForTheMessagesThatWereSentOverGrpc() throws Exception {
        open(Delivery.EVENT_LOOP);
        served.get().request(9);
        try (Socket socket = redeemTicket()) {
            write(socket, "03 00000008 0000000000000002  00 00000004 00000002  04 00000000");
            roundTrip();
            send(4);
            expect(socket, "03 00000008 0000000000000002  00 00000004 00000002  04 00000000");
            assertThat(node.numbers).containsExactly(0, 1, 2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"f1 01 00000001 78", "f1 01 7fffffff", "f1 01 ffffffff", "f1 00 00000000"})
    void aSocketWithoutAValidTicketIsClosed(String hex) throws Exception {
        open(Delivery.EVENT_LOOP);
        served.get();
        try (Socket socket = socket(hex)) {
            assertThat(socket.getInputStream().read()).isNegative();
        }
    }

    @Test
    void aSocketThatBreaksWithinAFrameEndsTheCall() throws Exception {
        open(Delivery.EVENT_LOOP);
        served.get().request(1);
        try (Socket socket = redeemTicket()) {
            write(socket, "03 00000008 0000000000000000  00 00000008 00000000");
        }
        assertThat(caller.ended.get().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(node.ended.get()).isEqualTo(Status.CANCELLED);
        assertThat(node.numbers).isEmpty();
    }

    @Test
    void aMessageAboveTheLimitEndsTheCall() throws Exception {
        open(Delivery.EVENT_LOOP);
        moveToFrames();
        send(LIMIT_BYTES + 1);
        assertThat(caller.ended.get().getDescription())
                .isEqualTo("a message of 1048577 bytes is above the limit of 1048576");
        assertThat(node.ended.get()).isEqualTo(Status.CANCELLED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"call", "channel", "server", "threads"})
    void everyStopReachesBothEndsAndFreesTheirThreads(String stopped) throws Exception {
        open(Delivery.OWN_THREAD);
        moveToFrames();
        switch (stopped) {
            case "call" -> call.cancel("stopped", null);
            case "channel" -> channel.shutdownNow();
            case "server" -> server.shutdownNow();
            default -> callers.close();
        }
        assertThat(caller.ended.get().isOk()).isFalse();
        assertThat(node.ended.get()).isEqualTo(Status.CANCELLED);
        await(() -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().startsWith("quorate-frames")));
    }
}
