package io.quorate.failover.procedure;

import io.quorate.failover.procedure.OperationStatus.Failure;
import io.quorate.failover.procedure.OperationStatus.State;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.retry.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Submits operations to the metadata leader, and follows them. Blocking and thread-safe. */
public final class OperationClient {
    private static final Set<AdminError> FOR_THE_CALLER =
            Set.of(AdminError.FEATURE_LEVEL, AdminError.UNSUPPORTED, AdminError.NEEDS_CALLER);
    private static final Backoff POLLS = Backoff.inNanos(Duration.ofMillis(20), Duration.ofMillis(200));

    private final ClusterCalls calls;
    private volatile Optional<String> leader = Optional.empty();
    private volatile boolean reachedRunner;

    public OperationClient(ClusterAdmin admin) {
        this.calls = NodeModules.calls(admin);
    }

    /** Returns whether a submission failed only because the cluster cannot run the operation, so that the caller may. */
    public static boolean isLeftToCaller(AdminException failure) {
        return FOR_THE_CALLER.contains(failure.kind());
    }

    public OperationStatus submit(Submission request) {
        return call(OperationOps.SUBMIT, request);
    }

    /** As {@link OperationOps#JOIN}. */
    public OperationStatus join(Submission request) {
        return call(OperationOps.JOIN, request);
    }

    OperationStatus claim(Submission request) {
        return call(OperationOps.CLAIM, request);
    }

    OperationOps.Standing report(OperationOps.Report report, Duration timeout) {
        return call(
                report.hasNews() ? OperationOps.REPORT : OperationOps.HEARTBEAT,
                report,
                System.nanoTime() + timeout.toNanos(),
                timeout);
    }

    /** @throws AdminException {@code REFUSED} if the operation has ended in another way */
    public OperationStatus requestAbort(String id) {
        OperationStatus status = get(id);
        if (status.hasEnded() && status.state() != State.ABORTED) {
            throw new AdminException(AdminError.REFUSED, ended(status));
        }
        return call(OperationOps.ABORT, new OperationOps.Id(id));
    }

    private static String ended(OperationStatus status) {
        return "operation " + status.id()
                + (status.state() == State.DONE
                        ? " has finished, and cannot be undone"
                        : " has failed; if 'quorate status' shows it as unfinished, run its command with --abort");
    }

    public OperationStatus get(String id) {
        return call(OperationOps.SHOW, new OperationOps.Id(id));
    }

    public List<OperationStatus> list() {
        return call(OperationOps.LIST, AdminOperation.EMPTY).operations();
    }

    /** Waits until the operation has passed its checks, has ended or is delayed. */
    public OperationStatus awaitStart(OperationStatus from) {
        return follow(from, line -> {}, now -> now.progressCount() > 0);
    }

    /** Waits until the operation has ended or is delayed. */
    public OperationStatus awaitEnd(OperationStatus from, Consumer<String> progress) {
        return follow(from, progress, now -> false);
    }

    /** Waits until an abort has ended, is delayed or was refused. */
    public OperationStatus awaitAbort(OperationStatus from, Consumer<String> progress) {
        return follow(from, progress, now -> now.state() != State.ABORTING);
    }

    /** @throws AdminException with an {@link OperationFailure} as its cause, unless the operation has reached the wanted end */
    public static OperationStatus.Result require(OperationStatus status, State wanted) {
        failureOf(status, wanted).ifPresent(failure -> {
            throw new AdminException(
                    failure.error(), failure.message(), new OperationFailure(status.id(), failure.changed()));
        });
        return status.result().orElseThrow();
    }

