package io.quorate.tables;

import io.quorate.statemachine.access.User;
import io.quorate.statemachine.app.Codec;
import io.quorate.statemachine.app.ShardListener;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.TypedShard;
import io.quorate.statemachine.client.trace.Tracing;
import io.quorate.statemachine.client.watch.QueryWatch;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.route.Router;
import io.quorate.statemachine.route.ShardSet;
import io.quorate.tables.Delivery.Receiver;
import io.quorate.tables.Handler.Kind;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.consumer.LeaseTerms;
import io.quorate.tables.wire.OutboxRequests;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CallTag;
import io.quorate.wal.log.FencingToken;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import java.io.Closeable;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Sends the requests of a {@link Schema} to a route or a shard, and delivers its events. Thread-safe. It has nothing to close.
 * It reads the shard's catalog before its first command, so keep it instead of creating one for each call.
 *
 * <pre>{@code
 * TableClient orders = TableClient.of(Orders.SCHEMA, Router.open(client, "orders"));
 * Order paid = orders.call(new Pay("ann", 17));
 * }</pre>
 */
@Stable
public final class TableClient {
    private final Schema schema;
    private final Shards shards;
    private final CheckedCommands commands;
    private final ReadConsistency consistency;
    private final ReadPreference preference;
    private final LeaseTerms terms;

    private TableClient(Schema schema, Shards shards, ReadConsistency consistency, ReadPreference preference) {
        this(schema, shards, new CheckedCommands(schema), consistency, preference, LeaseTerms.DEFAULT);
    }

    private TableClient(
            Schema schema,
            Shards shards,
            CheckedCommands commands,
            ReadConsistency consistency,
            ReadPreference preference,
            LeaseTerms terms) {
        this.commands = commands;
        this.terms = terms;
        this.schema = Objects.requireNonNull(schema, "schema");
        this.shards = shards;
        this.consistency = Objects.requireNonNull(consistency, "consistency");
        this.preference = Objects.requireNonNull(preference, "preference");
    }

    /** Sends each request to the shard of its routing key, and follows splits. */
    public static TableClient of(Schema schema, Router route) {
        return new TableClient(schema, new Shards.Routed(route), ReadConsistency.LINEARIZABLE, ReadPreference.PRIMARY);
    }

    /** Does the same in a unit test, as in {@code TableClient.of(SCHEMA, driver.route())} for a {@code ShardDriver}. */
    public static TableClient of(Schema schema, ShardSet route) {
        return new TableClient(schema, new Shards.Routed(route), ReadConsistency.LINEARIZABLE, ReadPreference.PRIMARY);
    }

    /** Sends every request to one shard, including those for all shards. */
    public static TableClient of(Schema schema, ShardClient shard) {
        return new TableClient(schema, new Shards.Single(shard), ReadConsistency.LINEARIZABLE, ReadPreference.PRIMARY);
    }

    /**
     * Calls a shard in a unit test, as in {@code TableClient.of(SCHEMA, driver::append, driver::query)} for a {@code ShardDriver}. It takes no
     * idempotency keys.
     */
    public static TableClient of(Schema schema, Function<Bytes, AppendOutcome> append, UnaryOperator<Bytes> query) {
        return of(schema, new DirectShard(new ShardId(schema.name()), append, bytes -> ask(query, bytes)));
    }

    /** A test that sends only commands may pass a function that fails at every query. Its commands then go unchecked. */
    private static Bytes ask(UnaryOperator<Bytes> query, Bytes bytes) {
        try {
            return query.apply(bytes);
        } catch (RuntimeException | AssertionError e) {
            if (bytes.equals(CheckedCommands.DESCRIBE)) {
                throw new IllegalArgumentException("the catalog cannot be read: " + e.getMessage(), e);
            }
            throw e;
        }
    }

    /**
     * Returns a client whose queries have another consistency or preference; the defaults are {@code LINEARIZABLE} and {@code PRIMARY}. A query
     * on all shards of a route stays linearizable.
     */
    public TableClient withReads(ReadConsistency newConsistency, ReadPreference newPreference) {
        return new TableClient(schema, shards, commands, newConsistency, newPreference, terms);
    }

