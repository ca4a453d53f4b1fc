package io.quorate.tables.calls;

import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.watch.QueryWatch;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.tables.calls.CallException.Reason;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.rows.CallJson;
import io.quorate.tables.wire.Catalog;
import io.quorate.tables.wire.EventDeletion;
import io.quorate.tables.wire.EventKey;
import io.quorate.tables.wire.Reserved;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.tables.wire.Reserved.RawRow;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * An outbox for one consumer that lacks the application's classes. It reads and deletes with the requests of a relay, and is safe for the same
 * reason: a page begins at the first pending event of a key, and only an acknowledgement deletes. This object only remembers whose turn it
 * is, so a consumer may continue with another one at any time. Thread-safe; it never blocks.
 */
public final class JsonOutbox {
    /** Returns the client of a shard. */
    public interface Reach extends Function<ShardId, CompletableFuture<ShardClient>> {}

    /** An event whose value is JSON. */
    public record Received(EventKey key, String value, String receipt) {}

    /** A watch that no request needs any more ends after this time. */
    private static final long WATCH_MILLIS = 20_000;

    /** The time between reads while a shard cannot be watched. */
    private static final long POLL_MILLIS = 200;

    private final ShardId source;
    private final String outbox;

    /** Where the next page of a shard continues, unless that is its start. */
    private final Map<ShardId, Bytes> cursors = new ConcurrentHashMap<>();

    /** Requests share these, or each event of a busy shard would leave one more watcher at every idle one. */
    private final Map<ShardId, CompletableFuture<Void>> arrivals = new ConcurrentHashMap<>();

    private volatile Optional<ShardId> lastAsked = Optional.empty();
    private volatile boolean declared;

    /**
     * @param source the route or shard that the consumer has named
     * @throws CallException if no outbox can have that name
     */
    public JsonOutbox(ShardId source, String outbox) {
        this.source = source;
        try {
            this.outbox = StoreKeys.checkedName(outbox);
        } catch (IllegalArgumentException e) {
            throw new CallException(Reason.UNKNOWN_REQUEST, "there is no such outbox: " + e.getMessage());
        }
    }

    /**
     * Returns the next page of the next shard that has events, or no events if none has any. It fails if no shard has the outbox.
     *
     * @param converter writes the JSON
     */
    public CompletableFuture<List<Received>> receive(List<ShardId> shards, Reach reach, Executor converter) {
        cursors.keySet().retainAll(shards);
        List<ShardId> turns = new ArrayList<>(shards);
        Collections.rotate(turns, -1 - lastAsked.map(shards::indexOf).orElse(-1));
        CompletableFuture<List<Received>> batch = CompletableFuture.completedFuture(List.of());
        for (ShardId shard : turns) {
            batch = batch.thenCompose(found ->
                    found.isEmpty() ? turnOf(shard, reach, converter) : CompletableFuture.completedFuture(found));
        }
        return batch.thenApply(found -> {
            if (!declared) {
                throw unknown();
            }
            return found;
        });
    }

    /** A shard that fails has had its turn too, so the next call begins with the others. */
    private CompletableFuture<List<Received>> turnOf(ShardId id, Reach reach, Executor converter) {
        lastAsked = Optional.of(id);
        return reach.apply(id)
                .thenCompose(shard -> page(shard, Optional.ofNullable(cursors.get(id)), false)
                        .thenCompose(rows -> rows.isEmpty() && declared
                                ? CompletableFuture.completedFuture(List.of())
                                : shape(shard)
                                        .thenApplyAsync(
                                                shape -> rows.stream()
                                                        .map(row -> received(id, shape.orElseThrow(this::unknown), row))
                                                        .toList(),
                                                converter)));
    }

    /** Continues after pages that had only another shard's events, and once more at the start if it has begun later. */
    private CompletableFuture<List<RawRow>> page(ShardClient shard, Optional<Bytes> after, boolean passedStart) {
        boolean whole = passedStart || after.isEmpty();
        return read(shard, new Reserved.ReadEvents(outbox, after)).thenCompose(answer -> {
            RawPage page = RawPage.CODEC.decode(answer);
            Optional<Bytes> next = page.next().map(last -> EventKey.decode(last).endOfTurn());
            cursors.compute(shard.id(), (id, old) -> next.orElse(null));
            return page.rows().isEmpty() && (next.isPresent() || !whole)
                    ? page(shard, next, whole)
                    : CompletableFuture.completedFuture(page.rows());
        });
    }

