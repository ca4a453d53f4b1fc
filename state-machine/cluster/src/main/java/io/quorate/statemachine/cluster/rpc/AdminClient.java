package io.quorate.statemachine.cluster.rpc;

import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.access.PermissionDeniedException;
import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.client.net.ConnectionProblem;
import io.quorate.statemachine.client.net.QuorateMethods;
import io.quorate.statemachine.client.net.StartingPort;
import io.quorate.statemachine.client.wire.AdminCall;
import io.quorate.statemachine.client.wire.AdminReply;
import io.quorate.statemachine.client.wire.WireMessage;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.raft.NodeChannels;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.service.LocalPort;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientStreamTracer;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Calls the operations of nodes, by address. Blocking and thread-safe. */
public final class AdminClient implements AutoCloseable {
    /** Name of the error when a node cannot be reached: it certainly has not heard of the call. */
    public static final String UNREACHABLE = "UNREACHABLE";

    /** The same, where trying again cannot help: TLS on one side only, a port for something else. */
    public static final String WRONG_SETTINGS = "WRONG_SETTINGS";

    /** Name of the error when a node was sent the call and did not answer, or not in time: what was asked for may have happened. */
    public static final String NO_ANSWER = "NO_ANSWER";

    private final NodeChannels channels;
    private final Runnable release;
    private final ThreadOwner threads;
    private final Function<String, Optional<LocalPort>> localPorts;
    private volatile boolean closed;
    private volatile Optional<PeerId> sender = Optional.empty();

    public AdminClient(Optional<TlsFiles> tls) {
        this(tls, Optional.empty());
    }

    public AdminClient(Optional<TlsFiles> tls, Optional<AccessToken> token) {
        this(new NodeChannels(tls, token));
    }

    private AdminClient(NodeChannels own) {
        this(own, own::close, new ThreadOwner());
    }

    AdminClient(NodeChannels channels, Runnable release, ThreadOwner threads) {
        this(channels, release, threads, address -> Optional.empty());
    }

    AdminClient(
            NodeChannels channels,
            Runnable release,
            ThreadOwner threads,
            Function<String, Optional<LocalPort>> localPorts) {
        this.localPorts = localPorts;
        this.channels = channels;
        this.release = release;
        this.threads = threads;
    }

    /** Returns the owner of the threads of workflows that use this client: the node's, or else the client's own. */
    ThreadOwner threads() {
        return threads;
    }

    /** Names this node as the {@link AdminSender} of all later calls. */
    public void sendAs(PeerId self) {
        sender = Optional.of(self);
    }

    /**
     * Calls one operation of one node.
     *
     * @throws AdminException by name, if it was refused or failed, or the node is {@link #UNREACHABLE}, has {@link
     *     #WRONG_SETTINGS}, or gives {@link #NO_ANSWER}
     */
    public JsonNode call(String address, String operation, ObjectNode arguments, Duration timeout) {
        return parse(exchange(address, operation, arguments, timeout), address);
    }

    /** Returns nothing after a close or an interrupt, so that the call fails as any other does. */
    Optional<LocalPort> localPort(String address) {
        return closed || Thread.currentThread().isInterrupted() ? Optional.empty() : localPorts.apply(address);
    }

    /** A call of this client's own node bypasses the network and has no timeout, so the operation must not wait long. */
    Bytes fetch(String address, String operation, ObjectNode arguments, Duration timeout) {
        return localPort(address)
                .map(port -> contentOf(port.call(request(operation, arguments))))
                .orElseGet(() -> exchange(address, operation, arguments, timeout));
    }

    private AdminCall request(String operation, ObjectNode arguments) {
        ObjectNode sent = sender.map(self -> AdminSender.name(self, arguments)).orElse(arguments);
        return new AdminCall(operation, Bytes.utf8(sent.toString()));
    }

    Bytes exchange(String address, String operation, ObjectNode arguments, Duration timeout) {
        WireMessage request = request(operation, arguments).encode();
        // The first channel loads gRPC, which on a busy machine could use up the timeout.
        Channel channel = channels.to(address);
        CallWatch watch = new CallWatch();
        CallOptions options = CallOptions.DEFAULT
                .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .withStreamTracerFactory(watch);
        WireMessage answer;
        try {
            answer = ClientCalls.blockingUnaryCall(channel, QuorateMethods.ADMIN, options, request);
        } catch (StatusRuntimeException e) {
            if (ConnectionProblem.isRefusal(e.getStatus())) {
                throw new AdminException(
                        PermissionDeniedException.ERROR,
                        "node at " + address + ": " + e.getStatus().getDescription(),
                        e);
            }
            channels.reconnect(address);
            ConnectionProblem problem = ConnectionProblem.of(e.getStatus(), watch.sent);
            if (!watch.sent && !problem.settings() && mayHaveConnected(e.getStatus()) && StartingPort.isAt(address)) {
                throw new AdminException(UNREACHABLE, "node at " + address + " is starting", new NodeStarting(e));
            }
            String error = problem.settings() ? WRONG_SETTINGS : watch.sent ? NO_ANSWER : UNREACHABLE;
            throw new AdminException(
                    error, "node at " + address + " does not answer '" + operation + "': " + problem.text(), e);
        }
        return contentOf(AdminReply.decode(answer.joined()));
    }

    /** Returns whether a call failed because its time ran out, rather than because its connection was refused or broke. */
    public static boolean isTimeout(Throwable failure) {
        return Status.fromThrowable(failure).getCode() == Status.Code.DEADLINE_EXCEEDED;
    }

    /** Returns whether a call failed because its node is starting, and takes no calls yet. */
    public static boolean isStarting(Throwable failure) {
        return Completions.cause(failure).getCause() instanceof NodeStarting;
    }

    private static boolean mayHaveConnected(Status status) {
        Throwable cause = status.getCause();
        return status.getCode() != Status.Code.DEADLINE_EXCEEDED
                && !(cause instanceof ConnectException || cause instanceof NoRouteToHostException);
    }

    /** Marks the failure of a connection to a {@link StartingPort}. */
    private static final class NodeStarting extends Exception {
        private static final long serialVersionUID = 1;

        NodeStarting(StatusRuntimeException failure) {
            super(failure);
        }
    }

    private static Bytes contentOf(AdminReply reply) {
        if (reply instanceof AdminReply.Failed failed) {
            throw new AdminException(failed.error(), failed.message());
        }
        return ((AdminReply.Done) reply).json();
    }

    /** Calls a declared operation, with the same errors. */
    public <Q, R> R call(String address, AdminOperation<Q, R> operation, Q request, Duration timeout) {
        return AdminJson.read(call(address, operation.name(), AdminJson.write(request), timeout), operation.reply());
    }

    /** Calls a member's node. If another node has its address, the call fails as {@link #UNREACHABLE}. */
    public <Q, R> R call(Peer peer, AdminOperation<Q, R> operation, Q request, Duration timeout) {
        ObjectNode named = AdminRecipient.name(peer.id().node(), request);
        return AdminJson.read(call(peer.address(), operation.name(), named, timeout), operation.reply());
    }

    private static JsonNode parse(Bytes json, String address) {
        try {
            return Json.parse(json.utf8());
        } catch (IOException e) {
            throw new AdminException("INVALID", "node at " + address + " answered with broken JSON", e);
        }
    }

    /** Sees whether a call left for a connection that is up; as long as it did not, nobody has heard of it. */
    private static final class CallWatch extends ClientStreamTracer.Factory {
        private volatile boolean sent;

        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void outboundHeaders() {
                    sent = true;
                }
            };
        }
    }

    @Override
    public void close() {
        closed = true;
        release.run();
    }
}
