package io.quorate.statemachine.client;

import io.quorate.statemachine.app.Codec;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A view of a {@link ShardClient} with typed requests and results, and with its session and defaults. Make a second view if queries
 * have other types than commands. Thread-safe.
 */
@Stable
public final class TypedShard<Q, R> {

    /** An append gave no result. Its {@link #outcome} says whether it took effect. */
    public static final class NoResultException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final transient AppendOutcome outcome;

        /** Null if there is none. */
        private String callId;

        private NoResultException(String message, AppendOutcome outcome, Throwable cause) {
            super(message, cause);
            this.outcome = outcome;
        }

        /** Returns the outcome, which is {@code Committed} if the application refused the command, its result cannot be decoded,
         * or a synchronous standby is {@linkplain AppendOutcome.Committed#missing missing}. */
        public AppendOutcome outcome() {
            return outcome;
        }

        /** Returns the id by which {@code quorate tables requests --id} finds the call, if a {@code TableClient} has thrown this. */
        public Optional<String> callId() {
            return Optional.ofNullable(callId);
        }

        @Internal
        public NoResultException ofCall(String id) {
            NoResultException copy = new NoResultException(getMessage(), outcome, getCause());
            copy.callId = id;
            return copy;
        }
    }

    private final ShardClient shard;
    private final Codec<Q> requests;
    private final Codec<R> results;

    private TypedShard(ShardClient shard, Codec<Q> requests, Codec<R> results) {
        this.shard = Objects.requireNonNull(shard, "shard");
        this.requests = Objects.requireNonNull(requests, "requests");
        this.results = Objects.requireNonNull(results, "results");
    }

    public static <Q, R> TypedShard<Q, R> of(ShardClient shard, Codec<Q> requests, Codec<R> results) {
        return new TypedShard<>(shard, requests, results);
    }

    /** Appends a command. The future may fail with a {@link NoResultException}, and completes on the client's thread. */
    public CompletableFuture<R> append(Q command) {
        return shard.append(requests.encode(command)).thenApply(this::confirmedResultOf);
    }

    /** @throws NoResultException as {@link #confirmedResultOf} does */
    public R appendAndWait(Q command) {
        return confirmedResultOf(shard.appendAndWait(requests.encode(command)));
    }

    /** Reads as {@link ShardClient#query(Bytes, ReadConsistency, ReadPreference)} does. */
    public CompletableFuture<R> query(Q query, ReadConsistency consistency, ReadPreference preference) {
        return shard.query(requests.encode(query), consistency, preference)
                .thenApply(result -> results.decode(result.value()));
    }

    /** Reads as {@link ShardClient#queryAndWait(Bytes)} does. */
    public R queryAndWait(Q query) {
        return results.decode(shard.queryAndWait(requests.encode(query)).value());
    }

    /**
     * Decodes the result of an append, such as one with another concern or timeout.
     *
     * @throws NoResultException unless the command was committed and the application accepted it
     */
    public R resultOf(AppendOutcome outcome) {
        if (!(outcome instanceof AppendOutcome.Committed committed)) {
            throw new NoResultException("the append" + destination() + " ended as " + outcome, outcome, null);
        }
        if (committed.result().refused()) {
            throw new NoResultException(
                    "the command was refused: " + committed.result().value().utf8(), outcome, null);
        }
        try {
            return results.decode(committed.result().value());
        } catch (RuntimeException e) {
            throw new NoResultException("the command was applied, but its result cannot be decoded: " + e, outcome, e);
        }
    }

    /**
     * Decodes the result of an append, which every voter of its concern and every synchronous standby has confirmed.
     *
     * @throws NoResultException as {@link #resultOf} does, and if any of those is {@linkplain AppendOutcome.Committed#missing missing}. The
     *     command has then taken effect, so repeat it only with an idempotency key
     */
    public R confirmedResultOf(AppendOutcome outcome) {
        R result = resultOf(outcome);
        if (outcome instanceof AppendOutcome.Committed committed
                && !committed.missing().isEmpty()) {
            throw new NoResultException(
                    "the append" + destination() + " is committed, but not yet on " + committed.missing(),
                    outcome,
                    null);
        }
        return result;
    }

    /** A handle of a route has no single shard if the route divides its keys, which is a reason for a rejection. */
    private String destination() {
        try {
            return " to shard " + shard.id();
        } catch (ReadUnavailableException noSingleShard) {
            return "";
        }
    }
}
