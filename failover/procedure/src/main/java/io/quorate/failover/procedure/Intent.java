package io.quorate.failover.procedure;

import io.quorate.failover.procedure.OperationStatus.Caller;
import io.quorate.failover.procedure.OperationStatus.Failure;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.OperationStatus.State;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * An operation as the metadata keeps it, under {@code operation/ID}.
 *
 * @param sequence its place among the cluster's operations
 * @param locks what no other operation may work on until this one ends, such as {@code shard orders}
 * @param claim how many runners have taken it; only the last may record anything. If its caller runs it, that caller's token
 * @param memo the procedure's {@link Memo}
 */
public record Intent(
        int version,
        long sequence,
        Submission request,
        List<String> locks,
        long claim,
        OperationStatus status,
        Optional<JsonNode> memo) {
    static final int VERSION = 1;
    static final int MAX_LINES = 50;

    private record Header(int version) {}

    private record Held(List<String> locks) {}

    public Intent {
        locks = List.copyOf(locks);
    }

    /** Creates one that no runner has taken yet. */
    public static Intent of(long sequence, Submission request, String subject, List<String> locks, long nowMillis) {
        OperationStatus status = new OperationStatus(
                request.id(),
                request.kind(),
                subject,
                request.abort() ? State.ABORTING : State.RUNNING,
                Optional.empty(),
                nowMillis,
                nowMillis,
                List.of(),
                0,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        return new Intent(VERSION, sequence, request, locks, 0, status, Optional.empty());
    }

    static Intent read(JsonNode json) {
        int version = AdminJson.read(json, Header.class).version();
        if (version != VERSION) {
            throw new AdminException(
                    AdminError.UNSUPPORTED,
                    "an operation in the metadata has version " + version + ", but this node knows only version "
                            + VERSION + "; upgrade it");
        }
        return AdminJson.read(json, Intent.class);
    }

    /** Returns the lines that are new to a reader who has seen this many. */
    static List<String> linesAfter(OperationStatus status, long seen) {
        List<String> lines = status.progress();
        return lines.stream()
                .skip(Math.max(0, lines.size() - (status.progressCount() - seen)))
                .toList();
    }

    public String id() {
        return request.id();
    }

    /** Returns whether it has this lock, from its submission or for as long as the field {@code locks} of its memo lists it. */
    boolean holds(String lock) {
        return locks.contains(lock)
                || memo.filter(json -> AdminJson.read(json, Held.class).locks().contains(lock))
                        .isPresent();
    }

    public boolean isAborting() {
        return status.state() == State.ABORTING;
    }

    /** Returns it with a request to abort. That changes nothing unless it is running. */
    public Intent aborting(long nowMillis) {
        return status.state() == State.RUNNING
                ? in(State.ABORTING, Optional.empty(), Optional.empty(), Optional.empty(), nowMillis)
                : this;
    }

    Intent continuingAfter(Failure abortRefusal, long nowMillis) {
        return in(State.RUNNING, Optional.empty(), Optional.of(abortRefusal), Optional.empty(), nowMillis);
    }

    Intent delayedBy(Optional<Failure> problem, long nowMillis) {
        return problem.equals(status.problem())
                ? this
                : in(status.state(), problem, status.abortRefusal(), Optional.empty(), nowMillis);
    }

    Intent failed(Failure problem, long nowMillis) {
        return in(State.FAILED, Optional.of(problem), status.abortRefusal(), Optional.empty(), nowMillis);
    }

    Intent ended(State state, Result result, long nowMillis) {
        return in(state, Optional.empty(), status.abortRefusal(), Optional.of(result), nowMillis);
    }

    Intent claimedBy(String node, long nowMillis) {
        List<String> lines = claim == 0 ? List.of() : List.of("node " + node + " continues the operation");
        return new Intent(
                version, sequence, request, locks, claim + 1, noted(Optional.of(node), lines, nowMillis), memo);
    }

    Intent remembering(JsonNode value) {
        return new Intent(version, sequence, request, locks, claim, status, Optional.of(value));
    }

    /** Returns whether it has not ended, and its caller takes the steps. */
    boolean needsCaller() {
        return status.caller().isPresent() && !status.hasEnded();
    }

    Intent claimedByCaller(long token, long nowMillis) {
        if (claim == token) {
            return this;
        }
        Intent noted = noting(claim == 0 ? List.of() : List.of("a new command continues the operation"), nowMillis);
        return new Intent(version, sequence, request, locks, token, noted.withCaller(Caller.RUNS), memo);
    }

    /** Returns it as it is shown once its caller is silent. That is not stored. */
    Intent awaitingCaller() {
        Failure silence =
                new Failure(AdminError.NEEDS_CALLER.name(), "it waits for its caller; repeat its command", true);
        return with(delayedBy(Optional.of(silence), status.updatedMillis()).withCaller(Caller.AWAITED));
    }

    /** Ends it so that another operation can have its locks, unless a new caller has claimed it. */
    Intent abandonedBy(long token, long nowMillis) {
        return needsCaller() && claim == token
                ? failed(
                        new Failure(AdminError.NEEDS_CALLER.name(), "its caller stopped before the end", true),
                        nowMillis)
                : this;
    }

    /** Returns it with what a caller reports. Only the last to claim it counts, and any that has undone it. */
    Intent reported(OperationOps.Report report, long nowMillis) {
        if (!needsCaller()
                || claim != report.token()
                        && !(report.abort() && report.result().isPresent())) {
            return this;
        }
        Intent noted = noting(report.progress(), nowMillis);
        return report.result()
                .map(result -> noted.ended(report.abort() ? State.ABORTED : State.DONE, result, nowMillis))
                .or(() -> report.failure().map(failure -> noted.failed(failure, nowMillis)))
                .orElse(noted);
    }

    private OperationStatus withCaller(Caller caller) {
        return new OperationStatus(
                status.id(),
                status.kind(),
                status.subject(),
                status.state(),
                status.node(),
                status.startedMillis(),
                status.updatedMillis(),
                status.progress(),
                status.progressCount(),
                status.problem(),
                status.abortRefusal(),
                status.result(),
                Optional.of(caller));
    }

    Intent noting(List<String> lines, long nowMillis) {
        return lines.isEmpty() ? this : with(noted(status.node(), lines, nowMillis));
    }

    private OperationStatus noted(Optional<String> node, List<String> lines, long nowMillis) {
        List<String> all = new ArrayList<>(status.progress());
        all.addAll(lines);
        return new OperationStatus(
                status.id(),
                status.kind(),
                status.subject(),
                status.state(),
                node,
                status.startedMillis(),
                nowMillis,
                all.subList(Math.max(0, all.size() - MAX_LINES), all.size()),
                status.progressCount() + lines.size(),
                status.problem(),
                status.abortRefusal(),
                status.result(),
                status.caller());
    }

    private Intent in(
            State state,
            Optional<Failure> problem,
            Optional<Failure> abortRefusal,
            Optional<Result> result,
            long nowMillis) {
        return with(new OperationStatus(
                status.id(),
                status.kind(),
                status.subject(),
                state,
                status.node(),
                status.startedMillis(),
                nowMillis,
                status.progress(),
                status.progressCount(),
                problem,
                abortRefusal,
                result,
                status.caller()));
    }

    private Intent with(OperationStatus next) {
        return new Intent(version, sequence, request, locks, claim, next, memo);
    }
}
