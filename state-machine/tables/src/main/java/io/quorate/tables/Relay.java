package io.quorate.tables;

import io.quorate.statemachine.client.ShardClient;
import io.quorate.tables.consumer.LeaseCommands;
import io.quorate.tables.consumer.LeasedEvents;
import io.quorate.tables.wire.OutboxRequests;
import io.quorate.topology.ShardId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link Delivery} going. Only the receiver takes the scheduler's time, so that several relays can share a thread. Its steps run one after the
 * other.
 */
final class Relay<E extends Record> {
    private static final Logger log = LoggerFactory.getLogger(Relay.class);

    /** A route's new shards are found after at most this time. */
    private static final long WAIT_MILLIS = 1000;

    private static final long RETRY_MILLIS = 1000;

    /** A relay of single events leases as many as it handles in this time, which leaves the others to further relays. */
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** It waits this long for a shard to settle a lease, and then continues with the other shards. */
    private static final long SETTLE_MILLIS = 1000;

    /** A failure that lasts is logged once in this time. */
    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Delivery<E> delivery;
    private final ScheduledExecutorService scheduler;
    private volatile CompletableFuture<?> receiving = CompletableFuture.completedFuture(null);
    private volatile long nextWarningNanos = System.nanoTime();
    private long nextRetryNanos = System.nanoTime();
    private int maxEvents;

    private Relay(Delivery<E> delivery, ScheduledExecutorService scheduler) {
        this.delivery = delivery;
        this.scheduler = scheduler;
        this.maxEvents = delivery.receiver.batches() ? OutboxRequests.MAX_EVENTS : 1;
    }

    static <E extends Record> Relay<E> start(Delivery<E> delivery, ScheduledExecutorService scheduler) {
        Relay<E> relay = new Relay<>(delivery, scheduler);
        scheduler.execute(() -> relay.guarded(relay::ask));
        return relay;
    }

    void stop() {
        delivery.stop();
        receiving.cancel(false);
    }

    /** Returns false if the relay has ended. */
    private boolean schedule(Runnable step, long millis) {
        try {
            scheduler.schedule(() -> guarded(step), millis, TimeUnit.MILLISECONDS);
            return true;
        } catch (RejectedExecutionException e) {
            log.info("[{}] the relay ends, because its scheduler takes no more tasks", delivery.outbox);
            return false;
        }
    }

    private void guarded(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | Error e) { // The scheduler would drop either without a word.
            retry(e);
        }
    }

    private void retry(Throwable failure) {
        if (!delivery.isStopped()) {
            warn(failure);
            schedule(this::ask, RETRY_MILLIS);
        }
    }

    private void ask() {
        if (delivery.isStopped()) {
            return;
        }
        if (System.nanoTime() - nextRetryNanos >= 0) {
            delivery.skipped.clear();
            nextRetryNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS);
        }
        delivery.shards.each().thenCompose(this::receive).whenComplete((events, failure) -> {
            if (failure != null) {
                retry(failure);
            } else if (events.isEmpty()) {
                schedule(this::ask, 0);
            } else {
                Handling<E> handling = new Handling<>(delivery, events.get());
                if (!schedule(() -> handle(handling), 0)) {
                    delivery.stop();
                    handling.run(0);
                    handling.settle(false);
                }
            }
        });
    }

    private CompletableFuture<Optional<LeasedEvents>> receive(Map<ShardId, ShardClient> shards) {
        shards.keySet()
                .forEach(shard -> delivery.consumer
                        .failureOf(shard)
                        .filter(failure -> !LeaseCommands.isHandOver(failure))
                        .ifPresent(this::warn));
        CompletableFuture<Optional<LeasedEvents>> events = delivery.receive(shards, maxEvents, WAIT_MILLIS, scheduler);
        receiving = events;
        return events;
    }

    private void handle(Handling<E> handling) {
        long startNanos = System.nanoTime();
        boolean batches = delivery.receiver.batches();
        handling.run(batches ? Long.MAX_VALUE : 4 * TURN_NANOS);
        if (!batches) {
            long fitting = handling.handled() * TURN_NANOS / Math.max(1, System.nanoTime() - startNanos);
            maxEvents = Math.clamp(fitting, 1, OutboxRequests.MAX_EVENTS);
        }
        handling.failure().ifPresent(this::warn);
        if (!handling.expires()) {
            delivery.skipped.addAll(handling.failedKeys());
        }
        handling.settle(handling.expires())
                .handle((_, failure) -> {
                    Optional.ofNullable(failure).ifPresent(this::warn);
                    return failure == null ? 0 : RETRY_MILLIS;
                })
                .completeOnTimeout(0L, SETTLE_MILLIS, TimeUnit.MILLISECONDS)
                .thenAccept(pauseMillis -> schedule(this::ask, pauseMillis));
    }

    private void warn(Throwable failure) {
        if (System.nanoTime() - nextWarningNanos >= 0 && !delivery.isStopped()) {
            nextWarningNanos = System.nanoTime() + WARNING_NANOS;
            log.warn(
                    "[{}] some events were not delivered, and will be tried again",
                    delivery.outbox,
                    LeaseCommands.cause(failure));
        }
    }
}
