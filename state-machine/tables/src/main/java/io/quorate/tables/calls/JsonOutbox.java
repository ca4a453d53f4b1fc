package io.quorate.tables.calls;

import io.quorate.tables.calls.CallException.Reason;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.consumer.LeaseCommands;
import io.quorate.tables.consumer.LeaseTerms;
import io.quorate.tables.consumer.LeasedEvents;
import io.quorate.tables.consumer.OutboxConsumer;
import io.quorate.tables.consumer.OutboxConsumer.Reach;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.rows.CallJson;
import io.quorate.tables.wire.Catalog;
import io.quorate.tables.wire.EventKey;
import io.quorate.tables.wire.OutboxRequests;
import io.quorate.tables.wire.OutboxRequests.Extend;
import io.quorate.tables.wire.OutboxRequests.OnLease;
import io.quorate.tables.wire.OutboxRequests.Verdict;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Connects an {@link OutboxConsumer} to a program that lacks the application's classes. Events become JSON, and a {@link Receipt} stands for their
 * lease, so the program may continue at any node. Thread-safe; it never blocks.
 */
public final class JsonOutbox {
    /** An event whose value is JSON. */
    public record Received(
            EventKey key, String id, int attempt, Optional<String> traceparent, String value, String receipt) {}

    /** The present shards of the route or shard that the consumer has named. */
    public record Source(List<ShardId> shards, Function<Bytes, ShardId> shardOfKey, Reach reach) {}

    private record Lease(ShardId shard, long number) {}

    private final ShardId name;
    private final String outbox;
    private final OutboxConsumer consumer;
    private volatile boolean declared;

    /**
     * @param name the route or shard that the consumer has named
     * @throws CallException if no outbox can have that name
     */
    public JsonOutbox(ShardId name, String outbox) {
        this.name = name;
        try {
            this.outbox = StoreKeys.checkedName(outbox);
        } catch (IllegalArgumentException e) {
            throw new CallException(Reason.UNKNOWN_REQUEST, "there is no such outbox: " + e.getMessage());
        }
        this.consumer = new OutboxConsumer(outbox);
    }

    /**
     * Returns the events of one lease, or none after the wait. It fails if no shard has the outbox.
     *
     * @param executor writes the JSON
     */
    public CompletableFuture<List<Received>> receive(
            Source source, LeaseTerms terms, long waitMillis, Executor executor) {
        long firstMillis = declared ? waitMillis : 0;
        OutboxConsumer.Demand demand = new OutboxConsumer.Demand(terms, firstMillis, _ -> false, _ -> {}, executor);
        return consumer.receive(source.shards(), source.reach(), demand)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        LeaseCommands.cause(failure) instanceof IllegalArgumentException rejection
                                ? TableService.noTables(name, rejection)
                                : failure))
                .thenComposeAsync(
                        leased -> {
                            declared = leased.isPresent() || !consumer.isUnknownTo(source.shards());
                            if (!declared) {
                                throw unknown();
                            }
                            return leased.isEmpty() && firstMillis < waitMillis
                                    ? receive(source, terms, waitMillis, executor)
                                    : CompletableFuture.completedFuture(
                                            leased.map(this::convert).orElse(List.of()));
                        },
                        executor);
    }

    private List<Received> convert(LeasedEvents leased) {
        Shape shape = leased.description().catalog().outboxes().stream()
                .filter(stored -> stored.name().equals(outbox))
                .map(Catalog.OutboxInfo::event)
                .findAny()
                .orElseThrow(this::unknown);
        return leased.events().stream()
                .map(item -> new Received(
                        item.key(),
                        item.id(),
                        item.attempt(),
                        item.stored().header().traceparent(),
                        CallJson.value(shape, item.stored().value()),
                        new Receipt(name, outbox, leased.shard().id(), item.key(), leased.lease()).text()))
                .toList();
    }

    private CallException unknown() {
        return new CallException(
                Reason.UNKNOWN_REQUEST,
                name + " has no outbox " + CodecException.quote(outbox) + "; a new one needs 'quorate shards upgrade'");
    }

    /**
     * Settles each event in the shard where it was read or, if that has left the route, in the present shard of its key. It may be repeated.
     *
     * @return a future for each lease
     * @throws CallException if any text is not a receipt of this outbox, in which case nothing is settled
     */
    public List<CompletableFuture<Boolean>> settle(
            Source source, List<String> receipts, Verdict verdict, String reason) {
        return send(source, receipts, (lease, events) -> LeaseCommands.settle(outbox, lease, verdict, events, reason));
    }

    /** Extends leases as {@link #settle} settles them. A future has false if its lease has lost a key. */
    public List<CompletableFuture<Boolean>> extend(Source source, List<String> receipts, long leaseMillis) {
        return send(source, receipts, (lease, events) -> new Extend(outbox, lease, leaseMillis, events));
    }

    /** Asks each shard to send the rows of a captured table again. */
    public List<CompletableFuture<Boolean>> resendRows(Source source) {
        Bytes command = new OutboxRequests.ResendRows(outbox).encode();
        return source.shards().stream()
                .map(id -> source.reach()
                        .apply(id)
                        .thenCompose(shard -> LeaseCommands.append(shard, command))
                        .thenApply(_ -> true))
                .toList();
    }

    private List<CompletableFuture<Boolean>> send(
            Source source, List<String> receipts, BiFunction<Long, List<EventKey>, OnLease> command) {
        Map<Lease, List<EventKey>> leases = new LinkedHashMap<>();
        for (String text : receipts) {
            Receipt receipt = Receipt.parse(text);
            if (!receipt.source().equals(name) || !receipt.outbox().equals(outbox)) {
                throw new CallException(
                        Reason.BAD_REQUEST,
                        "a receipt is from outbox " + receipt.outbox() + " of " + receipt.source()
                                + ", and can be used only there");
            }
            ShardId shard = source.shards().contains(receipt.shard())
                    ? receipt.shard()
                    : source.shardOfKey().apply(Bytes.utf8(receipt.event().key()));
            leases.computeIfAbsent(new Lease(shard, receipt.lease()), _ -> new ArrayList<>())
                    .add(receipt.event());
        }
        return leases.keySet().stream()
                .map(lease -> source.reach()
                        .apply(lease.shard())
                        .thenCompose(
                                shard -> LeaseCommands.send(shard, command.apply(lease.number(), leases.get(lease)))))
                .toList();
    }
}
