package io.quorate.tables;

import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.wire.Catalog;
import io.quorate.tables.wire.FullForm;
import io.quorate.tables.wire.Reserved;
import io.quorate.tables.wire.Reserved.Description;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Sends a client's commands once their shapes agree with a shard's catalog. A command cannot carry its shapes as a query does, because its
 * bytes are logged, and identify it to an idempotency key. No build can change what a catalog holds, so one reading for each shard is enough unless it
 * has yet to reach the client's version. Thread-safe.
 */
final class CheckedCommands {
    static final Bytes DESCRIBE = new Reserved.Describe().encode();
    private static final TupleCodec<Description> DESCRIPTIONS =
            Codecs.NEWEST.lenient().of(Description.class);
    private static final long READ_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * @param version of the shard's schema
     * @param mismatches the catalog's commands that this client declares differently
     */
    private record Reading(int version, Map<String, Catalog.CommandInfo> mismatches, long nanos) {}

    /** One command, which has a short form and perhaps {@linkplain FullForm full forms}. */
    interface Command {
        Handler<?, ?> handler();

        List<Bytes> routingKeys();

        Bytes shortForm();

        /** Returns the form with each field that both this client and a version know, or the short form if there is none. */
        Bytes fullForm(int version);
    }

    private final Schema schema;
    private final CallOrder order = new CallOrder();
    private final Map<ShardId, Reading> readings = new ConcurrentHashMap<>();

    /** The queries for catalogs that are on their way. Each ends with the outcome of its commands if they must not be sent. */
    private final Map<ShardId, CompletableFuture<Optional<AppendOutcome>>> queries = new ConcurrentHashMap<>();

    CheckedCommands(Schema schema) {
        this.schema = schema;
    }

    /** @throws Refusal if the shapes differ */
    AppendOutcome appendAndWait(Command command, ShardClient shard) {
        if (order.holdsBack(command.routingKeys())) {
            order.released(command.routingKeys()).join();
        }
        Optional<ShardId> id = idOf(shard);
        if (id.isPresent() && !isCurrent(id.get())) {
            try {
                learn(id.get(), shard.queryAndWait(DESCRIBE, ReadConsistency.EVENTUAL, ReadPreference.PRIMARY));
            } catch (ReadUnavailableException | IllegalArgumentException e) {
                Optional<AppendOutcome> unsent = unsent(e);
                if (unsent.isPresent()) {
                    return unsent.get();
                }
            }
        }
        id.map(readings::get).ifPresent(reading -> check(command.handler(), reading));
        AppendOutcome first = shard.appendAndWait(command.shortForm());
        Optional<Bytes> full;
        try {
            full = FullForm.mayHelp(first)
                    ? otherForm(command, command.shortForm(), shard.queryAndWait(DESCRIBE))
                    : Optional.empty();
        } catch (ReadUnavailableException | IllegalArgumentException noCatalog) {
            full = Optional.empty();
        }
        return full.map(shard::appendAndWait).orElse(first);
    }

    /**
     * The commands for one routing key are sent in the order of the calls. The future fails with a {@link Refusal} if the shapes differ.
     *
     * @param keyed true if it has an idempotency key
     */
    CompletableFuture<AppendOutcome> append(Command command, ShardClient shard, boolean keyed) {
        Optional<ShardId> found = idOf(shard);
        if (found.isEmpty()) {
            return shard.append(command.shortForm()); // The route rejects it.
        }
        ShardId id = found.get();
        List<Bytes> keys = command.routingKeys();
        List<Bytes> ofShard = List.of(Bytes.utf8(id.value()));
        // A second attempt would come after the later commands, unless they wait for the outcome.
        boolean mayBeRepeated = (keyed || !hasClientsVersion(id))
                && !command.fullForm(schema.version()).equals(command.shortForm());
        if (!mayBeRepeated && isCurrent(id) && !order.holdsBack(keys) && !order.holdsBack(ofShard)) {
            return send(command, shard, id, keyed);
        }
        CompletableFuture<Void> registered = new CompletableFuture<>();
        CompletableFuture<Optional<AppendOutcome>> catalog = catalog(shard, id);
        CompletableFuture<AppendOutcome> outcome;
        synchronized (order) {
            CompletableFuture<Void> turn = CompletableFuture.allOf(registered, catalog, order.released(ofShard));
            CompletableFuture<CompletableFuture<AppendOutcome>> sent = turn.thenCombine(
                    order.released(keys),
                    (ready, released) -> catalog.join()
                            .map(CompletableFuture::completedFuture)
                            .orElseGet(() -> send(command, shard, id, keyed)));
            outcome = sent.thenCompose(Function.identity());
            // Other keys do not wait for the outcome of this key's earlier command.
            order.hold(ofShard, order.holdsBack(keys) ? turn : sent);
            order.hold(keys, mayBeRepeated ? outcome : sent);
        }
        registered.complete(null);
        return outcome;
    }

