package io.quorate.failover.procedure;

import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Access;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Effect;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Empty;
import io.quorate.statemachine.service.AdminError;
import java.util.List;
import java.util.Optional;

/** The admin calls about long operations. All go to the leader of the metadata shard. */
@SuppressWarnings("checkstyle:MissingJavadocType") // The operation that uses a record explains it.
public final class OperationOps {
    /** Stores an intent, or answers with the running operation that it repeats or aborts. */
    public static final AdminOperation<Submission, OperationStatus> SUBMIT =
            AdminOperation.change("operations.submit", Submission.class, OperationStatus.class);

    /** As {@link #SUBMIT}, but fails with {@link AdminError#NEEDS_CALLER} instead of storing a new intent. */
    public static final AdminOperation<Submission, OperationStatus> JOIN =
            AdminOperation.change("operations.join", Submission.class, OperationStatus.class);

    /** As {@link #SUBMIT}, for an operation whose caller takes the steps. This call and the reports change only its record. */
    public static final AdminOperation<Submission, OperationStatus> CLAIM = new AdminOperation<>(
            "operations.claim", Submission.class, OperationStatus.class, Access.OPERATOR, Effect.PROBE);

    /** Records the progress or the end of such an operation. */
    public static final AdminOperation<Report, Standing> REPORT =
            new AdminOperation<>("operations.report", Report.class, Standing.class, Access.OPERATOR, Effect.PROBE);

    /** Says that the caller is alive, and stores nothing. */
    public static final AdminOperation<Report, Standing> HEARTBEAT =
            AdminOperation.read("operations.heartbeat", Report.class, Standing.class, Access.OPERATOR);

    /** Asks for an abort, and answers before that has happened. */
    public static final AdminOperation<Id, OperationStatus> ABORT =
            AdminOperation.change("operations.abort", Id.class, OperationStatus.class);

    public static final AdminOperation<Id, OperationStatus> SHOW =
            AdminOperation.read("operations.show", Id.class, OperationStatus.class, Access.STATUS);

    public static final AdminOperation<Empty, Operations> LIST =
            AdminOperation.read("operations.list", Empty.class, Operations.class, Access.STATUS);

    public record Id(String id) {}

    public record Report(
            String id,
            long token,
            boolean abort,
            List<String> progress,
            Optional<OperationStatus.Result> result,
            Optional<OperationStatus.Failure> failure) {
        boolean hasNews() {
            return !progress.isEmpty() || result.isPresent() || failure.isPresent();
        }
    }

    /** @param own whether the operation is still the reporting caller's to run */
    public record Standing(OperationStatus.State state, boolean own) {}

    public record Operations(List<OperationStatus> operations) {}

    private OperationOps() {}
}
