package io.quorate.failover.operations;

import io.quorate.failover.procedure.OperationClient;
import io.quorate.failover.procedure.OperationStatus;
import io.quorate.failover.procedure.OperationStatus.State;
import io.quorate.failover.procedure.Submission;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminException;
import java.util.List;
import java.util.function.Consumer;

/**
 * The long operations of a cluster. The metadata leader runs them and its successor continues them, so they do not need their caller.
 * Methods block, and fail with an {@link AdminException}. Its error is {@code UNSUPPORTED} if the metadata leader does not run
 * {@code Failover}, and {@code UNKNOWN_OPERATION_ID} for an operation that the cluster does not know.
 */
public final class OperationsAdmin {
    static final long DEFAULT_PAUSE_MILLIS = 10_000;

    private final ClusterCalls calls;
    private final OperationClient client;

    private OperationsAdmin(ClusterAdmin admin) {
        this.calls = NodeModules.calls(admin);
        this.client = new OperationClient(admin);
    }

    /** Returns an instance that uses the connections and the timeout of a {@link ClusterAdmin}, for as long as that is open. */
    public static OperationsAdmin of(ClusterAdmin admin) {
        return new OperationsAdmin(admin);
    }

    static void checkPause(long millis) {
        Submission.checkMillis("maxPauseMillis", millis);
    }

    /**
     * Starts a split, or returns the same one that is running. It waits only for the first checks, and throws what they refuse.
     *
     * @throws AdminException {@code OPERATION_RUNNING} if another operation works on one of its shards; {@code FEATURE_LEVEL} below
     *     level 10
     */
    public OperationStatus startSplit(SplitOptions options) {
        return start(SplitOptions.KIND, options);
    }

    /**
     * As {@link #startSplit}, in the primary's cluster.
     *
     * @throws AdminException {@code NEEDS_CALLER} if the metadata leader cannot reach the standby's cluster as an operator
     */
    public OperationStatus startSwitchover(SwitchoverOptions options) {
        return start(SwitchoverOptions.KIND, options);
    }

    private OperationStatus start(String kind, Record options) {
        OperationStatus status =
                client.awaitStart(client.submit(Submission.of(kind, options, false, calls.timeout(), true)));
        return status.state() == State.FAILED ? require(status, State.DONE) : status;
    }

    /** Returns the running operations and at least the last 50 that have ended, oldest first. */
    public List<OperationStatus> list() {
        return client.list();
    }

    public OperationStatus get(String id) {
        return client.get(id);
    }

    /**
     * Waits until an operation is done, and passes its new lines of progress on.
     *
     * @throws AdminException its error if it fails or is aborted. Also if it is delayed for longer than its timeout; it then continues
     */
    public OperationStatus await(String id, Consumer<String> progress) {
        return require(client.awaitEnd(client.get(id), progress), State.DONE);
    }

    /**
     * Undoes a running operation, and waits for that.
     *
     * @throws AdminException {@code REFUSED} if it has ended, or has passed its point of no return and continues
     */
    public OperationStatus abort(String id, Consumer<String> progress) {
        return require(client.awaitAbort(client.requestAbort(id), progress), State.ABORTED);
    }

    private static OperationStatus require(OperationStatus status, State wanted) {
        OperationClient.require(status, wanted);
        return status;
    }
}
