package io.quorate.tables;

import io.quorate.statemachine.client.TypedShard;
import io.quorate.wal.log.CallTag;
import io.quorate.wal.log.ReadUnavailableException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** Gives the exception with which a call ends that call's id. Several calls may share an exception, so each gets a copy. */
final class CallIds {
    private CallIds() {}

    static RuntimeException added(RuntimeException failure, CallTag call) {
        String id = CallTag.text(call.id());
        RuntimeException named = switch (failure) {
            case Refusal refusal -> refusal.ofCall(id);
            case TypedShard.NoResultException unknown -> unknown.ofCall(id);
            case ReadUnavailableException unavailable -> unavailable.ofCall(id);
            default -> failure;
        };
        named.setStackTrace(failure.getStackTrace());
        return named;
    }

    /** Does what {@code thenApply} does, and adds the id to a failure of either step. */
    static <T, R> CompletableFuture<R> thenApply(CompletableFuture<T> answer, Function<T, R> result, CallTag call) {
        return answer.handle((value, failure) -> {
            if (failure != null) {
                Throwable cause = failure instanceof CompletionException wrapper ? wrapper.getCause() : failure;
                throw new CompletionException(cause instanceof RuntimeException known ? added(known, call) : cause);
            }
            try {
                return result.apply(value);
            } catch (RuntimeException e) {
                throw added(e, call);
            }
        });
    }
}
