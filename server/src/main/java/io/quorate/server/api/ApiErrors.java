package io.quorate.server.api;

import io.quorate.server.http.HttpProblem;
import io.quorate.statemachine.access.StoredText;
import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.statemachine.kv.client.KvWriteException;
import io.quorate.statemachine.service.AdminException;
import io.quorate.tables.calls.CallException;
import io.quorate.tables.wire.RefusalText;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.util.concurrent.CompletionException;

/** Gives the cluster's errors their HTTP status. Status 503 invites a retry, so a change that may have happened never has it. */
final class ApiErrors {
    static final String UNKNOWN_REQUEST = "UNKNOWN_REQUEST";

    private ApiErrors() {}

    /** @param changed whether a step of the workflow changed something, or may have */
    static HttpProblem of(AdminException failure, boolean changed) {
        int status = switch (failure.kind()) {
            case INVALID -> 400;
            case UNKNOWN_SHARD, UNKNOWN_PEER, UNKNOWN_NODE, UNKNOWN_LOSS, UNKNOWN_BACKUP, UNKNOWN_OPERATION_ID -> 404;
            case POSITION_GONE, SHARD_REPLACED -> 410;
            case FAILED, METADATA_DAMAGED, INTERNAL -> 500;
            case UNSUPPORTED, UNKNOWN_OPERATION -> 501;
            case WRONG_SETTINGS, PERMISSION_DENIED -> 502;
            case UNREACHABLE,
                    NO_NODE,
                    NO_ANSWER,
                    NO_LEADER,
                    NOT_LEADER,
                    METADATA_UNAVAILABLE,
                    BEHIND,
                    CHANGING,
                    REMOVING,
                    NO_CLUSTER,
                    NOT_INITIALIZED,
                    INTERRUPTED -> changed ? 504 : 503;
            case INDETERMINATE -> 504;
            default -> 409;
        };
        return changed || status == 504
                ? HttpProblem.indeterminate(
                        status,
                        failure.error(),
                        failure.getMessage() + "; it may be partly or wholly done, and the request may be repeated")
                : new HttpProblem(status, failure.error(), failure.getMessage());
    }

    /** Turns a failed read or write into an {@link HttpProblem}, and passes other failures on. */
    static RuntimeException translate(Throwable failure) {
        Throwable cause = Completions.cause(failure);
        if (cause instanceof KvWriteException write) {
            return of(write);
        }
        if (cause instanceof ReadUnavailableException read) {
            return of(read);
        }
        if (cause instanceof CallException call) {
            return of(call);
        }
        return cause instanceof RuntimeException unchecked ? unchecked : new CompletionException(cause);
    }

    /** A refusal's code is in lower case, so it is never taken for one of the API's own. */
    private static HttpProblem of(CallException failure) {
        String message = failure.getMessage();
        return switch (failure.reason()) {
            case BAD_REQUEST -> new HttpProblem(400, failure.code().orElse("INVALID"), message);
            case QUERY_FAILED ->
                new HttpProblem(500, "QUERY_FAILED", message)
                        .forLimitedCallers("the query has failed: " + StoredText.ofAnyShard(message));
            case UNKNOWN_REQUEST -> new HttpProblem(404, UNKNOWN_REQUEST, message);
            case REFUSED ->
                new HttpProblem(409, failure.code().orElse("REFUSED"), message)
                        .forLimitedCallers(new RefusalText(message, failure.code())
                                .withValuesMarked()
                                .orElse(message));
            case NO_TABLES -> new HttpProblem(409, "WRONG_APPLICATION", message);
            case UNREADABLE_RESULT -> HttpProblem.indeterminate(500, "FAILED", message);
        };
    }

    static HttpProblem of(KvWriteException failure) {
        if (failure.mayHaveHappened()) {
            return HttpProblem.indeterminate(504, "INDETERMINATE", failure.getMessage());
        }
        return failure.outcome() instanceof AppendOutcome.Rejected rejected
                ? of(rejected)
                : new HttpProblem(409, "REFUSED", failure.getMessage());
    }

    static HttpProblem of(ReadUnavailableException failure) {
        return of(new AppendOutcome.Rejected(failure.reason(), String.valueOf(failure.getMessage()), failure.owner()));
    }

    static HttpProblem of(AppendOutcome.Rejected rejected) {
        HttpProblem problem = of(rejected.reason(), rejected.message());
        return rejected.owner()
                .map(owner -> problem.with("owner", owner.value()))
                .orElse(problem);
    }

    static HttpProblem of(RejectReason reason, String message) {
        int status = switch (reason) {
            case INVALID -> 400;
            case UNKNOWN_SHARD -> 404;
            case OTHER_HISTORY -> 410;
            case TOO_LARGE -> 413;
            case IDEMPOTENCY_KEY_REUSED -> 422;
            case PERMISSION_DENIED -> 502;
            case DEADLINE, SESSION_EXPIRED -> 503;
            default -> reason.retryable() ? 503 : 409;
        };
        return new HttpProblem(status, reason.name(), message);
    }
}
