package io.quorate.tables.calls;

import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.tables.calls.CallException.Reason;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Labels;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.rows.CallJson;
import io.quorate.tables.wire.CallQuery;
import io.quorate.tables.wire.Catalog;
import io.quorate.tables.wire.FullForm;
import io.quorate.tables.wire.OmittedFields;
import io.quorate.tables.wire.RefusalText;
import io.quorate.tables.wire.Reserved;
import io.quorate.tables.wire.ShapedQuery;
import io.quorate.tables.wire.TracedQuery;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.WriteConcern;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A request that a replica or a {@link CallForm} has encoded. Its caller finds the shard of its {@link #routingKeys}, and sends it there. All steps
 * together get the client's default timeout. Immutable.
 */
public final class JsonCall {
    /** The name by which a request was called, and the shard that has described it. */
    record Source(String name, ShardClient shard) {}

    /** What turns a result into JSON. */
    record ResultShape(Shape shape, Labels labels) {
        static ResultShape of(CallQuery.Prepared prepared) {
            Shape shape =
                    prepared.renamedResult().orElseGet(() -> ShapedQuery.resultIn(Shape.decode(prepared.shapes())));
            return new ResultShape(shape, Labels.of(shape, prepared.resultLabels()));
        }
    }

    private final String name;
    private final Bytes json;
    private final CallQuery.Prepared prepared;
    private final ShardClient preparer;

    /** Is present if a {@link CallForm} has encoded the request. */
    private final Optional<ResultShape> ofForm;

    private final long startNanos;

    JsonCall(Source source, Bytes json, CallQuery.Prepared prepared, Optional<ResultShape> ofForm, long startNanos) {
        this.name = source.name();
        this.json = json;
        this.prepared = prepared;
        this.preparer = source.shard();
        this.ofForm = ofForm;
        this.startNanos = startNanos;
    }

    /**
     * Returns what encodes further calls like this one. It is empty if a replica would have declined this one in that form.
     *
     * @param routed true if a route chooses their shards
     */
    public Optional<CallForm> form(boolean routed) {
        if (prepared.form().isEmpty()
                || routed && routingKeys().stream().distinct().count() > 1) {
            return Optional.empty();
        }
        CallForm form = new CallForm(new Source(name, preparer), prepared, routed);
        return form.encode(json)
                .filter(again -> again.routingKeys().get(0).equals(routingKeys().get(0)))
                .map(again -> form);
    }

    public CallQuery.Kind kind() {
        return prepared.kind();
    }

    /** Returns the keys that one shard must own. A query on all shards has none. */
    public List<Bytes> routingKeys() {
        return prepared.routingKeys();
    }

    /** Appends a command. */
    public CompletableFuture<AppendOutcome> append(ShardClient shard, WriteConcern concern) {
        if (ofForm.isPresent()) {
            return shard.append(prepared.request(), concern, timeLeft()).thenApply(outcome -> {
                if (isInvalid(outcome) || FullForm.mayHelp(outcome)) {
                    throw new CallForm.Declined();
                }
                return outcome;
            });
        }
        Function<Bytes, CompletableFuture<AppendOutcome>> plain = command -> shard.append(command, concern, timeLeft());
        CompletableFuture<AppendOutcome> outcome =
                prepared.omitted().isEmpty() ? appendWith(shard, plain) : appendWithTrailer(shard, plain);
        return outcome.thenApply(last -> advised(shard, last));
    }

    private CompletableFuture<AppendOutcome> appendWith(
            ShardClient shard, Function<Bytes, CompletableFuture<AppendOutcome>> append) {
        return append.apply(prepared.request()).thenCompose(first -> inFullIfUseful(first, shard, append));
    }

    /** A leader of release 0.9 rejects the trailer, and an earlier attempt may have used the idempotency key without one. */
    private CompletableFuture<AppendOutcome> appendWithTrailer(
            ShardClient shard, Function<Bytes, CompletableFuture<AppendOutcome>> plain) {
        Function<Bytes, CompletableFuture<AppendOutcome>> withTrailer =
                plain.compose(new OmittedFields(prepared.omitted())::appendTo);
        return withTrailer
                .apply(prepared.request())
                .thenCompose(first -> isInvalid(first)
                        ? appendWith(shard, plain)
                        : inFullIfUseful(first, shard, withTrailer)
                                .thenCompose(second -> isKeyReused(first) && second instanceof AppendOutcome.Rejected
                                        ? appendWith(shard, plain)
                                        : CompletableFuture.completedFuture(second)));
    }

    private CompletableFuture<AppendOutcome> inFullIfUseful(
            AppendOutcome first, ShardClient shard, Function<Bytes, CompletableFuture<AppendOutcome>> append) {
        return FullForm.after(first, () -> TableService.description(shard).thenApply(this::fullForm), append);
    }

    private static boolean isKeyReused(AppendOutcome outcome) {
        return outcome instanceof AppendOutcome.Rejected rejected
                && rejected.reason() == RejectReason.IDEMPOTENCY_KEY_REUSED;
    }

    private static boolean isInvalid(AppendOutcome outcome) {
        return outcome instanceof AppendOutcome.Rejected rejected && rejected.reason() == RejectReason.INVALID;
    }

    /** The JSON may have the fields' present names, or their first. */
    private Optional<Bytes> fullForm(Reserved.Description shard) {
        try {
            return fullForm(shard.catalog());
        } catch (CodecException otherNames) {
            return fullForm(shard.forClients());
        }
    }

    private Optional<Bytes> fullForm(Catalog catalog) {
        String logged = new TupleReader(prepared.request()).string();
        return catalog.commands().stream()
                .filter(command -> command.loggedName().equals(logged))
                .map(command -> CallJson.fullForm(command.request(), json, prepared.request()))
                .filter(full -> !full.equals(prepared.request()))
                .findAny();
    }

    /** The build has accepted the command, so a shard that finds it invalid is most likely at an earlier version. */
    private AppendOutcome advised(ShardClient shard, AppendOutcome outcome) {
        return prepared.version() > 1 && isInvalid(outcome) && outcome instanceof AppendOutcome.Rejected rejected
                ? new AppendOutcome.Rejected(
                        rejected.reason(),
                        rejected.message() + "; to raise the shard to version " + prepared.version()
                                + ", run 'quorate shards upgrade " + shard.id() + "'",
                        rejected.owner())
                : outcome;
    }

    /**
     * Returns a command's result as JSON, or empty if its type is {@code Void}.
     *
     * @throws CallException if the command was refused
     */
    public Optional<String> result(AppendOutcome.Committed committed) {
        if (committed.result().refused()) {
            throw refusal(committed.result().value());
        }
        return json(committed.result().value());
    }

    /** Sends a query to one shard, and returns the encoded result. */
    public CompletableFuture<Bytes> query(ShardClient shard, ReadConsistency consistency, ReadPreference preference) {
        if (ofForm.isPresent()) {
            return resultOf(shard.query(prepared.request(), consistency, preference, timeLeft())
                    .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                            isDeclined(TableService.cause(failure)) ? new CallForm.Declined() : failure)));
        }
        Bytes shaped = new ShapedQuery(prepared.shapes(), prepared.request()).encode();
        return resultOf(shard.query(shaped, consistency, preference, timeLeft()));
    }

    /**
     * Reads one shard linearizably, and also returns whether the handler has looked at its caller. The answer of a replica that cannot tell
     * counts as personal. A {@link CallForm} must not have encoded this call.
     */
    public CompletableFuture<TracedQuery.Answer> trace(ShardClient shard) {
        ShapedQuery shaped = new ShapedQuery(prepared.shapes(), prepared.request());
        Function<Bytes, CompletableFuture<Bytes>> ask =
                query -> shard.query(query, ReadConsistency.LINEARIZABLE, ReadPreference.PRIMARY, timeLeft())
                        .thenApply(QueryResult::value);
        Supplier<CompletableFuture<TracedQuery.Answer>> untraced =
                () -> orFailed(ask.apply(shaped.encode())).thenApply(answer -> new TracedQuery.Answer(true, answer));
        if (!prepared.traces()) {
            return untraced.get();
        }
        // During an upgrade, the replica that answers may be older than the one that has prepared the request.
        return TableService.ifRejected(
                ask.apply(new TracedQuery(shaped).encode()).thenApply(TracedQuery.Answer::decode), _ -> untraced.get());
    }

    /** A replica checks the keys of a query as it was sent, and a constructor may change them. */
    private static boolean isDeclined(Throwable failure) {
        return failure instanceof IllegalArgumentException
                || failure instanceof ReadUnavailableException refusal && refusal.reason() == RejectReason.WRONG_SHARD;
    }

    /** Has a replica join the encoded results of all shards. */
    public CompletableFuture<Bytes> merge(Collection<Bytes> results) {
        if (results.size() == 1) {
            return CompletableFuture.completedFuture(results.iterator().next());
        }
        Bytes query = new CallQuery(new CallQuery.Merge(name, prepared.shapes(), List.copyOf(results))).encode();
        return resultOf(preparer.query(query, ReadConsistency.EVENTUAL, ReadPreference.PRIMARY_PREFERRED, timeLeft()));
    }

    /** Returns an encoded result as JSON, or empty if its type is {@code Void}. */
    public Optional<String> json(Bytes result) {
        try {
            ResultShape results = ofForm.orElseGet(() -> ResultShape.of(prepared));
            return results.shape() == Shape.Scalar.VOID
                    ? Optional.empty()
                    : Optional.of(CallJson.value(results.shape(), results.labels(), prepared.shardVersion(), result));
        } catch (CodecException e) {
            throw new CallException(
                    Reason.UNREADABLE_RESULT,
                    name + " has succeeded, but its result comes from a newer build than that of shard " + preparer.id()
                            + "; deploy one build on all nodes (" + e.getMessage() + ")");
        }
    }

    private CompletableFuture<Bytes> resultOf(CompletableFuture<QueryResult> answer) {
        return orFailed(answer).thenApply(answered -> resultIn(answered.value()));
    }

    private <T> CompletableFuture<T> orFailed(CompletableFuture<T> answer) {
        return TableService.ifRejected(
                answer,
                failure -> CompletableFuture.failedFuture(new CallException(
                        Reason.QUERY_FAILED, "the query " + name + " has failed: " + failure.getMessage())));
    }

    /**
     * Returns the encoded result in a shard's answer to a query.
     *
     * @throws CallException if the query was refused
     */
    public static Bytes resultIn(Bytes answer) {
        TupleReader in = new TupleReader(answer);
        if (!in.bool()) {
            throw refusal(in.bytes());
        }
        return in.rest();
    }

    private static CallException refusal(Bytes text) {
        return new CallException(Reason.REFUSED, RefusalText.decode(text.utf8()));
    }

    private Duration timeLeft() {
        Duration left = preparer.defaultTimeout().minusNanos(System.nanoTime() - startNanos);
        return Duration.ofMillis(Math.max(1, left.toMillis()));
    }
}