    /** The catalog is read after the page, so it has every field of these events. */
    private CompletableFuture<Optional<Shape>> shape(ShardClient shard) {
        return read(shard, new Reserved.Describe()).thenApply(answer -> {
            Optional<Shape> shape = TableService.DESCRIPTIONS.decode(answer).catalog().outboxes().stream()
                    .filter(stored -> stored.name().equals(outbox))
                    .map(Catalog.OutboxInfo::event)
                    .findAny();
            shape.ifPresent(found -> declared = true);
            return shape;
        });
    }

    /** Completes when a shard may have events. It never fails, because the next {@link #receive} meets the same cause. */
    public CompletableFuture<?> arrival(List<ShardId> shards, Reach reach) {
        return CompletableFuture.anyOf(
                shards.stream().map(shard -> arrival(shard, reach)).toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Void> arrival(ShardId id, Reach reach) {
        CompletableFuture<Void> arrival = new CompletableFuture<>();
        CompletableFuture<Void> running = arrivals.putIfAbsent(id, arrival);
        if (running != null) {
            return running;
        }
        CompletableFuture.completedFuture(id)
                .thenCompose(reach)
                .thenCompose(this::watch)
                .exceptionallyCompose(failure -> pause())
                .thenRun(() -> {
                    arrivals.remove(id);
                    arrival.complete(null);
                });
        return arrival;
    }

    /** Watches the first page. If that has only another shard's events, as it may until a split's trim, it says nothing about the rest. */
    private CompletableFuture<RawPage> watch(ShardClient shard) {
        Reserved first = new Reserved.ReadEvents(outbox, Optional.empty());
        QueryWatch<RawPage> pages =
                new QueryWatch<>(watched -> read(watched.apply(shard), first).thenApply(RawPage.CODEC::decode));
        return pages.next()
                .thenCompose(page -> {
                    if (!page.rows().isEmpty()) {
                        return CompletableFuture.completedFuture(page);
                    }
                    return page.next().isPresent()
                            ? pause()
                            : pages.next().completeOnTimeout(page, WATCH_MILLIS, TimeUnit.MILLISECONDS);
                })
                .whenComplete((page, failure) -> pages.close());
    }

    private static <T> CompletableFuture<T> pause() {
        return new CompletableFuture<T>().completeOnTimeout(null, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static CompletableFuture<Bytes> read(ShardClient shard, Reserved query) {
        return TableService.ofTables(
                        shard, shard.query(query.encode(), ReadConsistency.LINEARIZABLE, ReadPreference.PRIMARY))
                .thenApply(QueryResult::value);
    }

    private Received received(ShardId shard, Shape shape, RawRow row) {
        EventKey key = EventKey.decode(row.key());
        return new Received(key, CallJson.value(shape, row.row()), new Receipt(source, outbox, shard, key).text());
    }

    private CallException unknown() {
        return new CallException(
                Reason.UNKNOWN_REQUEST,
                source + " has no outbox " + CodecException.quote(outbox)
                        + "; a new one needs 'quorate shards upgrade'");
    }

    /**
     * Deletes each event in the shard where it was read or, if that has left the route, in the present shard of its key. It may be repeated.
     *
     * @return the outcome in each shard
     * @throws CallException if any text is not a receipt of this outbox, in which case nothing is deleted
     */
    public List<CompletableFuture<AppendOutcome>> acknowledge(
            List<String> receipts, List<ShardId> shards, Function<Bytes, ShardId> shardOfKey, Reach reach) {
        Map<ShardId, List<Bytes>> keys = new LinkedHashMap<>();
        for (String text : receipts) {
            Receipt receipt = Receipt.parse(text);
            if (!receipt.source().equals(source) || !receipt.outbox().equals(outbox)) {
                throw new CallException(
                        Reason.BAD_REQUEST,
                        "a receipt is from outbox " + receipt.outbox() + " of " + receipt.source()
                                + ", and can be acknowledged only there");
            }
            ShardId shard = shards.contains(receipt.shard())
                    ? receipt.shard()
                    : shardOfKey.apply(Bytes.utf8(receipt.event().key()));
            keys.computeIfAbsent(shard, any -> new ArrayList<>())
                    .add(receipt.event().encode());
        }
        return keys.keySet().stream()
                .map(id -> reach.apply(id)
                        .thenCompose(shard -> new EventDeletion(outbox, shard::append).delete(keys.get(id))))
                .toList();
    }
}
