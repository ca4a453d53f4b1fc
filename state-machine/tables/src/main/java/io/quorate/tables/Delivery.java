package io.quorate.tables;

import io.quorate.statemachine.app.Codec;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.tables.calls.TableService;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.wire.Catalog;
import io.quorate.tables.wire.EventDeletion;
import io.quorate.tables.wire.EventKey;
import io.quorate.tables.wire.Reserved;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.tables.wire.Reserved.RawRow;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.RejectReason;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Moves an outbox's events to a receiver in rounds. A round reads one page from each shard, passes it on, and deletes what was accepted in
 * the shard where it was read.
 *
 * <p>Events are stored by routing key and then by revision. A page always begins at the first pending event of a key, and the next page at
 * a later key, so a key gets at most one page in each sweep over a shard. An event is deleted only after it was accepted. So whichever
 * delivery reaches an event has passed, or can no longer see, all earlier ones of its key, and deliveries need no coordination.
 *
 * <p>One thread at a time may use it, and any may stop it.
 */
final class Delivery<E extends Record> {
    /** Beyond this many failed keys, further ones are tried again in each sweep. */
    private static final int MAX_FAILED_KEYS = 10_000;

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

    /** How far one shard has been read. */
    private static final class Sweep {
        Optional<Bytes> after = Optional.empty();

        /** Whether this sweep has left events that it could have delivered. */
        boolean leftSome;

        /** Whether a sweep has ended without that. */
        boolean complete;

        boolean handingOver;
    }

    private final Schema schema;
    private final Shards shards;
    private final Outbox<E> outbox;
    private final Function<Bytes, E> decoder;
    private final Receiver<E> receiver;
    private final Map<ShardId, Sweep> sweeps = new HashMap<>();
    private final Set<String> failedKeys = new HashSet<>();
    private Optional<Throwable> failure = Optional.empty();
    private boolean shapesAgree;
    private volatile boolean stopped;

    Delivery(Schema schema, Shards shards, Outbox<E> outbox, Receiver<E> receiver) {
        this.schema = schema;
        this.shards = shards;
        this.outbox = outbox;
        this.decoder = schema.forClients().events(outbox)::decode;
        this.receiver = receiver;
    }

    /** Delivers all pending events, and then throws the first failure, if any. */
    long deliverAll() {
        long delivered = 0;
        do {
            delivered += round();
        } while (!isComplete());
        if (failure.isEmpty()) {
            return delivered;
        } else if (failure.get() instanceof Error error) {
            throw error;
        }
        throw failure.get() instanceof RuntimeException unchecked
                ? unchecked
                : new UndeclaredThrowableException(failure.get());
    }

    /** Returns the number of events that were accepted. It throws only if a shard cannot be read, or declares the events differently. */
    long round() {
        if (!shapesAgree) {
            checkShapes(shards.queryEach(shard -> CheckedCommands.DESCRIBE).values().stream()
                    .map(answer -> CheckedCommands.catalogIn(answer.value()))
                    .max(Comparator.comparingInt(Catalog::version))
                    .orElseThrow());
        }
        Map<ShardId, Bytes> cursors = new HashMap<>();
        sweeps.forEach((shard, sweep) -> sweep.after.ifPresent(after -> cursors.put(shard, after)));
        Map<ShardId, Shards.Answer> reads = shards.queryEach(
                shard -> new Reserved.ReadEvents(outbox.name(), Optional.ofNullable(cursors.get(shard))).encode());
        sweeps.keySet().retainAll(reads.keySet());
        long delivered = 0;
        for (Map.Entry<ShardId, Shards.Answer> read : reads.entrySet()) {
            delivered += deliver(read.getValue(), sweeps.computeIfAbsent(read.getKey(), shard -> new Sweep()));
        }
        return delivered;
    }

    private int deliver(Shards.Answer read, Sweep sweep) {
        RawPage page = RawPage.CODEC.decode(read.value());
        Map<String, List<RawRow>> byKey = new LinkedHashMap<>();
        page.rows()
                .forEach(row -> byKey.computeIfAbsent(keyOf(row.key()), key -> new ArrayList<>())
                        .add(row));
        byKey.keySet().removeIf(failedKeys::contains);
        List<Bytes> accepted = offer(byKey).stream().map(RawRow::key).toList();
        boolean deleted = accepted.isEmpty() || delete(read.shard(), accepted, sweep);
        Optional<Bytes> next = page.next();
        sweep.leftSome |= deleted && next.filter(accepted::contains).isPresent();
        sweep.after = next.map(last -> EventKey.decode(last).endOfTurn());
        if (next.isEmpty()) {
            sweep.complete |= !sweep.leftSome;
            sweep.leftSome = false;
        }
        return accepted.size();
    }

