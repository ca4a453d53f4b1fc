package io.quorate.statemachine.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.net.QuorateMethods;
import io.quorate.statemachine.client.net.frames.Delivery;
import io.quorate.statemachine.client.net.frames.FramePort;
import io.quorate.statemachine.client.net.memory.BufferBudget;
import io.quorate.statemachine.client.net.memory.CallMemory;
import io.quorate.statemachine.client.wire.AdminCall;
import io.quorate.statemachine.client.wire.ClientRequest;
import io.quorate.statemachine.client.wire.RequestCodec;
import io.quorate.statemachine.client.wire.WireMessage;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.ShardDirectory;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.resource.HeapShares;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.ServerStreamTracer;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A real port with the limits of the smallest heap, and callers that never finish a request or never read an answer. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PortLimitsTest {
    private static final int MIB = 1 << 20;
    private static final int MESSAGE_BYTES = 8 * MIB;
    private static final int BUDGET_BYTES = 32 * MIB;
    private static final int MAX_CALLS = 4096;

    private final AtomicLong nanos = new AtomicLong();
    /** Counted at the node, because a caller learns of the end only after it has read its answers. */
    private final AtomicInteger failedCalls = new AtomicInteger();

    private final PortLimits limits = new PortLimits(MESSAGE_BYTES, new HeapShares(1));
    private final FramePort frames = new FramePort(true, Optional.empty());
    private final List<Socket> sockets = new ArrayList<>();
    private final ServedShards served = new ServedShards(
            new ServedNode(new ClusterId(UUID.randomUUID()), new PeerId(new NodeId("n1"), new Incarnation(1))),
            new ShardDirectory() {
                @Override
                public Optional<ManagedShard> find(ShardId shard) {
                    return Optional.empty();
                }

                @Override
                public Collection<ManagedShard> all() {
                    return List.of();
                }
            },
            shard -> List.of(),
            StreamLimits.DEFAULT,
            nanos::get);
    private Server server;
    private ManagedChannel channel;

    private final class Call extends ClientCall.Listener<WireMessage> {
        final ClientCall<WireMessage, WireMessage> grpc;
        final CompletableFuture<Metadata> headers = new CompletableFuture<>();
        final CompletableFuture<Status> ended = new CompletableFuture<>();

        Call(MethodDescriptor<WireMessage, WireMessage> method, CallOptions options) {
            // A unary call would not be flushed before it is half closed.
            grpc = channel.newCall(
                    method.toBuilder()
                            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                            .build(),
                    options);
            Metadata offer = new Metadata();
            offer.put(key("quorate-frames"), "1");
            grpc.start(this, offer);
        }

        Call send(WireMessage message) {
            grpc.sendMessage(message);
            return this;
        }

        Call finish() {
            grpc.halfClose();
            return this;
        }

        @Override
        public void onHeaders(Metadata received) {
            headers.complete(received);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            ended.complete(status);
        }
    }

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .pollInterval(Duration.ofMillis(2))
                .atMost(Duration.ofSeconds(30))
                .until(condition);
    }

    @BeforeEach
    void listen() throws IOException {
        frames.serve(QuorateMethods.STREAM.getFullMethodName(), Delivery.EVENT_LOOP);
        NettyServerBuilder builder = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .maxInboundMessageSize(64 * MIB)
                .addStreamTracerFactory(new ServerStreamTracer.Factory() {
                    @Override
                    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                        return new ServerStreamTracer() {
                            @Override
                            public void streamClosed(Status status) {
                                failedCalls.addAndGet(status.isOk() ? 0 : 1);
                            }
                        };
                    }
                })
                .callExecutor(new EventLoopCalls())
                .addService(new AdminService((operation, json, principal) ->
                        CompletableFuture.completedFuture(Bytes.wrap(new byte[Integer.parseInt(operation)]))))
                .addService(ServerServiceDefinition.builder(QuorateMethods.CLIENT_SERVICE)
                        .addMethod(
                                QuorateMethods.STREAM,
                                (call, headers) -> new ClientStream(call, served, CallMemory.current()))
                        .build());
        server = frames.install(limits.install(builder), 64 * MIB).build().start();
        channel = NettyChannelBuilder.forAddress(new InetSocketAddress("127.0.0.1", server.getPort()))
                .usePlaintext()
                .flowControlWindow(64 << 10)
                .maxInboundMessageSize(64 * MIB)
                .build();
    }

    @AfterEach
    void stop() throws Exception {
        for (Socket socket : sockets) {
            socket.close();
        }
        channel.shutdownNow();
        server.shutdownNow().awaitTermination();
        frames.close();
    }

    private Call stream() {
        return new Call(QuorateMethods.STREAM, CallOptions.DEFAULT);
    }

    private Call admin(int requestBytes, int answerBytes) {
        return new Call(QuorateMethods.ADMIN, CallOptions.DEFAULT)
                .send(new AdminCall(String.valueOf(answerBytes), Bytes.wrap(new byte[requestBytes])).encode());
    }

    private void adminCallsAreServed() {
        Call call = admin(10, 10).finish();
        call.grpc.request(1);
        assertThat(call.ended.join().getCode()).isEqualTo(Status.Code.OK);
    }

    /** Moves a stream to frames, and sends the beginning of a message. */
    private Call framed(int declaredBytes, int sentBytes) throws IOException {
        Call call = stream();
        String ticket = call.headers.join().get(key("quorate-frames-ticket"));
        Socket socket = new Socket("127.0.0.1", server.getPort());
        sockets.add(socket);
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        out.write(new byte[] {(byte) 0xF1, 1});
        out.writeInt(ticket.length());
        out.writeBytes(ticket);
        assertThat(socket.getInputStream().readNBytes(5)).as("accepted").startsWith(2);
        out.write(3);
        out.writeInt(Long.BYTES);
        out.writeLong(0);
        out.write(0);
        out.writeInt(declaredBytes);
        try {
            out.write(new byte[sentBytes]);
        } catch (IOException reset) {
            assertThat(call.ended.join().isOk()).isFalse();
        }
        return call;
    }

    /** Waits until the node has ended all calls but so many, and then sees that the others' memory is freed with them. */
    private void keepsAtMost(int kept, List<Call> calls, String service) {
        await(() -> calls.size() - failedCalls.get() <= kept);
        await(() -> limits.bufferedBytes(service) > 0);
        assertThat(limits.bufferedBytes(service)).isLessThanOrEqualTo(BUDGET_BYTES);
        adminCallsAreServed();
        calls.forEach(call -> call.grpc.cancel("done", null));
        await(() -> limits.bufferedBytes(service) == 0);
    }

    private Call neverReadingPongs() {
        Call call = stream()
                .send(RequestCodec.encode(
                        List.of(new ClientRequest.Hello(ClientRequest.Hello.PROTOCOL, Optional.empty()))));
        WireMessage pings =
                RequestCodec.encode(Collections.nCopies(RequestCodec.MAX_REQUESTS, new ClientRequest.Ping(1)));
        return call.send(pings).send(pings);
    }

    @Test
    void aMessageAboveTheLimitEndsItsCallOnGrpcAndOnFrames() throws IOException {
        Call grpc = stream().send(WireMessage.of(Bytes.wrap(new byte[MESSAGE_BYTES + 1])));
        for (Call call : List.of(grpc, admin(MESSAGE_BYTES, 0))) {
            assertThat(call.ended.join().getCode())
                    .as("gRPC sends the status or resets the stream")
                    .isIn(Status.Code.RESOURCE_EXHAUSTED, Status.Code.CANCELLED);
        }
        Status status = framed(MESSAGE_BYTES + 1, 0).ended.join();
        assertThat(status.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(status.getDescription()).endsWith("above the limit of " + MESSAGE_BYTES);
    }

    @Test
    void aCompressedMessageIsRefused() {
        Call call = new Call(QuorateMethods.STREAM, CallOptions.DEFAULT.withCompression("gzip"))
                .send(WireMessage.of(Bytes.wrap(new byte[MIB])));
        assertThat(call.ended.join().getCode()).isEqualTo(Status.Code.UNIMPLEMENTED);
    }

    @Test
    void aFrameTakesMemoryForWhatHasArrivedAndNotForWhatItDeclares() throws IOException {
        framed(MESSAGE_BYTES, 32 << 10);
        await(() -> limits.bufferedBytes(QuorateMethods.CLIENT_SERVICE) > 0);
        assertThat(limits.bufferedBytes(QuorateMethods.CLIENT_SERVICE)).isLessThanOrEqualTo(128 << 10);
    }

    @Test
    void incompleteFramesOfAllConnectionsShareOneLimit() throws IOException {
        List<Call> calls = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            calls.add(framed(MESSAGE_BYTES, MESSAGE_BYTES - 1));
        }
        keepsAtMost(4, calls, QuorateMethods.CLIENT_SERVICE);
    }

    @Test
    void unfinishedGrpcRequestsShareOneLimit() {
        keepsAtMost(4, Stream.generate(() -> admin(7 * MIB, 0)).limit(6).toList(), QuorateMethods.ADMIN_SERVICE);
    }

    @Test
    void unreadRepliesShareOneLimit() {
        keepsAtMost(
                4, Stream.generate(() -> admin(0, 7 * MIB).finish()).limit(6).toList(), QuorateMethods.ADMIN_SERVICE);
    }

    @Test
    void unreadAnswersOfAllStreamsShareOneLimit() {
        keepsAtMost(1, Stream.generate(this::neverReadingPongs).limit(3).toList(), QuorateMethods.CLIENT_SERVICE);
    }

    @Test
    void aStreamThatIsNotReadIsResetWhenOthersNeedTheRoom() {
        Call idle = stream();
        Call lagging = neverReadingPongs();
        await(() -> limits.bufferedBytes(QuorateMethods.CLIENT_SERVICE) > MESSAGE_BYTES);
        nanos.addAndGet(BufferBudget.GRACE.toNanos() + 1);
        assertThat(served.takeRoom(StreamLimits.DEFAULT.maxTotalBytes() + 1)).isFalse();
        await(() -> failedCalls.get() == 1);
        lagging.grpc.request(Integer.MAX_VALUE);
        assertThat(lagging.ended.join().getCode()).isEqualTo(Status.Code.CANCELLED);
        assertThat(idle.finish().ended.join().getCode()).isEqualTo(Status.Code.OK);
    }

    @Test
    void aServiceTakesSoManyCallsAndAnotherOnceOneHasEnded() {
        assertThat(limits.refusesClients()).isFalse();
        List<Call> calls = Stream.generate(this::stream).limit(MAX_CALLS).toList();
        calls.forEach(call -> call.headers.join());
        assertThat(limits.refusesClients()).isTrue();
        assertThat(stream().ended.join().getDescription()).contains("limit of " + MAX_CALLS + " open calls");
        adminCallsAreServed();
        calls.get(0).grpc.cancel("done", null);
        await(() -> stream().finish().ended.join().isOk());
    }

    @Test
    void aLargerEntrySizeRaisesTheLimitsAndLeavesRoomForOtherRequestsInTheMessage() {
        assertThat(StreamLimits.DEFAULT.admitting(1024).maxInboundBytes()).isEqualTo(MESSAGE_BYTES);
        for (int entry : List.of(4 * MIB, 16 * MIB, 62 * MIB)) {
            StreamLimits larger = StreamLimits.DEFAULT.admitting(entry);
            assertThat(larger.maxRequestBytes()).isGreaterThan(entry);
            assertThat(larger.maxInboundBytes()).isBetween(larger.maxRequestBytes() + MIB, 64 * MIB);
        }
    }
}
