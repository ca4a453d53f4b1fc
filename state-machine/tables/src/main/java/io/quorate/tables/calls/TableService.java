package io.quorate.tables.calls;

import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.tables.calls.CallException.Reason;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.wire.CallQuery;
import io.quorate.tables.wire.CallQuery.Answers;
import io.quorate.tables.wire.Catalog;
import io.quorate.tables.wire.RefusalText;
import io.quorate.tables.wire.Reserved;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.retry.Backoff;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The application of a shard or a route, as one of its replicas describes it. Any replica will do, so this needs no leader. It never blocks,
 * and its futures fail with a {@link CallException}, or as {@link ShardClient#query} does.
 */
public final class TableService {
    private static final Backoff WAIT_MILLIS = new Backoff(250, 4000);
    static final TupleCodec<Reserved.Description> DESCRIPTIONS =
            Codecs.NEWEST.lenient().of(Reserved.Description.class);

    private final List<Supplier<CompletableFuture<ShardClient>>> shards;

    /** @param shards at least one. The next is asked as well if one fails or is slow, so a dead shard stops no call to the others */
    public TableService(List<Supplier<CompletableFuture<ShardClient>>> shards) {
        this.shards = List.copyOf(shards);
    }

    public static TableService of(List<ShardClient> shards) {
        return new TableService(shards.stream()
                .<Supplier<CompletableFuture<ShardClient>>>map(shard -> () -> CompletableFuture.completedFuture(shard))
                .toList());
    }

    /**
     * Checks and encodes a request, and sends it nowhere yet.
     *
     * @param preference that of the request itself, so that a stalled replica which the request does not need cannot delay it
     */
    public CompletableFuture<JsonCall> prepare(String name, Bytes json, ReadPreference preference) {
        ReadPreference from = preference == ReadPreference.PRIMARY ? ReadPreference.PRIMARY_PREFERRED : preference;
        long startNanos = System.nanoTime();
        Bytes query = new CallQuery(new CallQuery.Prepare(name, json)).encode();

        record Answer(ShardClient shard, CallQuery.Preparation preparation) {}

        return first(
                        0,
                        shard -> ask(shard, query, Answers.PREPARATION, from)
                                .thenApply(preparation -> new Answer(shard, preparation)))
                .thenApply(answer -> new JsonCall(
                        new JsonCall.Source(name, answer.shard()),
                        json,
                        prepared(answer.preparation()),
                        Optional.empty(),
                        startNanos));
    }

    /** Returns the requests at the version of one of the shards. */
    public CompletableFuture<CallQuery.Service> describe() {
        Bytes query = new CallQuery(new CallQuery.Describe()).encode();
        return first(0, shard -> ask(shard, query, Answers.SERVICE, ReadPreference.PRIMARY_PREFERRED));
    }

    private static CallQuery.Prepared prepared(CallQuery.Preparation preparation) {
        if (preparation instanceof CallQuery.Unknown unknown) {
            throw new CallException(Reason.UNKNOWN_REQUEST, unknown.reason());
        } else if (preparation instanceof CallQuery.Invalid invalid) {
            throw new CallException(Reason.BAD_REQUEST, new RefusalText(invalid.reason(), invalid.code()));
        }
        return (CallQuery.Prepared) preparation;
    }

    /** Returns the first answer of the shards from this one on or, if all fail, this one's failure. */
    private <T> CompletableFuture<T> first(int index, Function<ShardClient, CompletableFuture<T>> ask) {
        CompletableFuture<T> own = CompletableFuture.completedFuture(shards.get(index))
                .thenCompose(Supplier::get)
                .thenCompose(ask);
        if (index + 1 == shards.size()) {
            return own;
        }
        // The wait doubles, so that an overloaded cluster gets few further queries.
        return own.handle((answer, failure) -> failure == null)
                .completeOnTimeout(false, WAIT_MILLIS.pause(index), TimeUnit.MILLISECONDS)
                .thenCompose(answered -> answered ? own : either(own, first(index + 1, ask)));
    }

    private static <T> CompletableFuture<T> either(CompletableFuture<T> own, CompletableFuture<T> later) {
        return own.exceptionallyCompose(failure -> later.exceptionallyCompose(also -> own))
                .applyToEither(later.exceptionallyCompose(failure -> own), Function.identity());
    }

    private static <T> CompletableFuture<T> ask(
            ShardClient shard, Bytes query, TupleCodec<T> answers, ReadPreference preference) {
        return ofTables(
                shard,
                shard.query(query, ReadConsistency.EVENTUAL, preference)
                        .thenApply(answer -> answers.decode(answer.value())));
    }

    /** Continues a query that every table application answers. */
    static <T> CompletableFuture<T> ofTables(ShardClient shard, CompletableFuture<T> answer) {
        return ifRejected(answer, rejection -> CompletableFuture.failedFuture(noTables(shard.id(), rejection)));
    }

    static CallException noTables(ShardId shard, IllegalArgumentException rejection) {
        return new CallException(
                Reason.NO_TABLES,
                "the application of shard " + shard
                        + " is no TableApplication, so its requests have no JSON form (it answered: "
                        + rejection.getMessage() + ")");
    }

    static CompletableFuture<Catalog> catalog(ShardClient shard) {
        return description(shard).thenApply(Reserved.Description::catalog);
    }

    static CompletableFuture<Reserved.Description> description(ShardClient shard) {
        return shard.query(new Reserved.Describe().encode(), ReadConsistency.EVENTUAL, ReadPreference.PRIMARY_PREFERRED)
                .thenApply(QueryResult::value)
                .thenApply(DESCRIPTIONS::decode);
    }

    /** Continues a query that the application has rejected or failed at. */
    static <T> CompletableFuture<T> ifRejected(
            CompletableFuture<T> answer, Function<IllegalArgumentException, CompletableFuture<T>> instead) {
        return answer.exceptionallyCompose(failure -> cause(failure) instanceof IllegalArgumentException rejection
                ? instead.apply(rejection)
                : CompletableFuture.failedFuture(failure));
    }

    /** Waits for one of this package's futures, and throws its own exception. */
    public static <T> T await(CompletableFuture<T> answer) {
        try {
            return answer.join();
        } catch (CompletionException e) {
            throw cause(e) instanceof RuntimeException cause ? cause : e;
        }
    }

    static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException ? failure.getCause() : failure;
    }
}
