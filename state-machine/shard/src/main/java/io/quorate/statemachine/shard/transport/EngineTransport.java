package io.quorate.statemachine.shard.transport;

import io.quorate.statemachine.client.concurrent.PeriodicWork;
import io.quorate.statemachine.shard.transport.EngineMethods.Frame;
import io.quorate.topology.ClusterId;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.log.Bytes;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.grpc.Deadline;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's {@link PeerTransport} for each of its engines. An engine has one stream to each destination. A broken stream is replaced by
 * the first message after a short backoff, always on a fresh connection. A stream counts as broken also if the other node acknowledges
 * nothing for three seconds, because TCP may take minutes to notice a cut or its end. A node that is only slow gets ten times as long.
 *
 * <p>Thread-safe. One thread, started at first use, opens and checks connections; messages on a stream do not pass through it.
 */
public final class EngineTransport implements AutoCloseable {
    /** The name of the gRPC service. Its handlers never block, so a server may run them on its event loops. */
    public static final String SERVICE = EngineMethods.SERVICE;

    /** The full name of the method that carries one-way messages. */
    public static final String STREAM_METHOD = EngineMethods.STREAM.getFullMethodName();

    /** The limit for a message, a request and an answer. Sending more throws {@link IllegalArgumentException}. */
    public static final int MAX_MESSAGE_BYTES = 32 << 20;

    private static final Logger log = LoggerFactory.getLogger(EngineTransport.class);
    private static final Status CLOSED = Status.UNAVAILABLE.withDescription("the node is stopping");

    private static final PeerTransport.Receiver NOT_SERVING = new PeerTransport.Receiver() {
        @Override
        public void receive(Bytes message) {
            log.debug("dropped a message that arrived before its engine had started");
        }

        @Override
        public CompletableFuture<Bytes> answer(Bytes request) {
            return CompletableFuture.failedFuture(new IllegalStateException("the engine has not started yet"));
        }
    };

    private final ClusterId cluster;
    private final ThreadOwner threads;
    private final Function<String, ManagedChannel> connect;
    private final TransportLimits limits;
    private final OutboundCalls calls;
    private final Map<String, Endpoint> engines = new ConcurrentHashMap<>();
    private final Set<Inbound> inbound = ConcurrentHashMap.newKeySet();
    /** Null until first use. Guarded by this. */
    private ScheduledExecutorService thread;

    private volatile boolean closed;

    /** @param connect returns a new channel to an address, which this transport closes */
    public EngineTransport(ClusterId cluster, Function<String, ManagedChannel> connect, ThreadOwner threads) {
        this(cluster, connect, TransportLimits.DEFAULT, threads);
    }

    EngineTransport(
            ClusterId cluster, Function<String, ManagedChannel> connect, TransportLimits limits, ThreadOwner threads) {
        this.threads = threads;
        this.cluster = cluster;
        this.connect = connect;
        this.limits = limits;
        this.calls = new OutboundCalls(connect, limits);
    }

    /** Returns the serving side, to be mounted on the node's port. */
    public ServerServiceDefinition service() {
        return ServerServiceDefinition.builder(SERVICE)
                .addMethod(EngineMethods.STREAM, this::accept)
                .addMethod(EngineMethods.CALL, this::accept)
                .build();
    }

    /** Returns the transport of one engine, the same for the same name. Until this call, the engine's peers are refused. */
    public PeerTransport forEngine(String name) {
        return forEngine(name, (peer, recorded) -> recorded);
    }

    /** The same with a source for {@link PeerTransport#addressOf}. */
    public PeerTransport forEngine(String name, BiFunction<PeerId, String, String> addresses) {
        return engines.computeIfAbsent(name, unknown -> new Endpoint(name, addresses));
    }

    private ServerCall.Listener<Frame> accept(ServerCall<Frame, Bytes> call, Metadata headers) {
        String sender = headers.get(EngineMethods.CLUSTER);
        if (!cluster.toString().equals(sender)) {
            return refuse(call, Status.PERMISSION_DENIED, "this node is in cluster " + cluster + ", not " + sender);
        }
        String name = String.valueOf(headers.get(EngineMethods.ENGINE));
        Endpoint engine = engines.get(name);
        if (engine == null) {
            return refuse(call, Status.NOT_FOUND, "this node does not run the engine '" + name + "'");
        }
        Inbound accepted = new Inbound(call, () -> engine.receiver, inbound::remove);
        inbound.add(accepted);
        if (!execute(() -> engine.skipBackoffs(accepted))) {
            accepted.close(CLOSED);
        }
        accepted.start();
        return accepted;
    }

