package io.quorate.statemachine.shard.transport;

import io.quorate.topology.ClusterId;
import io.quorate.wal.log.Bytes;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Carries the small periodic calls to each other node on one stream, which has a connection of its own and costs much less than a unary
 * call for each.
 *
 * <p>The stream is only a shortcut. A kind of call, its <em>route</em>, uses it after the unary call has succeeded. A call that the stream
 * does not answer with success is repeated as a unary one, so callers see only the failures of those, and must tolerate a repetition.
 * Thread-safe.
 */
public final class ControlStreams implements AutoCloseable {
    /** The name of the gRPC service. Its handlers never block, so a server may run them on its event loops. */
    public static final String SERVICE = ControlWire.SERVICE;

    /** The full name of the stream's method. */
    public static final String METHOD = ControlWire.STREAM.getFullMethodName();

    /** A node that is called only once or twice, as at a start, gets no stream. */
    private static final int CALLS_BEFORE_OPENING = 4;

    /** The unary form of a call. */
    @FunctionalInterface
    public interface UnaryCall {
        CompletableFuture<Bytes> make(Duration timeout);
    }

    /** Answers the calls of one route, without blocking. */
    @FunctionalInterface
    public interface Handler {
        CompletableFuture<Bytes> answer(Bytes request);
    }

    private final ClusterId cluster;
    private final Function<String, ManagedChannel> connect;
    private final ScheduledExecutorService timer;
    private final Executor workers;
    private final Map<String, Handler> handlers = new ConcurrentHashMap<>();
    private final Map<String, ControlSender> senders = new ConcurrentHashMap<>();
    private final Set<ControlReceiver> receivers = ConcurrentHashMap.newKeySet();

    private volatile boolean closed;

    /**
     * @param connect returns a new channel to an address, which is closed here
     * @param workers where streams are opened, which may read TLS files
     */
    public ControlStreams(
            ClusterId cluster,
            Function<String, ManagedChannel> connect,
            ScheduledExecutorService timer,
            Executor workers) {
        this.cluster = cluster;
        this.connect = connect;
        this.timer = timer;
        this.workers = workers;
    }

    /** Sets what answers a route. It must answer as the unary call does. */
    public void serve(String route, Handler handler) {
        handlers.put(route, handler);
    }

    /** Returns the serving side, to be mounted on the node's port. */
    public ServerServiceDefinition service() {
        return ServerServiceDefinition.builder(SERVICE)
                .addMethod(ControlWire.STREAM, this::accept)
                .build();
    }

    private ServerCall.Listener<Bytes> accept(ServerCall<Bytes, Bytes> call, Metadata headers) {
        ControlReceiver receiver = new ControlReceiver(call, handlers, receivers::remove);
        receivers.add(receiver);
        if (!cluster.toString().equals(headers.get(EngineMethods.CLUSTER))) {
            receiver.close(Status.PERMISSION_DENIED.withDescription("this node is in cluster " + cluster));
        } else if (closed) {
            receiver.close(Status.UNAVAILABLE);
        }
        receiver.start();
        return receiver;
    }

    /** Makes a call. Its future may complete on an event loop, and fails with {@code DEADLINE_EXCEEDED} after the timeout. */
    public CompletableFuture<Bytes> call(
            String address, String route, Bytes request, Duration timeout, UnaryCall unary) {
        UnaryCall noted = left -> unary.make(left).whenComplete((answer, failure) -> {
            if (failure == null && ControlWire.fits(request) && ControlWire.fits(answer)) {
                succeeded(address, route);
            }
        });
        ControlSender sender = senders.get(address);
        return sender != null && ControlWire.fits(request)
                ? sender.call(route, request, timeout, noted)
                : noted.make(timeout);
    }

    private void succeeded(String address, String route) {
        ControlSender sender = senders.compute(
                address, (key, old) -> old == null || old.isReplaceable() ? new ControlSender(timer) : old);
        if (closed) {
            sender.close();
        } else if (sender.admit(route) == CALLS_BEFORE_OPENING) {
            Metadata headers = new Metadata();
            headers.put(EngineMethods.CLUSTER, cluster.toString());
            sender.open(workers, () -> connect.apply(address), headers);
        }
    }

    /** Closes the streams, in both directions, that have carried nothing since the last call of this method. */
    public void closeUnused() {
        senders.forEach((address, sender) -> {
            if (!sender.wasUsed() && senders.remove(address, sender)) {
                sender.close();
            }
        });
        receivers.stream().filter(receiver -> !receiver.wasUsed()).forEach(receiver -> receiver.close(Status.OK));
    }

    /** Ends all streams without waiting for any peer. */
    @Override
    public void close() {
        closed = true;
        senders.values().forEach(ControlSender::close);
        receivers.forEach(receiver -> receiver.close(Status.UNAVAILABLE));
    }
}