    /**
     * Returns a client whose relays have another lease, or give up on an event at another point.
     *
     * @param lease how long the keys of a consumer that has died wait for another one. It is from 1 s to 1 h, and 30 s by default, or 3 s for a relay on a leader. A relay extends it
     *     while the receiver works, for up to ten minutes or twenty times its length, whichever is longer
     * @param maxAttempts an event is set aside when it has failed this often. The default of 100 takes about seven hours
     */
    public TableClient withDelivery(Duration lease, int maxAttempts) {
        LeaseTerms other = new LeaseTerms(terms.maxEvents(), TimeUnit.MILLISECONDS.convert(lease), maxAttempts);
        return new TableClient(schema, shards, commands, consistency, preference, other);
    }

    /**
     * Returns a client whose requests come from a user whom your program has authenticated. It is cheap, so make one for each request. The
     * access policy does not limit it: your program and the handlers decide what the user may do. Commands need feature level 14.
     *
     * @throws IllegalStateException unless this client uses a node's own {@code client()}, or the route of a {@code ShardDriver}
     */
    public TableClient as(User user) {
        return new TableClient(
                schema, shards.forUser(Objects.requireNonNull(user, "user")), commands, consistency, preference, terms);
    }

    /**
     * Sends a command or a query, and waits for its result.
     *
     * @throws Refusal if the handler has refused it, or the shard declares the request or its result with other fields
     * @throws TypedShard.NoResultException if a command was rejected, its outcome is unknown, or it is committed but a synchronous standby has
     *     not confirmed it. The exception's {@code outcome()} says which
     * @throws ReadUnavailableException if no replica answers a query in time
     * @throws IllegalArgumentException if the request cannot be encoded, or a query is unknown to the shard or fails there
     */
    public <R> R call(Request<R> request) {
        Call<R> call = prepare(request);
        try {
            if (call.handler.kind() == Kind.QUERY_ALL) {
                return call.merge().await(shards.queryAllAndWait(call.query(), consistency, preference, call.tag));
            }
            ShardClient shard = call.shard();
            return call.handler.kind() == Kind.QUERY
                    ? call.answer(shard.queryAndWait(call.query(), consistency, preference))
                    : call.appendAndWait(shard);
        } catch (RuntimeException e) {
            throw CallIds.added(e, call.tag);
        }
    }

    /**
     * Sends a command that takes effect once, however often any client repeats it with this key. A repeat gets the first result, so this is
     * how to try again after an unknown outcome. A refusal for an index that is not ready does not count as the first result. See {@link ShardClient#idempotent}.
     *
     * @throws IllegalArgumentException if the request is a query
     */
    public <R> R call(Request<R> command, IdempotencyKey key) {
        Call<R> call = prepareCommand(command);
        try {
            return call.appendAndWait(call.shard().idempotent(key));
        } catch (RuntimeException e) {
            throw CallIds.added(e, call.tag);
        }
    }

    /**
     * Sends a request without waiting. The future fails with the exceptions of {@link #call(Request)}, and completes on the client's thread.
     * The commands for one routing key take effect in the order of the calls.
     */
    public <R> CompletableFuture<R> callAsync(Request<R> request) {
        Call<R> call = prepare(request);
        if (call.handler.kind() == Kind.QUERY_ALL) {
            return CallIds.thenApply(
                    shards.queryAll(call.query(), consistency, preference, call.tag)
                            .thenCompose(call.merge()::of),
                    Function.identity(),
                    call.tag);
        }
        ShardClient shard = call.shard();
        return call.handler.kind() == Kind.QUERY
                ? CallIds.thenApply(shard.query(call.query(), consistency, preference), call::answer, call.tag)
                : call.append(shard, false);
    }

    /** Sends a command as {@link #call(Request, IdempotencyKey)} does, without waiting. */
    public <R> CompletableFuture<R> callAsync(Request<R> command, IdempotencyKey key) {
        Call<R> call = prepareCommand(command);
        return call.append(call.shard().idempotent(key), true);
    }

    /**
     * Follows the result of a query, through failovers, splits and upgrades. Its reads are linearizable, whatever {@link #withReads} has set,
     * and the first begins when the watch is asked for a result. In a unit test, the client must be one of {@code driver.route()}.
     *
     * @throws IllegalArgumentException if the request is a command
     */
    public <R> Watch<R> watch(Request<R> query) {
        Call<R> call = prepare(query);
        if (!call.handler.kind().isQuery()) {
            throw new IllegalArgumentException(call.handler.name() + " is a command; only a query can be watched");
        }
        if (shards instanceof Shards.Single single && single.shard() instanceof DirectShard) {
            throw new UnsupportedOperationException("a watch needs TableClient.of(SCHEMA, driver.route())");
        }
        return new Watch<>(
                new QueryWatch<>(call::read), answer -> call.handler.results().decode(QueryAnswers.result(answer)));
    }

