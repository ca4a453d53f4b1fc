package io.quorate.failover.monitor;

import io.quorate.failover.detector.HealthCause;
import io.quorate.failover.detector.HealthDetector;
import io.quorate.failover.detector.PollResult;
import io.quorate.statemachine.client.net.ConnectionProblem;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.log.Bytes;
import java.net.ConnectException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** Makes polls and interprets their failures. Thread-safe; never blocks. */
final class NodePoller {
    private final PeerId self;
    private final PeerTransport transport;
    private final AdminClient admin;

    /** Has about one thread for each node without a monitor, because a node has one poll in progress at most. */
    private final ExecutorService greeters;

    NodePoller(ModuleContext node, PeerTransport transport) {
        this.self = node.self();
        this.transport = transport;
        this.admin = node.connector().shared();
        this.greeters = node.threads().cachedPool(self.node() + "-health-hello", Stop.INTERRUPT);
    }

    /** Returns a future that always completes with a result. */
    CompletableFuture<PollResult> poll(HealthDetector.Poll poll) {
        Bytes request = PollCodec.encode(new PollCodec.Request(self, poll.knownVersion()));
        return transport
                .call(poll.address(), request, poll.timeout())
                .thenApply(PollCodec::decodeAnswer)
                .thenApply(answer -> answer.peer().equals(poll.peer())
                        ? answer
                        : stranger(poll, answer.peer().toString()))
                .exceptionallyCompose(failure -> explain(poll, failure))
                .exceptionally(NodePoller::unreachable);
    }

    private CompletableFuture<PollResult> explain(HealthDetector.Poll poll, Throwable failure) {
        return switch (Status.fromThrowable(failure).getCode()) {
            case DEADLINE_EXCEEDED, UNAVAILABLE -> CompletableFuture.completedFuture(unreachable(failure));
            default -> CompletableFuture.supplyAsync(() -> greet(poll), greeters);
        };
    }

    /** A node without failover refuses a poll just as a wiped or removed one does. Their {@code hello} tells them apart. */
    private PollResult greet(HealthDetector.Poll poll) {
        NodeOps.Hello hello = admin.call(poll.address(), NodeOps.HELLO, AdminOperation.EMPTY, poll.timeout());
        if (!hello.peer().equals(poll.peer())) {
            return stranger(poll, hello.peer().toString());
        }
        String problem = hello.dismissed().or(hello::problem).orElse("");
        return problem.isEmpty()
                ? new PollResult.Unmonitored()
                : new PollResult.Missed(HealthCause.NOT_SERVING, "it serves nothing: " + problem);
    }

    private static PollResult stranger(HealthDetector.Poll poll, String other) {
        return new PollResult.Missed(HealthCause.NOT_SERVING, "the node at " + poll.address() + " is now " + other);
    }

    private static PollResult unreachable(Throwable failure) {
        Status status = Status.fromThrowable(failure);
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return PollResult.Missed.SILENCE;
        }
        return new PollResult.Missed(
                status.getCause() instanceof ConnectException ? HealthCause.REFUSED : HealthCause.SILENT,
                "it cannot be reached: " + ConnectionProblem.of(status, true).text());
    }
}
