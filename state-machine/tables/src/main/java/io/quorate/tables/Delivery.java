package io.quorate.tables;

import io.quorate.statemachine.client.ShardClient;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.consumer.LeaseCommands;
import io.quorate.tables.consumer.LeaseTerms;
import io.quorate.tables.consumer.LeasedEvents;
import io.quorate.tables.consumer.OutboxConsumer;
import io.quorate.tables.wire.Catalog;
import io.quorate.tables.wire.OutboxRequests;
import io.quorate.tables.wire.Reserved.Description;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/** Connects an {@link OutboxConsumer} to a Java receiver. One thread at a time may use it, and any may stop it. */
final class Delivery<E extends Record> {
    /** A call of {@link #deliverAll} ends when this many keys have failed. */
    private static final int MAX_SKIPPED_KEYS = 100_000;

    /**
     * Where the events go.
     *
     * @param batches false to get each event in a list of its own
     */
    record Receiver<E>(Consumer<? super List<Event<E>>> code, boolean batches) {
        Receiver {
            Objects.requireNonNull(code, "receiver");
        }

        static <E> Receiver<E> ofEach(Consumer<? super Event<E>> code) {
            Objects.requireNonNull(code, "receiver");
            return new Receiver<>(events -> code.accept(events.get(0)), false);
        }
    }

    final Shards shards;
    final Outbox<E> outbox;
    final Function<Bytes, E> decoder;
    final Receiver<E> receiver;
    final LeaseTerms terms;
    final OutboxConsumer consumer;

    /** The keys that have failed, and that their shard does not pause. */
    final Set<String> skipped = ConcurrentHashMap.newKeySet();

    private final Shape ownShape;
    private volatile boolean stopped;

    Delivery(Schema schema, Shards shards, Outbox<E> outbox, Receiver<E> receiver, LeaseTerms terms) {
        this.shards = shards;
        this.outbox = outbox;
        this.decoder = schema.forClients().events(outbox)::decode;
        this.ownShape = schema.forClients().firstShape(outbox);
        this.receiver = receiver;
        this.terms = terms;
        this.consumer = new OutboxConsumer(outbox.name());
    }

    CompletableFuture<Optional<LeasedEvents>> receive(
            Map<ShardId, ShardClient> from, int maxEvents, long waitMillis, Executor executor) {
        return consumer.receive(
                List.copyOf(from.keySet()),
                shard -> CompletableFuture.completedFuture(from.get(shard)),
                new OutboxConsumer.Demand(
                        terms.withMaxEvents(maxEvents), waitMillis, skipped::contains, this::checkShapes, executor));
    }

    /** @throws Refusal if this client would read one field of an event as another */
    private void checkShapes(Description description) {
        for (Catalog.OutboxInfo stored : description.forClients().outboxes()) {
            if (stored.name().equals(outbox.name())) {
                Handler.mismatch(outbox, ownShape, stored.event()).ifPresent(mismatch -> {
                    throw mismatch;
                });
            }
        }
    }

    /** Delivers all ready events, and then throws the first failure, if any. The caller decides when to try again, so no attempt is counted. */
    long deliverAll() {
        List<Throwable> failures = new ArrayList<>();
        Set<ShardId> ended = new HashSet<>();
        long delivered = 0;
        Map<ShardId, ShardClient> left = shards.eachAndWait();
        while (!left.isEmpty() && skipped.size() < MAX_SKIPPED_KEYS) {
            Optional<LeasedEvents> events = receive(left, OutboxRequests.MAX_EVENTS, 0, Runnable::run)
                    .exceptionally(_ -> Optional.empty())
                    .join();
            if (events.isPresent()) {
                Handling<E> handling = new Handling<>(this, events.get());
                delivered += handling.run(Long.MAX_VALUE);
                handling.failure().filter(_ -> failures.isEmpty()).ifPresent(failures::add);
                skipped.addAll(handling.failedKeys());
                try {
                    handling.settle(false).join();
                } catch (CompletionException e) {
                    failures.add(e.getCause());
                    ended.add(events.get().shard().id());
                }
            }
            left.keySet().forEach(shard -> noteEnd(shard, ended, failures));
            left = shards.eachAndWait();
            left.keySet().removeAll(ended);
        }
        if (failures.isEmpty()) {
            return delivered;
        }
        throw switch (failures.getFirst()) {
            case Error error -> throw error;
            case RuntimeException unchecked -> unchecked;
            case Throwable checked -> new UndeclaredThrowableException(checked);
        };
    }

    /** A shard that is being split is no failure, because its halves come next. */
    private void noteEnd(ShardId shard, Set<ShardId> ended, List<Throwable> failures) {
        Optional<Throwable> failure = consumer.failureOf(shard);
        if (failure.isEmpty()) {
            if (consumer.hasSwept(shard) || consumer.hasFoundNone(shard)) {
                ended.add(shard);
            }
            return;
        }
        ended.add(shard);
        try {
            if (!LeaseCommands.isHandOver(failure.get())
                    || shards.awaitHandOver().contains(shard)) {
                failures.add(failure.get());
            }
        } catch (RuntimeException e) {
            failures.add(e);
        }
    }

    void stop() {
        stopped = true;
    }

    boolean isStopped() {
        return stopped;
    }
}
