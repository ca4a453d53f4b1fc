package io.quorate.statemachine.shard.transport;

import io.quorate.statemachine.client.net.silence.PatientChannel;
import io.quorate.statemachine.shard.transport.EngineMethods.Frame;
import io.quorate.wal.log.Bytes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Deadline;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Makes calls, on one connection for each address. Streams have other connections, so bulk data does not delay them. After a failure the
 * next call gets a fresh connection, because the old one may be stalled or in gRPC's long backoff. A node that is only slow keeps its connection.
 * Owned by the transport's thread.
 */
final class OutboundCalls {
    private final Function<String, ManagedChannel> connect;
    private final TransportLimits limits;
    private final Map<String, Connection> current = new HashMap<>();
    /** Includes the replaced connections that still have calls in progress. */
    private final Set<ManagedChannel> all = new HashSet<>();

    private static final class Connection {
        private final ManagedChannel channel;
        private volatile boolean failed;
        private int idleChecks;

        private Connection(ManagedChannel channel) {
            this.channel = channel;
        }
    }

    OutboundCalls(Function<String, ManagedChannel> connect, TransportLimits limits) {
        this.connect = connect;
        this.limits = limits;
    }

    void call(String address, Metadata headers, Bytes request, Deadline deadline, CompletableFuture<Bytes> answer) {
        Connection connection = connection(address);
        CallOptions options = CallOptions.DEFAULT
                .withDeadline(deadline)
                .withMaxInboundMessageSize(EngineTransport.MAX_MESSAGE_BYTES)
                .withExecutor(Runnable::run);
        ClientCall<Frame, Bytes> call = connection.channel.newCall(EngineMethods.CALL, options);
        call.start(listener(connection, answer), headers);
        call.request(1);
        FrameQueue frames = new FrameQueue();
        frames.add(request);
        while (!frames.isEmpty()) {
            call.sendMessage(frames.take());
        }
        call.halfClose();
    }

    private Connection connection(String address) {
        Connection connection = current.get(address);
        if (connection != null && connection.failed) {
            current.remove(address).channel.shutdown();
            connection = null;
        }
        if (connection == null) {
            connection = new Connection(connect.apply(address));
            current.put(address, connection);
            all.add(connection.channel);
        }
        connection.idleChecks = 0;
        return connection;
    }

    private static ClientCall.Listener<Bytes> listener(Connection connection, CompletableFuture<Bytes> answer) {
        return new ClientCall.Listener<>() {
            @Override
            public void onMessage(Bytes message) {
                answer.complete(message);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                boolean late = status.getCode() == Status.Code.DEADLINE_EXCEEDED;
                if (late && connection.channel instanceof PatientChannel patient) {
                    patient.enterIdle();
                } else if (late || status.getCode() == Status.Code.UNAVAILABLE) {
                    connection.failed = true;
                }
                if (!answer.isDone()) {
                    Status cause = status.isOk() ? Status.INTERNAL.withDescription("the peer sent no answer") : status;
                    answer.completeExceptionally(cause.asRuntimeException());
                }
            }
        };
    }

    /** Closes idle connections; calls in progress finish first. */
    void check() {
        current.values().removeIf(connection -> {
            boolean idle = ++connection.idleChecks > limits.idleChecks();
            if (idle) {
                connection.channel.shutdown();
            }
            return idle;
        });
        all.removeIf(ManagedChannel::isTerminated);
    }

    void close() {
        all.forEach(ManagedChannel::shutdownNow);
    }
}