    /** @throws Refusal if this client would read one field of an event as another */
    private void checkShapes(Catalog catalog) {
        Shape own = schema.forClients().firstShape(outbox);
        for (Catalog.OutboxInfo stored : catalog.outboxes()) {
            Optional<Refusal> mismatch = stored.name().equals(outbox.name())
                    ? Handler.mismatch(outbox, own, stored.event())
                    : Optional.empty();
            if (mismatch.isPresent()) {
                throw mismatch.get();
            }
        }
        shapesAgree = catalog.version() >= schema.version();
    }

    /** Returns the events that were accepted. A batch that fails is offered again key by key, so that a bad event holds up only its key. */
    private List<RawRow> offer(Map<String, List<RawRow>> byKey) {
        List<RawRow> all = byKey.values().stream().flatMap(List::stream).toList();
        if (receiver.batches() && byKey.size() > 1 && !stopped && pass(all).isEmpty()) {
            return all;
        }
        List<RawRow> accepted = new ArrayList<>();
        byKey.forEach((key, rows) -> {
            int size = receiver.batches() ? rows.size() : 1;
            for (int from = 0; from < rows.size() && !stopped; from += size) {
                List<RawRow> part = rows.subList(from, from + size);
                Optional<Throwable> thrown = pass(part);
                if (thrown.isPresent()) {
                    fail(key, thrown.get());
                    return;
                }
                accepted.addAll(part);
            }
        });
        return accepted;
    }

    /** Returns what the receiver has thrown. */
    private Optional<Throwable> pass(List<RawRow> rows) {
        try {
            receiver.code().accept(rows.stream().map(this::event).toList());
            return Optional.empty();
        } catch (Exception | Error e) { // A receiver in another JVM language can throw checked exceptions.
            return Optional.of(e);
        }
    }

    private Event<E> event(RawRow row) {
        EventKey id = EventKey.decode(row.key());
        return new Event<>(id.key(), id.revision(), id.position(), decoder.apply(row.row()));
    }

    private static String keyOf(Bytes eventKey) {
        return new TupleReader(eventKey).string();
    }

    private void fail(String key, Throwable cause) {
        failure = failure.or(() -> Optional.of(cause));
        if (failedKeys.size() < MAX_FAILED_KEYS) {
            failedKeys.add(key);
        }
    }

    /** Deletes events. Returns false if that has failed. */
    private boolean delete(ShardClient shard, List<Bytes> keys, Sweep sweep) {
        try {
            AppendOutcome outcome = TableService.await(new EventDeletion(
                            outbox.name(), command -> CompletableFuture.completedFuture(shard.appendAndWait(command)))
                    .delete(keys));
            if (isRejected(outcome, RejectReason.STANDBY) && !sweep.handingOver) {
                // It may be being split. The next round then waits for its halves, and gets these events again.
                sweep.handingOver = true;
                sweep.leftSome = true;
                sweep.complete = false;
                return false;
            }
            Shards.result(shard, outcome, Codec.UTF8);
            sweep.handingOver = false;
            return true;
        } catch (RuntimeException e) {
            keys.forEach(key -> fail(keyOf(key), e));
            return false;
        }
    }

    private static boolean isRejected(AppendOutcome outcome, RejectReason reason) {
        return outcome instanceof AppendOutcome.Rejected rejected && rejected.reason() == reason;
    }

    /** Returns true if each shard had a sweep that left only the events of failed keys. */
    boolean isComplete() {
        return sweeps.values().stream().allMatch(sweep -> sweep.complete);
    }

    void beginAgain() {
        sweeps.values().forEach(sweep -> sweep.complete = false);
    }

    /** Returns the first failure since {@link #retryFailedKeys}. */
    Optional<Throwable> failure() {
        return failure;
    }

    void retryFailedKeys() {
        failedKeys.clear();
        failure = Optional.empty();
    }

    Outbox<E> outbox() {
        return outbox;
    }

    void stop() {
        stopped = true;
    }

    boolean isStopped() {
        return stopped;
    }
}
