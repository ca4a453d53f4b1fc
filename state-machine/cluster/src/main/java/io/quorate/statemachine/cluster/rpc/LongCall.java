package io.quorate.statemachine.cluster.rpc;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Peer;
import java.time.Duration;
import java.util.function.Consumer;
import tools.jackson.databind.node.ObjectNode;

/** One call of an operation that cannot report how far it is, such as a checkpoint. Blocking. */
final class LongCall<Q, R> {
    private static final int CHECKS_PER_REPORT = 5;

    private final ClusterCalls calls;
    private final Peer peer;
    private final AdminOperation<Q, R> operation;
    private final Consumer<String> progress;
    private long deadline;
    private int checks;

    LongCall(ClusterCalls calls, Peer peer, AdminOperation<Q, R> operation, Consumer<String> progress) {
        this.calls = calls;
        this.peer = peer;
        this.operation = operation;
        this.progress = progress;
        this.deadline = calls.deadline();
    }

    /** Passes the timeout on to the node, which would otherwise apply its own default. */
    R within(Duration timeout, Q arguments) {
        long millis = Math.max(1, ClusterCalls.ofOneCall(timeout).toMillis());
        calls.greet(peer.address(), timeout);
        ObjectNode call = AdminRecipient.name(peer.id().node(), arguments).put("timeoutMillis", millis);
        return calls.send(peer.address(), operation, call, timeout);
    }

    /** Waits while the node answers pings, for {@link AdminProtocol#MOST_TIMEOUT} at most. */
    R whileNodeAnswers(Q arguments) {
        return calls.watched(() -> within(AdminProtocol.MOST_TIMEOUT, arguments), this::check);
    }

    private void check() {
        try {
            calls.call(peer, NodeOps.HELLO, EMPTY);
            deadline = calls.deadline();
        } catch (AdminException e) {
            if (ClusterCalls.remaining(deadline).isZero()) {
                throw e;
            }
        }
        if (++checks % CHECKS_PER_REPORT == 0) {
            progress.accept("waiting for " + peer.id().node() + " to finish '" + operation + "'");
        }
    }
}
