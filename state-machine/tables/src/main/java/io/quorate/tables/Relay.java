package io.quorate.tables;

import io.quorate.statemachine.app.Codec;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.wire.Reserved;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.tables.wire.Reserved.RawRow;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.RejectReason;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers an outbox's events. They are stored by routing key and then by revision, and one is deleted only after the receiver has accepted
 * it. So any relay that reaches an event has passed, or can no longer see, all earlier ones of its key, and relays need no coordination.
 */
final class Relay<E extends Record> {
    private static final Logger log = LoggerFactory.getLogger(Relay.class);
    private static final long IDLE_MILLIS = 200;
    private static final long RETRY_MILLIS = 1000;

    /** A failure that lasts is logged once in this many attempts. */
    private static final int ATTEMPTS_PER_WARNING = 60;

    private final Shards shards;
    private final Outbox<E> outbox;
    private final Function<Bytes, E> decoder;
    private final Consumer<? super Event<E>> receiver;
    private volatile boolean stopped;

    Relay(Schema schema, Shards shards, Outbox<E> outbox, Consumer<? super Event<E>> receiver) {
        this.shards = shards;
        this.outbox = outbox;
        this.decoder = schema.forClients().events(outbox)::decode;
        this.receiver = Objects.requireNonNull(receiver, "receiver");
    }

    /** Passes once over all pending events. */
    long deliver() {
        long delivered = 0;
        Optional<Throwable> failure = Optional.empty();
        Optional<String> failedKey = Optional.empty();
        Optional<Bytes> after = Optional.empty();
        do {
            RawPage page = read(after);
            List<Bytes> accepted = new ArrayList<>();
            for (RawRow row : page.rows()) {
                TupleReader id = new TupleReader(row.key());
                String key = id.string();
                if (stopped || failedKey.equals(Optional.of(key))) {
                    continue;
                }
                try {
                    receiver.accept(new Event<>(key, id.integer(), (int) id.integer(), decoder.apply(row.row())));
                    accepted.add(row.key());
                } catch (Exception | Error e) { // A receiver in another JVM language can throw checked exceptions.
                    failedKey = Optional.of(key);
                    failure = failure.or(() -> Optional.of(e));
                }
            }
            acknowledge(accepted);
            delivered += accepted.size();
            after = page.next();
        } while (after.isPresent() && !stopped);
        if (failure.isPresent()) {
            if (failure.get() instanceof Error error) {
                throw error;
            }
            throw failure.get() instanceof RuntimeException unchecked
                    ? unchecked
                    : new UndeclaredThrowableException(failure.get());
        }
        return delivered;
    }

    /** Returns the events of all shards in order, as far as each shard was read. */
    private RawPage read(Optional<Bytes> after) {
        Bytes query = new Reserved.ReadEvents(outbox.name(), after).encode();
        List<RawPage> pages =
                shards.queryAllAndWait(query, ReadConsistency.LINEARIZABLE, ReadPreference.PRIMARY).stream()
                        .map(answer -> RawPage.CODEC.decode(answer.value()))
                        .toList();
        Optional<Bytes> end =
                pages.stream().flatMap(page -> page.next().stream()).min(Comparator.naturalOrder());
        return new RawPage(
                pages.stream()
                        .flatMap(page -> page.rows().stream())
                        .filter(row -> end.isEmpty() || row.key().compareTo(end.get()) <= 0)
                        .sorted(Comparator.comparing(RawRow::key))
                        .toList(),
                end);
    }

    /** If a split sends some keys to the wrong half, their events stay pending in the other one, and are only delivered again. */
    private void acknowledge(List<Bytes> keys) {
        keys.stream()
                .collect(Collectors.groupingBy(key -> shards.likelyShardOf(RoutingKeys.of(key, 0))))
                .values()
                .forEach(this::delete);
    }

    /** Deletes events of one shard, in several commands if one would exceed the node's limit. */
    private void delete(List<Bytes> keys) {
        ShardClient shard = shards.at(() -> List.of(RoutingKeys.of(keys.get(0), 0)));
        AppendOutcome outcome = shard.appendAndWait(new Reserved.Acknowledge(outbox.name(), keys).encode());
        if (outcome instanceof AppendOutcome.Rejected rejected
                && rejected.reason() == RejectReason.TOO_LARGE
                && keys.size() > 1) {
            delete(keys.subList(0, keys.size() / 2));
            delete(keys.subList(keys.size() / 2, keys.size()));
        } else {
            Shards.result(shard, outcome, Codec.UTF8);
        }
    }

    Relay<E> start(ScheduledExecutorService scheduler) {
        scheduler.execute(() -> run(scheduler, 0));
        return this;
    }

    void stop() {
        stopped = true;
    }

    private void run(ScheduledExecutorService scheduler, long failures) {
        if (stopped) {
            return;
        }
        long pauseMillis;
        try {
            pauseMillis = deliver() > 0 ? 0 : IDLE_MILLIS;
        } catch (RuntimeException | Error e) { // The scheduler would drop either without a word.
            if (failures % ATTEMPTS_PER_WARNING == 0 && !stopped) {
                log.warn("[{}] some events were not delivered; trying again every second", outbox, e);
            }
            runLater(scheduler, RETRY_MILLIS, failures + 1);
            return;
        }
        runLater(scheduler, pauseMillis, 0);
    }

    private void runLater(ScheduledExecutorService scheduler, long pauseMillis, long failures) {
        try {
            scheduler.schedule(() -> run(scheduler, failures), pauseMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            log.info("[{}] the relay ends, because its scheduler takes no more tasks", outbox);
        }
    }
}