    /**
     * Sends the full form if the shard's version is known, so that the shard has no reason to ask for it after it has applied later commands.
     * A command with an idempotency key begins with the short form, which every client and version can repeat.
     */
    private CompletableFuture<AppendOutcome> send(Command command, ShardClient shard, ShardId id, boolean keyed) {
        Optional<Reading> reading = Optional.ofNullable(readings.get(id));
        Bytes form;
        try {
            reading.ifPresent(known -> check(command.handler(), known));
            form = reading.filter(known -> !keyed)
                    .map(known -> command.fullForm(known.version()))
                    .orElse(command.shortForm());
        } catch (Refusal mismatch) {
            return CompletableFuture.failedFuture(mismatch);
        }
        return shard.append(form).thenCompose(first -> {
            if (first instanceof AppendOutcome.Rejected rejected
                    && rejected.reason() == RejectReason.INVALID
                    && !form.equals(command.shortForm())) {
                readings.remove(id); // The shard may have gone back to an earlier version.
            }
            return FullForm.after(
                    first,
                    () -> shard.query(DESCRIBE, ReadConsistency.LINEARIZABLE, ReadPreference.PRIMARY)
                            .thenApply(description -> otherForm(command, form, description)),
                    shard::append);
        });
    }

    private static Optional<Bytes> otherForm(Command command, Bytes sent, QueryResult description) {
        return Optional.of(command.fullForm(catalogIn(description.value()).version()))
                .filter(full -> !full.equals(sent));
    }

    /** A handle of a route has no single shard if the route divides its keys. */
    private static Optional<ShardId> idOf(ShardClient shard) {
        try {
            return Optional.of(shard.id());
        } catch (ReadUnavailableException noSingleShard) {
            return Optional.empty();
        }
    }

    private CompletableFuture<Optional<AppendOutcome>> catalog(ShardClient shard, ShardId id) {
        if (isCurrent(id)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        CompletableFuture<Optional<AppendOutcome>> own = new CompletableFuture<>();
        CompletableFuture<Optional<AppendOutcome>> running = queries.putIfAbsent(id, own);
        if (running != null) {
            return running;
        }
        CompletableFuture.completedFuture(DESCRIBE)
                .thenCompose(query -> shard.query(query, ReadConsistency.EVENTUAL, ReadPreference.PRIMARY))
                .thenAccept(answer -> learn(id, answer))
                .whenComplete((done, failure) -> {
                    queries.remove(id);
                    own.complete(Optional.ofNullable(failure).flatMap(this::unsent));
                });
        return own;
    }

    private boolean hasClientsVersion(ShardId shard) {
        Reading reading = readings.get(shard);
        return reading != null && reading.version() >= schema.version();
    }

    private boolean isCurrent(ShardId shard) {
        Reading reading = readings.get(shard);
        return reading != null
                && (reading.version() >= schema.version() || System.nanoTime() - reading.nanos() < READ_AGAIN_NANOS);
    }

    /** Reads the answer to {@link #DESCRIBE}. The catalog has the first names. */
    static Catalog catalogIn(Bytes answer) {
        return DESCRIPTIONS.decode(answer).forClients();
    }

    private void learn(ShardId shard, QueryResult answer) {
        Catalog catalog = catalogIn(answer.value());
        Map<String, Catalog.CommandInfo> mismatches = catalog.commands().stream()
                .filter(command -> schema.forClients()
                        .findCommand(command.name())
                        .flatMap(handler -> handler.mismatch(command))
                        .isPresent())
                .collect(Collectors.toMap(Catalog.CommandInfo::name, command -> command));
        readings.put(shard, new Reading(catalog.version(), mismatches, System.nanoTime()));
    }

    /** Returns the outcome of a command whose shard has not answered in time. After any other failure, the command gets its own rejection. */
    private Optional<AppendOutcome> unsent(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof ReadUnavailableException read
                        && (read.reason().retryable() || read.reason() == RejectReason.DEADLINE)
                ? Optional.of(new AppendOutcome.Rejected(read.reason(), read.getMessage(), read.owner()))
                : Optional.empty();
    }

    private static void check(Handler<?, ?> handler, Reading reading) {
        Optional<Refusal> refusal =
                Optional.ofNullable(reading.mismatches().get(handler.name())).flatMap(handler::mismatch);
        if (refusal.isPresent()) {
            throw refusal.get();
        }
    }
}
