package io.quorate.tables;

import io.quorate.statemachine.client.trace.Tracing;
import io.quorate.tables.consumer.LeaseCommands;
import io.quorate.tables.consumer.LeasedEvents;
import io.quorate.tables.consumer.LeasedEvents.Item;
import io.quorate.tables.consumer.OutboxConsumer;
import io.quorate.tables.wire.EventKey;
import io.quorate.tables.wire.OutboxRequests.Extend;
import io.quorate.tables.wire.OutboxRequests.OnLease;
import io.quorate.tables.wire.OutboxRequests.Settle;
import io.quorate.tables.wire.OutboxRequests.Verdict;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.TraceParent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Passes the events of one lease to a receiver, and tells the shard what became of them. It extends the lease meanwhile, and begins no call of the
 * receiver once the lease may have run out. One thread at a time runs it.
 */
final class Handling<E extends Record> {
    /** A receiver that hangs loses its keys to other consumers after the longer of these times. */
    private static final long MAX_EXTENDED_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final int MAX_EXTENDED_LEASES = 20;

    private record Failure(EventKey event, Throwable cause) {}

    private final Delivery<E> delivery;
    private final LeasedEvents leased;
    private final long leaseNanos;
    private final List<EventKey> done = new ArrayList<>();
    private final Map<String, Failure> failed = new LinkedHashMap<>();
    private final List<EventKey> unhandled = new ArrayList<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile long validUntilNanos;

    Handling(Delivery<E> delivery, LeasedEvents leased) {
        this.delivery = delivery;
        this.leased = leased;
        this.leaseNanos = TimeUnit.MILLISECONDS.toNanos(delivery.terms.leaseMillis());
        this.validUntilNanos = leased.askedNanos() + leaseNanos;
        if (expires()) {
            extendLater();
        }
    }

    /** Returns false if the shard has no leases, or its time stands still. No pause would end there either. */
    boolean expires() {
        return leased.lease() != 0 && !OutboxConsumer.isStandIn(leased.shard());
    }

    private void extendLater() {
        ended.copy()
                .completeOnTimeout(null, leaseNanos / 3, TimeUnit.NANOSECONDS)
                .thenRun(() -> {
                    long longestNanos = Math.max(MAX_EXTENDED_NANOS, MAX_EXTENDED_LEASES * leaseNanos);
                    if (!ended.isDone() && System.nanoTime() - leased.askedNanos() < longestNanos) {
                        extend().whenComplete((_, _) -> extendLater());
                    }
                });
    }

    private CompletableFuture<Void> extend() {
        long askedNanos = System.nanoTime();
        return send(new Extend(delivery.outbox.name(), leased.lease(), delivery.terms.leaseMillis(), leased.keys()))
                .thenAccept(held -> validUntilNanos = held ? askedNanos + leaseNanos : askedNanos);
    }

    /**
     * Returns the number of events that the receiver has accepted. A batch that fails is offered again key by key, so that a bad event holds up only
     * its key.
     *
     * @param maxNanos the events that have not begun after this time are left to any consumer
     */
    int run(long maxNanos) {
        long startNanos = System.nanoTime();
        Map<String, List<Item>> byKey = leased.events().stream()
                .collect(Collectors.groupingBy(item -> item.key().key(), LinkedHashMap::new, Collectors.toList()));
        boolean batches = delivery.receiver.batches();
        if (batches && byKey.size() > 1 && mayCall() && pass(leased.events()).isEmpty()) {
            done.addAll(leased.keys());
            return done.size();
        }
        byKey.forEach((key, items) -> {
            int size = batches ? items.size() : 1;
            for (int from = 0; from < items.size(); from += size) {
                List<Item> part = items.subList(from, from + size);
                if (!mayCall() || System.nanoTime() - startNanos > maxNanos) {
                    unhandled.add(part.getFirst().key());
                    return;
                }
                Optional<Throwable> thrown = pass(part);
                if (thrown.isPresent()) {
                    failed.put(key, new Failure(part.getFirst().key(), thrown.get()));
                    return;
                }
                part.forEach(item -> done.add(item.key()));
            }
        });
        return done.size();
    }

    private boolean mayCall() {
        return !delivery.isStopped() && (!expires() || System.nanoTime() - validUntilNanos < 0);
    }

    /** Returns what the receiver, or the decoding of an event, has thrown. */
    private Optional<Throwable> pass(List<Item> items) {
        try {
            List<Event<E>> events = items.stream().map(this::event).toList();
            Tracing.continuing(
                    events.size() == 1 ? events.getFirst().traceparent().flatMap(TraceParent::parse) : Optional.empty(),
                    () -> delivery.receiver.code().accept(events));
            return Optional.empty();
        } catch (Exception | Error e) { // A receiver in another JVM language can throw checked exceptions.
            return Optional.of(e);
        }
    }

    private Event<E> event(Item item) {
        EventKey key = item.key();
        E value = delivery.decoder.apply(item.stored().value());
        return new Event<>(
                key.key(),
                key.revision(),
                key.position(),
                value,
                item.id(),
                item.attempt(),
                item.stored().header().traceparent());
    }

    /** Returns the number of events that the receiver has accepted or failed at. */
    int handled() {
        return done.size() + failed.size();
    }

    Optional<Throwable> failure() {
        return failed.values().stream().map(Failure::cause).findFirst();
    }

    Set<String> failedKeys() {
        return failed.keySet();
    }

    /**
     * Deletes the accepted events, and after that ends the lease of the other keys.
     *
     * @param countsFailures false to give the failed events back without a pause
     */
    CompletableFuture<?> settle(boolean countsFailures) {
        ended.complete(null);
        List<Settle> rest = new ArrayList<>();
        List<EventKey> released = new ArrayList<>(unhandled);
        for (Failure failure : failed.values()) {
            if (countsFailures) {
                rest.add(command(Verdict.FAILED, List.of(failure.event()), String.valueOf(failure.cause())));
            } else {
                released.add(failure.event());
            }
        }
        rest.add(command(Verdict.RELEASED, released, ""));
        return send(command(Verdict.DONE, done, ""))
                .thenCompose(_ -> all(rest.stream().map(this::send).toList()));
    }

    private Settle command(Verdict verdict, List<EventKey> events, String reason) {
        return LeaseCommands.settle(delivery.outbox.name(), leased.lease(), verdict, events, reason);
    }

    /** Sends a command to the shard of the lease or, if that has been split, to the present shard of each key. */
    private CompletableFuture<Boolean> send(OnLease command) {
        return LeaseCommands.send(leased.shard(), command)
                .exceptionallyCompose(failure -> !LeaseCommands.isHandOver(failure)
                        ? CompletableFuture.failedFuture(failure)
                        : all(command.events().stream().collect(Collectors.groupingBy(EventKey::key)).values().stream()
                                .map(events -> LeaseCommands.send(
                                        delivery.shards.at(() -> List.of(
                                                Bytes.utf8(events.getFirst().key()))),
                                        command.with(events)))
                                .toList()));
    }

    private static CompletableFuture<Boolean> all(List<CompletableFuture<Boolean>> answers) {
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> answers.stream().allMatch(CompletableFuture::join));
    }
}
