package io.quorate.tables;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a {@link Delivery} going on a scheduler. Each task is one round, so that several relays can share a thread. */
final class Relay {
    private static final Logger log = LoggerFactory.getLogger(Relay.class);
    private static final long IDLE_MILLIS = 200;
    private static final long RETRY_MILLIS = 1000;

    /** A failure that lasts is logged once in this time. */
    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Delivery<?> delivery;
    private final ScheduledExecutorService scheduler;
    private long nextRetryNanos = System.nanoTime();
    private long nextWarningNanos = nextRetryNanos;
    private boolean progressed;

    private Relay(Delivery<?> delivery, ScheduledExecutorService scheduler) {
        this.delivery = delivery;
        this.scheduler = scheduler;
    }

    static Relay start(Delivery<?> delivery, ScheduledExecutorService scheduler) {
        Relay relay = new Relay(delivery, scheduler);
        scheduler.execute(relay::run);
        return relay;
    }

    void stop() {
        delivery.stop();
    }

    private void run() {
        if (delivery.isStopped()) {
            return;
        }
        long pauseMillis;
        try {
            pauseMillis = round();
        } catch (RuntimeException | Error e) { // The scheduler would drop either without a word.
            warn(e);
            pauseMillis = RETRY_MILLIS;
        }
        try {
            scheduler.schedule(this::run, pauseMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            log.info("[{}] the relay ends, because its scheduler takes no more tasks", delivery.outbox());
        }
    }

    /** Returns the pause before the next round. A key that has failed waits for its retry, while the others go on. */
    private long round() {
        if (System.nanoTime() - nextRetryNanos >= 0) {
            delivery.retryFailedKeys();
            nextRetryNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS);
        }
        progressed |= delivery.round() > 0;
        delivery.failure().ifPresent(this::warn);
        if (!delivery.isComplete()) {
            return 0;
        }
        delivery.beginAgain();
        long pauseMillis = progressed ? 0 : IDLE_MILLIS;
        progressed = false;
        return pauseMillis;
    }

    private void warn(Throwable failure) {
        if (System.nanoTime() - nextWarningNanos >= 0 && !delivery.isStopped()) {
            nextWarningNanos = System.nanoTime() + WARNING_NANOS;
            log.warn("[{}] some events were not delivered; trying again every second", delivery.outbox(), failure);
        }
    }
}
