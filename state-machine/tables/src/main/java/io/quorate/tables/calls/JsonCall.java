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
import io.quorate.tables.wire.RefusalText;
import io.quorate.tables.wire.Reserved;
import io.quorate.tables.wire.ShapedQuery;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.WriteConcern;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A request that a replica has checked and encoded. Its caller finds the shard of its {@link #routingKeys}, and sends it there. All steps
 * together get the client's default timeout. Immutable.
 */
public final class JsonCall {
    private final String name;
    private final Bytes json;
    private final CallQuery.Prepared prepared;
    private final ShardClient preparer;
    private final long startNanos;

    JsonCall(String name, Bytes json, CallQuery.Prepared prepared, ShardClient preparer, long startNanos) {
        this.name = name;
        this.json = json;
        this.prepared = prepared;
        this.preparer = preparer;
        this.startNanos = startNanos;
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
        return shard.append(prepared.request(), concern, timeLeft())
                .thenCompose(first -> FullForm.after(
                        first,
                        () -> TableService.description(shard).thenApply(this::fullForm),
                        full -> shard.append(full, concern, timeLeft())))
                .thenApply(outcome -> advised(shard, outcome));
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
        return prepared.version() > 1
                        && outcome instanceof AppendOutcome.Rejected rejected
                        && rejected.reason() == RejectReason.INVALID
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
        Bytes shaped = new ShapedQuery(prepared.shapes(), prepared.request()).encode();
        return resultOf(shard.query(shaped, consistency, preference, timeLeft()));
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
            Shape shape =
                    prepared.renamedResult().orElseGet(() -> ShapedQuery.resultIn(Shape.decode(prepared.shapes())));
            Labels labels = Labels.of(shape, prepared.resultLabels());
            return shape == Shape.Scalar.VOID
                    ? Optional.empty()
                    : Optional.of(CallJson.value(shape, labels, prepared.shardVersion(), result));
        } catch (CodecException e) {
            throw new CallException(
                    Reason.UNREADABLE_RESULT,
                    name + " has succeeded, but its result comes from a newer build than that of shard " + preparer.id()
                            + "; deploy one build on all nodes (" + e.getMessage() + ")");
        }
    }

    private CompletableFuture<Bytes> resultOf(CompletableFuture<QueryResult> answer) {
        return TableService.ifRejected(
                        answer,
                        failure -> CompletableFuture.failedFuture(new CallException(
                                Reason.QUERY_FAILED, "the query " + name + " has failed: " + failure.getMessage())))
                .thenApply(answered -> {
                    TupleReader in = new TupleReader(answered.value());
                    if (!in.bool()) {
                        throw refusal(in.bytes());
                    }
                    return in.rest();
                });
    }

    private static CallException refusal(Bytes text) {
        return new CallException(Reason.REFUSED, RefusalText.decode(text.utf8()));
    }

    private Duration timeLeft() {
        Duration left = preparer.defaultTimeout().minusNanos(System.nanoTime() - startNanos);
        return Duration.ofMillis(Math.max(1, left.toMillis()));
    }
}