    private static Optional<Failure> failureOf(OperationStatus status, State wanted) {
        if (status.state() == wanted) {
            return Optional.empty();
        }
        if (wanted == State.ABORTED && status.abortRefusal().isPresent()) {
            return status.abortRefusal();
        }
        return Optional.of(
                switch (status.state()) {
                    case DONE -> new Failure("REFUSED", ended(status), false);
                    case ABORTED ->
                        new Failure(
                                "FAILED",
                                "operation " + status.id() + " was aborted: "
                                        + status.result().orElseThrow().message(),
                                true);
                    case FAILED -> status.problem().orElseThrow();
                    case RUNNING, ABORTING ->
                        status.problem()
                                .map(it -> new Failure(it.error(), it.message() + "; " + continues(status), true))
                                .orElseGet(() -> new Failure("INDETERMINATE", continues(status), true));
                });
    }

    /** Says that an operation does not need its caller, and how to see and abort it. */
    public static String continues(OperationStatus status) {
        if (status.caller().isPresent()) {
            return "operation " + status.id() + " is left to the command that began it; see 'quorate operations show "
                    + status.id() + "'";
        }
        return "operation " + status.id() + " continues in the cluster; see 'quorate operations show " + status.id()
                + (status.state() == State.ABORTING
                        ? "'"
                        : "', or undo it with 'quorate operations abort " + status.id() + "'");
    }

    /** A delay from before this call gets the whole timeout to end, and so does the wait for a runner. */
    private OperationStatus follow(OperationStatus from, Consumer<String> progress, Predicate<OperationStatus> enough) {
        long deadline = calls.deadline();
        boolean delayedBefore = from.problem().isPresent();
        long shown = from.progressCount();
        OperationStatus now = from;
        for (int poll = 0; !now.hasEnded() && !enough.test(now); poll++) {
            delayedBefore &= now.problem().isPresent();
            if (now.problem().isPresent() && !delayedBefore
                    || (delayedBefore || now.node().isEmpty() && now.caller().isEmpty())
                            && ClusterCalls.remaining(deadline).isZero()) {
                break;
            }
            now = poll(now, Duration.ofNanos(POLLS.pause(poll)));
            Intent.linesAfter(now, shown).forEach(progress);
            shown = now.progressCount();
        }
        return now;
    }

    private OperationStatus poll(OperationStatus last, Duration pause) {
        try {
            Attempts.rest(pause, "operation " + last.id());
            return get(last.id());
        } catch (AdminException e) {
            throw e.kind() == AdminError.UNKNOWN_OPERATION_ID
                    ? e
                    : new AdminException(AdminError.INDETERMINATE, e.getMessage() + "; " + continues(last), e);
        }
    }

    private <Q, R> R call(AdminOperation<Q, R> operation, Q request) {
        return call(operation, request, calls.deadline(), ClusterCalls.STEP.multipliedBy(2));
    }

    private <Q, R> R call(AdminOperation<Q, R> operation, Q request, long deadline, Duration each) {
        RunnerWait wait = new RunnerWait(reachedRunner, deadline);
        return calls.eventually(deadline, "'" + operation + "'", () -> {
            String address = leader.orElseGet(
                    () -> calls.locateLeader(ShardId.METADATA, List.of()).address());
            try {
                R reply = calls.call(address, operation, request, each);
                leader = Optional.of(address);
                reachedRunner = true;
                return reply;
            } catch (AdminException e) {
                leader = Optional.empty();
                throw e.kind() == AdminError.UNKNOWN_OPERATION ? withoutRunner(address, wait, e) : e;
            }
        });
    }

    private AdminException withoutRunner(String address, RunnerWait wait, AdminException cause) {
        boolean mayPass = wait.continuesAfterRefusal(address, System.nanoTime())
                && calls.replicaOn(ShardId.METADATA, address)
                        .filter(replica -> replica.versions()
                                .filter(it -> it.featureLevel() < VersionSupport.OWNERSHIP)
                                .isPresent())
                        .isEmpty();
        return new AdminException(
                mayPass ? AdminError.NOT_LEADER : AdminError.UNSUPPORTED,
                "the metadata leader at " + address
                        + " runs no operations: it is starting or stopping, or is embedded without Failover.start",
                cause);
    }
}