    private static ServerCall.Listener<Frame> refuse(ServerCall<Frame, Bytes> call, Status status, String why) {
        call.close(status.withDescription(why), new Metadata());
        return new ServerCall.Listener<>() {};
    }

    /** Runs a task on the transport's thread. Returns false if the transport is closed. */
    private synchronized boolean execute(Runnable task) {
        if (closed) {
            return false;
        }
        if (thread == null) {
            thread = threads.timer("quorate-engine-transport", Stop.FINISH);
            PeriodicWork.onSharedInstants(
                    thread, "the check of the engines' connections", this::check, limits.check()::toMillis);
        }
        thread.execute(task);
        return true;
    }

    private void check() {
        engines.values().forEach(Endpoint::check);
        inbound.forEach(each -> each.check(limits));
        calls.check();
    }

    /** Ends all streams and calls, in both directions, without waiting for any peer. */
    @Override
    public void close() {
        synchronized (this) {
            if (thread != null && !closed) {
                thread.execute(calls::close);
                thread.shutdown();
            }
            closed = true;
        }
        engines.values().forEach(engine -> engine.streams.values().forEach(OutboundStream::close));
        inbound.forEach(each -> each.close(CLOSED));
    }

    private static void checkSize(Bytes message) {
        if (message.length() > MAX_MESSAGE_BYTES) {
            throw new IllegalArgumentException(
                    "a message of " + message.length() + " bytes is above the limit of " + MAX_MESSAGE_BYTES);
        }
    }

    private final class Endpoint implements PeerTransport {
        private final String name;
        private final BiFunction<PeerId, String, String> addresses;
        private final Map<String, OutboundStream> streams = new ConcurrentHashMap<>();
        /** The last failure of each stream, so that the log has no line for each attempt. */
        private final Map<String, Status.Code> failures = new ConcurrentHashMap<>();

        private volatile Receiver receiver = NOT_SERVING;

        private Endpoint(String name, BiFunction<PeerId, String, String> addresses) {
            this.name = name;
            this.addresses = addresses;
        }

        @Override
        public String addressOf(PeerId peer, String recorded) {
            return addresses.apply(peer, recorded);
        }

        @Override
        public void serve(Receiver next) {
            receiver = next;
        }

        @Override
        public boolean send(String address, Bytes message) {
            checkSize(message);
            OutboundStream stream = streams.get(address);
            if (stream == null || stream.isReplaceable()) {
                stream = replace(address, stream);
            }
            return stream.send(message);
        }

        private synchronized OutboundStream replace(String address, OutboundStream old) {
            OutboundStream current = streams.get(address);
            if (current != null && current != old) {
                return current;
            }
            OutboundStream fresh = new OutboundStream(
                    limits, old == null ? 0 : old.nextBackoffNanos(), status -> broken(address, status));
            streams.put(address, fresh);
            if (!execute(() -> fresh.open(() -> connect.apply(address), EngineMethods.headers(cluster, name)))) {
                fresh.close();
            }
            return fresh;
        }

        private void broken(String address, Status status) {
            if (failures.put(address, status.getCode()) != status.getCode()) {
                // A node that is starting does not run its engines yet.
                if (status.isOk() || status.getCode() == Status.Code.NOT_FOUND || PeerEvents.isConnectionLoss(status)) {
                    log.debug("the {} stream to {} ended: {}", name, address, status);
                } else {
                    log.info(
                            "the {} stream to {} ended: {} {}",
                            name,
                            address,
                            status.getCode(),
                            status.getDescription());
                }
            }
            receiver.disconnected(address);
        }

        /** A new stream often comes from a node that has just started, and that waits for answers. */
        private void skipBackoffs(Inbound accepted) {
            if (accepted.isStream()) {
                streams.values().forEach(OutboundStream::skipBackoff);
            }
        }

        private void check() {
            streams.forEach((address, stream) -> {
                if (!stream.check() && streams.remove(address, stream)) {
                    failures.remove(address);
                    stream.close();
                }
            });
        }

        @Override
        public CompletableFuture<Bytes> call(String address, Bytes request, Duration timeout) {
            checkSize(request);
            Deadline deadline = Deadline.after(timeout.toNanos(), TimeUnit.NANOSECONDS);
            CompletableFuture<Bytes> answer = new CompletableFuture<>();
            boolean taken = execute(() -> {
                try {
                    calls.call(address, EngineMethods.headers(cluster, name), request, deadline, answer);
                } catch (RuntimeException e) {
                    answer.completeExceptionally(e);
                }
            });
            return taken ? answer : CompletableFuture.failedFuture(CLOSED.asRuntimeException());
        }
    }
}