    /**
     * Passes each pending event to the receiver, on this thread, and deletes those for which it returns. If it throws, the later events of
     * that routing key stay pending too, and those of the other keys are still delivered. The keys take turns, of up to 256 events. It leaves out the keys
     * that another consumer has leased or paused. A failure counts as no attempt here, so the next call gets that event at once.
     *
     * @return the number of events that the receiver has accepted
     * @throws RuntimeException the receiver's first exception, at the end; or what {@link #call(Request)} throws
     */
    public <E extends Record> long deliver(Outbox<E> outbox, Consumer<? super Event<E>> receiver) {
        return new Delivery<>(schema, shards, outbox, Receiver.ofEach(receiver), terms).deliverAll();
    }

    /**
     * Does what {@link #deliver} does with batches of up to 256 events, so that a receiver can store or forward many at once. A batch has the
     * events of each of its keys in order. If the receiver throws, it gets the batch again key by key, and only the keys that fail stay pending.
     */
    public <E extends Record> long deliverBatches(Outbox<E> outbox, Consumer<? super List<Event<E>>> receiver) {
        return new Delivery<>(schema, shards, outbox, new Receiver<E>(receiver, true), terms).deliverAll();
    }

    /**
     * {@linkplain #deliver Delivers} events until the result is closed or the scheduler shuts down. Several relays and other consumers share the
     * keys of one outbox. It calls the receiver for one event at a time. If that throws, the event comes again after a pause that grows from one second
     * to five minutes, and is {@linkplain #withDelivery in the end} set aside. A shard that is down holds up no other.
     *
     * @return stops the relay after its current event, without waiting for that
     */
    public <E extends Record> Closeable relay(
            Outbox<E> outbox, Consumer<? super Event<E>> receiver, ScheduledExecutorService scheduler) {
        return Relay.start(new Delivery<>(schema, shards, outbox, Receiver.ofEach(receiver), terms), scheduler)::stop;
    }

    /** Does what {@link #relay} does with the batches of {@link #deliverBatches}. */
    public <E extends Record> Closeable relayBatches(
            Outbox<E> outbox, Consumer<? super List<Event<E>>> receiver, ScheduledExecutorService scheduler) {
        return Relay.start(new Delivery<>(schema, shards, outbox, new Receiver<E>(receiver, true), terms), scheduler)
                ::stop;
    }

    /**
     * Returns a listener that runs a {@link #relay} while its node leads the shard, so that an embedding program has one relay for each shard:
     *
     * <pre>{@code
     * node.listenToRoute("orders", shard -> TableClient.of(SCHEMA, node.client().shard(shard)).relayOnLeader(PAID, mailer, scheduler));
     * }</pre>
     */
    public <E extends Record> ShardListener relayOnLeader(
            Outbox<E> outbox, Consumer<? super Event<E>> receiver, ScheduledExecutorService scheduler) {
        return onLeader(outbox, Receiver.ofEach(receiver), scheduler);
    }

    /** Does what {@link #relayOnLeader} does with the batches of {@link #deliverBatches}. */
    public <E extends Record> ShardListener relayBatchesOnLeader(
            Outbox<E> outbox, Consumer<? super List<Event<E>>> receiver, ScheduledExecutorService scheduler) {
        return onLeader(outbox, new Receiver<E>(receiver, true), scheduler);
    }

    /**
     * Has every shard send all rows of a captured table again, as {@link Change.Kind#EXISTING}. It returns when the shards have noted that, and may be
     * repeated.
     *
     * @throws RuntimeException what {@link #call(Request)} throws
     */
    public <R extends Record> void resendRows(Outbox<Change<R>> changes) {
        shards.appendToEach(new OutboxRequests.ResendRows(changes.name()).encode());
    }

    private <E extends Record> ShardListener onLeader(
            Outbox<E> outbox, Receiver<E> receiver, ScheduledExecutorService scheduler) {
        schema.forClients().events(outbox); // Fails now, and not at each election, if the schema lacks the outbox.
        LeaseTerms own = terms == LeaseTerms.DEFAULT ? LeaseTerms.ON_LEADER : terms;
        return new ShardListener() {
            private Optional<Relay<E>> running = Optional.empty();

            @Override
            public void leadershipGained(FencingToken token) {
                running = Optional.of(Relay.start(new Delivery<>(schema, shards, outbox, receiver, own), scheduler));
            }

            @Override
            public void leadershipLost(FencingToken token) {
                running.ifPresent(Relay::stop);
            }
        };
    }

