package io.quorate.statemachine.shard.peer;

import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.statemachine.shard.address.AddressBook;
import io.quorate.statemachine.shard.transport.ControlStreams;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Incarnation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.CpuShortage;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.resource.Timeout;
import io.quorate.wal.segment.EntryFrames;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/**
 * {@link PeerCalls} over gRPC, on the port that Ratis serves. One channel per peer address, shared by all shards, until {@link #retain}.
 */
public final class GrpcPeerCalls implements PeerCalls, IdentityWatch.Greeter, AutoCloseable {
    /** Answers peers' calls. */
    public interface Handler {
        /** With three numbers. */
        CompletableFuture<long[]> answer(PeerMessage.Call call);

        /** With committed entries from the LSN on that the call has as its index; none if they are not here. */
        default CompletableFuture<List<LogEntry>> entries(PeerMessage.Call call) {
            return CompletableFuture.completedFuture(List.of());
        }

        /** With which groups took it, as {@code HeartbeatReceiver.take}. */
        default byte[] heartbeat(byte[] message) {
            throw new UnsupportedOperationException("heartbeats are not taken here");
        }
    }

    private static final MethodDescriptor.Marshaller<byte[]> BYTES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException("cannot read a peer's message", e);
            }
        }
    };

    private static final MethodDescriptor<byte[], byte[]> CALL = method("Call");
    private static final MethodDescriptor<byte[], byte[]> ENTRIES = method("Entries");
    private static final MethodDescriptor<byte[], byte[]> HEARTBEAT = method("Heartbeat");

    /** For megabytes, over a slow link, too. */
    private static final Duration ENTRIES_TIMEOUT = Duration.ofSeconds(60);
    /** For a sign of life, which takes no work. */
    private static final Duration SIGN_TIMEOUT = Duration.ofMillis(900);

    /** What a call of {@link PeerMessage.Operation#PRESENCE} is for, as its index. */
    private static final long GREETS = 1;

    private static final long ASKS = 0;

    /** Refuses a greeting.  */
    private static final long DECLARED_LOST = 2;

    private static final String NODE_ROUTE = "node";
    private static final String HEARTBEAT_ROUTE = "heartbeat";

    private static final UUID NO_GROUP = new UUID(0, 0);

    private final ClusterId cluster;
    private final Duration timeout;
    private volatile CpuShortage cpu = new CpuShortage();
    private final AddressBook book;
    private final Optional<ControlStreams> control;
    private final Function<String, ManagedChannel> connect;
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final Set<String> watched = ConcurrentHashMap.newKeySet();
    /** Of those watched: the last connection failed, and there has been none since. */
    private final Set<String> gone = ConcurrentHashMap.newKeySet();

    private static MethodDescriptor<byte[], byte[]> method(String name) {
        return MethodDescriptor.<byte[], byte[]>newBuilder()
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("quorate.Peer/" + name)
                .setRequestMarshaller(BYTES)
                .setResponseMarshaller(BYTES)
                .build();
    }

    /** @param control carries the heartbeats, pings and greetings */
    public GrpcPeerCalls(
            ClusterId cluster,
            Duration timeout,
            Function<String, ManagedChannel> connect,
            AddressBook book,
            Optional<ControlStreams> control) {
        this.control = control;
        this.book = book;
        this.cluster = cluster;
        this.timeout = timeout;
        this.connect = connect;
    }

    /** Lets the timeouts of all later calls grow while this node is short of CPU. */
    public GrpcPeerCalls allowFor(CpuShortage shortage) {
        cpu = shortage;
        return this;
    }

    private Duration stretched(Duration within) {
        return Timeout.PEER_REPLY.of(within, cpu.slowdown());
    }

    @Override
    public CompletableFuture<LogState> logState(Peer peer, UUID group, long index) {
        return call(peer, PeerMessage.Operation.LOG_STATE, group, index)
                .thenApply(answer -> new LogState(answer[0], answer[1], answer[2]));
    }

    @Override
    public CompletableFuture<Long> readIndex(Peer leader, UUID group) {
        return call(leader, PeerMessage.Operation.READ_INDEX, group, -1).thenApply(answer -> answer[0]);
    }

    @Override
    public CompletableFuture<VersionSupport> versions(Peer peer, UUID group) {
        return call(peer, PeerMessage.Operation.VERSIONS, group, -1).thenApply(PeerCalls::decodeVersions);
    }

    @Override
    public CompletableFuture<Boolean> leaderGone(Peer peer, UUID group, long term) {
        return call(peer, PeerMessage.Operation.LEADER_GONE, group, term).thenApply(answer -> answer[0] != 0);
    }

    @Override
    public CompletableFuture<Running> runs(Peer peer, UUID group) {
        return call(peer, PeerMessage.Operation.RUNS, group, -1)
                .thenApply(answer -> answer[0] < 0 || answer[0] >= Running.values().length
                        ? Running.WILL_NOT
                        : Running.values()[(int) answer[0]]);
    }

    @Override
    public CompletableFuture<Long> excessBytes(Peer peer, UUID group) {
        return call(peer, PeerMessage.Operation.EXCESS, group, -1).thenApply(answer -> answer[0]);
    }

    @Override
    public CompletableFuture<IdleReading> idleTime(Peer peer, UUID group) {
        return call(peer, PeerMessage.Operation.IDLE_TIME, group, -1)
                .thenApply(answer -> new IdleReading(answer[0], answer[1], answer[2]));
    }

    @Override
    public CompletableFuture<Long> appliedIndex(Peer peer, UUID group) {
        return call(peer, PeerMessage.Operation.APPLIED, group, -1).thenApply(answer -> answer[0]);
    }

    /**
     * Asks a node whether it goes on serving: false if it is about to stop. Fails if it does not answer within a second; any answer
     * is a sign of life.
     */
    public CompletableFuture<Boolean> stays(String address) {
        PeerMessage.Call call = new PeerMessage.Call(PeerMessage.Operation.STAYS, cluster, NO_GROUP, -1);
        return call(address, call, SIGN_TIMEOUT).thenApply(answer -> answer[0] != 0);
    }

    @Override
    public CompletableFuture<IdentityWatch.Answer> greet(String address, IdentityWatch.Life self) {
        return call(address, presence(self, GREETS), timeout)
                .thenApply(answer -> new IdentityWatch.Answer(
                        life(answer[0], answer[1]), answer[2] != 0, answer[2] == DECLARED_LOST));
    }

    @Override
    public CompletableFuture<IdentityWatch.Life> who(String address, IdentityWatch.Life self) {
        return call(address, presence(self, ASKS), timeout).thenApply(answer -> life(answer[0], answer[1]));
    }

    private PeerMessage.Call presence(IdentityWatch.Life self, long purpose) {
        UUID who = new UUID(self.incarnation().value(), self.start());
        return new PeerMessage.Call(PeerMessage.Operation.PRESENCE, cluster, who, purpose);
    }

    private static IdentityWatch.Life life(long incarnation, long start) {
        return new IdentityWatch.Life(new Incarnation(incarnation), start);
    }

    /** Answers {@link #greet} and {@link #who}. */
    public static CompletableFuture<long[]> present(IdentityWatch identity, PeerMessage.Call call) {
        UUID who = call.group();
        CompletableFuture<IdentityWatch.Answer> answer = call.index() == GREETS
                ? identity.greeted(life(who.getMostSignificantBits(), who.getLeastSignificantBits()))
                : CompletableFuture.completedFuture(new IdentityWatch.Answer(identity.life(), false));
        return answer.thenApply(
                it -> new long[] {it.there().incarnation().value(), it.there().start(), it.refused() ? 1 : 0});
    }

    /** Turns the answer to a greeting into a refusal if the caller was declared lost. */
    public static long[] refuseLost(Set<PeerId> lost, PeerMessage.Call call, long[] answer) {
        long caller = call.group().getMostSignificantBits();
        return lost.stream().anyMatch(peer -> peer.incarnation().value() == caller)
                ? new long[] {answer[0], answer[1], DECLARED_LOST}
                : answer;
    }

    /** A node that was down is tried again at once, not after the pause that has grown while it was. */
    public void forgetFailures() {
        channels.values().stream()
                .filter(channel -> channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE)
                .forEach(ManagedChannel::resetConnectBackoff);
    }

    private CompletableFuture<long[]> call(Peer peer, PeerMessage.Operation operation, UUID group, long index) {
        byte[] request = PeerMessage.encode(new PeerMessage.Call(operation, cluster, group, index));
        return call(CALL, channelTo(peer), request, stretched(timeout)).thenApply(PeerMessage::decodeAnswer);
    }

    private Channel channelTo(Peer peer) {
        return PeerRecipientCheck.addressed(channelTo(book.locate(peer).address()), peer.id());
    }

    private Channel channelTo(String address) {
        return channels.computeIfAbsent(address, connect);
    }

    /** Committed entries that a member keeps for replication slots, as {@code MissingEntries.read}. */
    public CompletableFuture<List<LogEntry>> entries(Peer peer, UUID group, Lsn from, boolean wholeSegment) {
        PeerMessage.Operation operation = wholeSegment ? PeerMessage.Operation.SEGMENT : PeerMessage.Operation.ENTRIES;
        PeerMessage.Call call = new PeerMessage.Call(operation, cluster, group, from.value());
        return call(ENTRIES, channelTo(peer), PeerMessage.encode(call), ENTRIES_TIMEOUT)
                .thenApply(bytes -> EntryFrames.decode(Bytes.wrap(bytes)));
    }

    /** A {@code HeartbeatMessage} and its answer. */
    public CompletableFuture<byte[]> heartbeat(String address, byte[] message) {
        return poll(address, HEARTBEAT_ROUTE, HEARTBEAT, message, SIGN_TIMEOUT);
    }

    private CompletableFuture<long[]> call(String address, PeerMessage.Call question, Duration within) {
        return poll(address, NODE_ROUTE, CALL, PeerMessage.encode(question), within)
                .thenApply(PeerMessage::decodeAnswer);
    }

    private CompletableFuture<byte[]> poll(
            String address, String route, MethodDescriptor<byte[], byte[]> method, byte[] request, Duration within) {
        ControlStreams.UnaryCall unary =
                left -> call(method, channelTo(address), request, left).thenApply(Bytes::wrap);
        return control.map(streams -> streams.call(address, route, Bytes.wrap(request), stretched(within), unary))
                .orElseGet(() -> unary.make(stretched(within)))
                .thenApply(Bytes::toArray);
    }

    private CompletableFuture<byte[]> call(
            MethodDescriptor<byte[], byte[]> method, Channel channel, byte[] request, Duration within) {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(within.toNanos(), TimeUnit.NANOSECONDS);
        CompletableFuture<byte[]> future = new CompletableFuture<>();
        ClientCalls.asyncUnaryCall(channel.newCall(method, options), request, new StreamObserver<>() {
            @Override
            public void onNext(byte[] answer) {
                future.complete(answer);
            }

            @Override
            public void onError(Throwable failure) {
                future.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                future.completeExceptionally(
                        new IllegalStateException("peer at " + channel.authority() + " answered nothing"));
            }
        });
        return future;
    }

    /**
     * Keeps a connection to a node and says when its process has ended: the connection broke, and another one was refused.
     * Silence says nothing. From then on it is watched until this is closed.
     *
     * @param ended called by the transport's thread; must not block
     */
    public void watch(String address, Runnable ended) {
        ManagedChannel channel = channels.computeIfAbsent(address, connect);
        if (watched.add(address)) {
            look(address, channel, false, ended);
        } else if (channel.getState(true) != ConnectivityState.READY) {
            channel.resetConnectBackoff();
        }
    }

    /**
     * What is asked of a node next goes over a new connection, which is made at once: neither behind the transport's pause after
     * one that failed, nor behind packets that it sends again and again. What is under way keeps the old one.
     */
    public void renew(String address) {
        ManagedChannel channel = channels.get(address);
        if (channel != null) {
            channel.enterIdle();
        }
    }

    /** As {@link NodeWatch#isGone}. */
    public boolean isGone(String address) {
        return gone.contains(address);
    }

    private void look(String address, ManagedChannel channel, boolean wasReady, Runnable ended) {
        ConnectivityState state = channel.getState(true);
        if (state == ConnectivityState.SHUTDOWN) {
            return;
        }
        if (state == ConnectivityState.READY) {
            gone.remove(address);
        } else if (state == ConnectivityState.TRANSIENT_FAILURE) {
            gone.add(address);
            if (channels.get(address) != channel) {
                gone.remove(address); // closed meanwhile, and nobody would
            }
            if (wasReady) {
                ended.run();
            }
        }
        boolean ready = state == ConnectivityState.READY
                || wasReady && state != ConnectivityState.TRANSIENT_FAILURE; // not yet known what a broken one means
        channel.notifyWhenStateChanged(state, () -> look(address, channel, ready, ended));
    }

    /** Closes the connections to all other addresses: those who had them are peers of no shard here any more. */
    public void retain(Set<String> addresses) {
        for (String address : channels.keySet()) {
            if (!addresses.contains(address)) {
                ManagedChannel channel = channels.remove(address);
                channel.shutdownNow();
                watched.remove(address);
                gone.remove(address);
            }
        }
    }

    /** The serving side, to be mounted on the node's port. */
    public static ServerServiceDefinition service(Handler handler) {
        return ServerServiceDefinition.builder("quorate.Peer")
                .addMethod(CALL, serving(message -> answer(handler, PeerMessage.decodeCall(message))))
                .addMethod(
                        ENTRIES,
                        serving(message -> handler.entries(PeerMessage.decodeCall(message))
                                .thenApply(
                                        entries -> EntryFrames.encode(entries).toArray())))
                .addMethod(HEARTBEAT, serving(message -> CompletableFuture.completedFuture(handler.heartbeat(message))))
                .build();
    }

    /** Serves the calls that concern the node itself on the control streams too. Those about a group may block, and name their recipient. */
    public static void serve(Handler handler, ControlStreams streams, Executor greetings) {
        streams.serve(
                HEARTBEAT_ROUTE,
                message -> CompletableFuture.completedFuture(Bytes.wrap(handler.heartbeat(message.toArray()))));
        streams.serve(NODE_ROUTE, message -> {
            PeerMessage.Call call = PeerMessage.decodeCall(message.toArray());
            CompletableFuture<byte[]> answer = switch (call.operation()) {
                case STAYS -> answer(handler, call);
                // It lists the members, which waits for a group that is being created.
                case PRESENCE ->
                    CompletableFuture.completedFuture(call)
                            .thenComposeAsync(greeting -> answer(handler, greeting), greetings);
                default -> throw new IllegalArgumentException(call.operation() + " needs a unary call");
            };
            return answer.thenApply(Bytes::wrap);
        });
    }

    private static CompletableFuture<byte[]> answer(Handler handler, PeerMessage.Call call) {
        return handler.answer(call).thenApply(numbers -> PeerMessage.encodeAnswer(numbers[0], numbers[1], numbers[2]));
    }

    private static ServerCallHandler<byte[], byte[]> serving(Function<byte[], CompletableFuture<byte[]>> handler) {
        return ServerCalls.asyncUnaryCall((request, observer) -> {
            CompletableFuture<byte[]> answer;
            try {
                answer = handler.apply(request);
            } catch (RuntimeException e) {
                answer = CompletableFuture.failedFuture(e);
            }
            answer.whenComplete((bytes, failure) -> respond(observer, bytes, failure));
        });
    }

    private static void respond(StreamObserver<byte[]> observer, byte[] bytes, Throwable failure) {
        if (failure == null) {
            observer.onNext(bytes);
            observer.onCompleted();
            return;
        }
        Throwable cause = Completions.cause(failure);
        Status status = cause instanceof UnknownOperationException ? Status.UNIMPLEMENTED : Status.UNAVAILABLE;
        observer.onError(
                status.withDescription(cause.getMessage()).withCause(cause).asRuntimeException());
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
