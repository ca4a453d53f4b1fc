package io.quorate.tables;

import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.wire.Catalog;
import io.quorate.tables.wire.Reserved;
import io.quorate.tables.wire.Reserved.Description;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Sends a client's commands once their shapes agree with a shard's catalog. A command cannot carry its shapes as a query does, because its
 * bytes are logged, and identify it to an idempotency key. No build can change what a catalog holds, so one reading is enough unless the shard
 * has yet to reach the client's version. Thread-safe.
 */
final class CheckedCommands {
    static final Bytes DESCRIBE = new Reserved.Describe().encode();
    private static final TupleCodec<Description> DESCRIPTIONS =
            Codecs.NEWEST.lenient().of(Description.class);
    private static final long READ_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** @param mismatches the catalog's commands that this client declares differently */
    private record Reading(Map<String, Catalog.CommandInfo> mismatches, boolean lasting, long nanos) {}

    private final Schema schema;

    /** The calls that wait for each shard's catalog, in their order. Guarded by itself. */
    private final Map<ShardId, Queue<CompletableFuture<Optional<AppendOutcome>>>> waiting = new HashMap<>();

    private volatile Optional<Reading> last = Optional.empty();

    CheckedCommands(Schema schema) {
        this.schema = schema;
    }

    /** @throws Refusal if the shapes differ */
    AppendOutcome appendAndWait(Handler<?, ?> handler, ShardClient shard, Bytes command) {
        if (!isCurrent()) {
            try {
                learn(shard.queryAndWait(DESCRIBE, ReadConsistency.EVENTUAL, ReadPreference.PRIMARY));
            } catch (ReadUnavailableException | IllegalArgumentException e) {
                Optional<AppendOutcome> unsent = unsent(e);
                if (unsent.isPresent()) {
                    return unsent.get();
                }
            }
        }
        check(handler);
        return shard.appendAndWait(command);
    }

    /** The commands for one shard are sent in the order of the calls. The future fails with a {@link Refusal} if the shapes differ. */
    CompletableFuture<AppendOutcome> append(Handler<?, ?> handler, ShardClient shard, Bytes command) {
        ShardId id;
        try {
            id = shard.id();
        } catch (ReadUnavailableException noSingleShard) {
            return shard.append(command); // The route rejects it.
        }
        CompletableFuture<Optional<AppendOutcome>> ready = new CompletableFuture<>();
        CompletableFuture<AppendOutcome> outcome = ready.thenCompose(
                unsent -> unsent.map(CompletableFuture::completedFuture).orElseGet(() -> {
                    check(handler);
                    return shard.append(command);
                }));
        boolean first;
        boolean waits;
        synchronized (waiting) {
            first = !waiting.containsKey(id);
            waits = !first || !isCurrent();
            if (waits) {
                waiting.computeIfAbsent(id, any -> new ArrayDeque<>()).add(ready);
            }
        }
        if (!waits) {
            ready.complete(Optional.empty());
        } else if (first) {
            CompletableFuture.completedFuture(DESCRIBE)
                    .thenCompose(query -> shard.query(query, ReadConsistency.EVENTUAL, ReadPreference.PRIMARY))
                    .thenAccept(this::learn)
                    .whenComplete((done, failure) ->
                            release(id, Optional.ofNullable(failure).flatMap(this::unsent)));
        }
        return outcome;
    }

    private void release(ShardId shard, Optional<AppendOutcome> unsent) {
        while (true) {
            CompletableFuture<Optional<AppendOutcome>> next;
            synchronized (waiting) {
                next = waiting.get(shard).poll();
                if (next == null) {
                    waiting.remove(shard);
                    return;
                }
            }
            next.complete(unsent);
        }
    }

    private boolean isCurrent() {
        return last.filter(reading -> reading.lasting() || System.nanoTime() - reading.nanos() < READ_AGAIN_NANOS)
                .isPresent();
    }

    /** Reads the answer to {@link #DESCRIBE}. The catalog has the first names. */
    static Catalog catalogIn(Bytes answer) {
        return DESCRIPTIONS.decode(answer).forClients();
    }

    private void learn(QueryResult answer) {
        Catalog catalog = catalogIn(answer.value());
        Map<String, Catalog.CommandInfo> mismatches = catalog.commands().stream()
                .filter(command -> schema.forClients()
                        .findCommand(command.name())
                        .flatMap(handler -> handler.mismatch(command))
                        .isPresent())
                .collect(Collectors.toMap(Catalog.CommandInfo::name, command -> command));
        last = Optional.of(new Reading(mismatches, catalog.version() >= schema.version(), System.nanoTime()));
    }

    /** Returns the outcome of a command whose shard has not answered in time. After any other failure, the command gets its own rejection. */
    private Optional<AppendOutcome> unsent(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof ReadUnavailableException read
                        && (read.reason().retryable() || read.reason() == RejectReason.DEADLINE)
                ? Optional.of(new AppendOutcome.Rejected(read.reason(), read.getMessage(), read.owner()))
                : Optional.empty();
    }

    private void check(Handler<?, ?> handler) {
        Optional<Refusal> refusal =
                last.map(reading -> reading.mismatches().get(handler.name())).flatMap(handler::mismatch);
        if (refusal.isPresent()) {
            throw refusal.get();
        }
    }
}