    @SuppressWarnings("unchecked") // A handler's result has the type that its request names.
    private <R> Call<R> prepare(Request<R> request) {
        return new Call<>((Handler<?, R>) schema.forClients().handler(request), request);
    }

    private <R> Call<R> prepareCommand(Request<R> request) {
        Call<R> call = prepare(request);
        if (call.handler.kind().isQuery()) {
            throw new IllegalArgumentException(call.handler.name() + " is a query, and takes no idempotency key");
        }
        return call;
    }

    /** One request on its way. */
    private final class Call<R> implements CheckedCommands.Command {
        final Handler<?, R> handler;
        final Request<R> request;
        final Bytes bytes;
        final CallTag tag = Tracing.newCall();

        /** Empty until they are needed. */
        private List<Bytes> routingKeys = List.of();

        Call(Handler<?, R> handler, Request<R> request) {
            this.handler = handler;
            this.request = request;
            this.bytes = handler.encode(request);
        }

        @Override
        public Handler<?, ?> handler() {
            return handler;
        }

        @Override
        public List<Bytes> routingKeys() {
            if (routingKeys.isEmpty()) {
                routingKeys = schema.rowKeys().routingKeys(RoutingKeys.ofRequest(bytes), request);
            }
            return routingKeys;
        }

        @Override
        public Bytes shortForm() {
            return bytes;
        }

        @Override
        public Bytes fullForm(int version) {
            int common = Math.min(version, schema.version());
            if (common == 1) {
                return bytes;
            }
            Handler<?, ?> shared = schema.layout(common).handler(request);
            if (shared.hasShapesOf(schema.layout(1).handler(request))) {
                return bytes;
            }
            Bytes full = shared.encode(request, new TupleWriter().keepingZeros());
            return full.equals(bytes) || common < schema.version() && dropsFields(shared) ? bytes : full;
        }

        ShardClient shard() {
            ShardClient shard = shards.at(this::routingKeys);
            return (handler.kind().isQuery() ? shard : shard.orderedBy(routingKeys())).tagged(tag);
        }

        R appendAndWait(ShardClient shard) {
            return result(shard, commands.appendAndWait(this, shard));
        }

        CompletableFuture<R> append(ShardClient shard, boolean keyed) {
            return CallIds.thenApply(commands.append(this, shard, keyed), outcome -> result(shard, outcome), tag);
        }

        /** The codec of an older version leaves out later fields, and another command must not go in this one's place. */
        private boolean dropsFields(Handler<?, ?> older) {
            return !older.encode(request)
                    .equals(schema.newest().handler(request).encode(request));
        }

        R result(ShardClient shard, AppendOutcome outcome) {
            Codec<R> results = Codec.of(handler.results()::encode, handler.results()::decode);
            Shards.checkAccepted(outcome);
            return TypedShard.of(shard, results, results).confirmedResultOf(outcome);
        }

        /** Returns the query with its shapes. */
        Bytes query() {
            return handler.withShapes(bytes);
        }

        /** Reads for a watch, and returns an answer that may be a refusal. */
        CompletableFuture<Bytes> read(UnaryOperator<ShardClient> watched) {
            Function<ShardClient, CompletableFuture<QueryResult>> ask =
                    shard -> watched.apply(shard).query(query(), ReadConsistency.LINEARIZABLE, preference);
            if (handler.kind() == Kind.QUERY_ALL && shards instanceof Shards.Routed routed) {
                return routed.router().readAll(ask).thenCompose(answers -> mergedAnswer(answers.values()));
            }
            return ask.apply(shards.at(this::routingKeys)).thenApply(QueryResult::value);
        }

        private CompletableFuture<Bytes> mergedAnswer(Collection<QueryResult> answers) {
            return CompletableFuture.completedFuture(answers)
                    .thenCompose(merge()::of)
                    .thenApply(merged -> QueryAnswers.of(handler.results().encode(merged)))
                    .exceptionallyCompose(failure -> failure.getCause() instanceof Refusal refusal
                            ? CompletableFuture.completedFuture(QueryAnswers.of(refusal, true))
                            : CompletableFuture.failedFuture(failure));
        }

        R answer(QueryResult answer) {
            return handler.results().decode(QueryAnswers.result(answer.value()));
        }

        ShardMerge<R> merge() {
            return new ShardMerge<>(handler, shards);
        }
    }
}
