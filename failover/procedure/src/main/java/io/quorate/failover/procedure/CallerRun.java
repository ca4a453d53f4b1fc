package io.quorate.failover.procedure;

import io.quorate.failover.procedure.OperationStatus.Failure;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.OperationStatus.State;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs an operation that needs the caller's files or credentials on the calling thread. The metadata leader stores its intent, locks,
 * progress and outcome, and takes no step. A cluster that cannot store intents leaves it unrecorded.
 */
public final class CallerRun {
    private static final Duration HEARTBEAT = Duration.ofSeconds(1);
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(2);

    private final OperationClient client;
    private final Submission request;
    private final String id;

    /** Guarded by itself. */
    private final List<String> unsent = new ArrayList<>();

    private volatile Optional<String> stopReason = Optional.empty();
    private volatile boolean over;

    private CallerRun(OperationClient client, Submission request, String id) {
        this.client = client;
        this.request = request;
        this.id = id;
    }

    /**
     * Runs the steps, and returns or throws what they do. If the operation is aborted or taken over meanwhile, their next line of
     * progress throws, and so does their next change through {@code admin}. An empty line only makes that check.
     *
     * @param request of a listed {@link ProcedureKind}; an abort if the steps undo the operation
     * @param steps get the consumer for their progress, which passes it on to {@code progress}
     * @param summary the outcome to store
     * @throws AdminException {@code OPERATION_RUNNING}, before any step, if another operation holds one of its locks
     */
    public static <T> T run(
            ClusterAdmin admin,
            Submission request,
            Consumer<String> progress,
            Function<Consumer<String>, T> steps,
            Function<T, Result> summary) {
        OperationClient client = new OperationClient(admin);
        Optional<String> id = claim(client, request);
        return id.isEmpty()
                ? steps.apply(
                        line -> Optional.of(line).filter(it -> !it.isEmpty()).ifPresent(progress))
                : new CallerRun(client, request, id.get()).record(NodeModules.calls(admin), progress, steps, summary);
    }

    private static Optional<String> claim(OperationClient client, Submission request) {
        try {
            return Optional.of(client.claim(request).id());
        } catch (AdminException e) {
            // The steps meet their own access checks, which may ask for less than an operator of the whole cluster.
            if (OperationClient.isLeftToCaller(e) || e.kind() == AdminError.PERMISSION_DENIED) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private <T> T record(
            ClusterCalls calls,
            Consumer<String> progress,
            Function<Consumer<String>, T> steps,
            Function<T, Result> summary) {
        calls.fenceChanges(this::checkNotStopped);
        Future<?> heartbeats = calls.inBackground(this::sendHeartbeats);
        Optional<Result> result = Optional.empty();
        Optional<Failure> failure = Optional.empty();
        try {
            T value = steps.apply(line -> note(line, progress));
            result = Optional.of(summary.apply(value));
            return value;
        } catch (RuntimeException e) {
            failure = Optional.of(
                    e instanceof AdminException known
                            ? new Failure(known.error(), known.getMessage(), calls.mayHaveChanged())
                            : new Failure(
                                    AdminError.FAILED.name(),
                                    Objects.requireNonNullElse(e.getMessage(), e.toString()),
                                    calls.mayHaveChanged()));
            throw e;
        } finally {
            over = true;
            heartbeats.cancel(true);
            calls.fenceChanges(() -> {});
            reportEnd(result, failure, progress);
        }
    }

    private void note(String line, Consumer<String> progress) {
        checkNotStopped();
        if (line.isEmpty()) {
            return;
        }
        progress.accept(line);
        synchronized (unsent) {
            if (unsent.size() == Intent.MAX_LINES) {
                unsent.remove(0);
            }
            unsent.add(line);
        }
    }

    private void checkNotStopped() {
        stopReason.ifPresent(reason -> {
            throw new AdminException(AdminError.STOPPED, reason);
        });
    }

    private OperationOps.Report report(Optional<Result> result, Optional<Failure> failure) {
        synchronized (unsent) {
            List<String> lines = List.copyOf(unsent);
            unsent.clear();
            return new OperationOps.Report(id, request.token(), request.abort(), lines, result, failure);
        }
    }

    private void sendHeartbeats() {
        while (!over && stopReason.isEmpty()) {
            try {
                Attempts.rest(HEARTBEAT, "operation " + id);
                OperationOps.Standing standing =
                        client.report(report(Optional.empty(), Optional.empty()), REPORT_TIMEOUT);
                // An abort runs beside the command that it undoes, so that its refusal stops nothing.
                if (!standing.own() && !request.abort()) {
                    stopReason = Optional.of("operation " + id
                            + (standing.state() == State.ABORTED
                                    ? " was aborted"
                                    : " was taken over or ended by another command"));
                }
            } catch (AdminException e) {
                if (Thread.currentThread().isInterrupted()) {
                    return;
                }
            }
        }
    }

    private void reportEnd(Optional<Result> result, Optional<Failure> failure, Consumer<String> progress) {
        try {
            client.report(report(result, failure), result.isPresent() ? ClusterCalls.STEP : REPORT_TIMEOUT);
        } catch (AdminException e) {
            progress.accept("the end of operation " + id + " could not be recorded, which holds up no other operation");
        }
    }
}
