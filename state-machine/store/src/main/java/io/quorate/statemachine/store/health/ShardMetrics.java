package io.quorate.statemachine.store.health;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.Histogram;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import io.quorate.statemachine.store.hosted.RecentFailures;
import io.quorate.statemachine.store.hosted.ShardShipping.Receiver;
import io.quorate.statemachine.store.hosted.ShipProgress;
import io.quorate.statemachine.store.metrics.BucketTimer;
import io.quorate.statemachine.store.metrics.MetricName;
import io.quorate.statemachine.store.metrics.RecentReservoir;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.RejectReason;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What a replica measures of itself, with the label {@code shard}. Updated once a batch, never once a record, but for what is
 * refused. Thread-safe. The registry ends with the replica.
 */
public final class ShardMetrics {
    private static final String SLOT = "slot";

    private final MetricRegistry registry = new MetricRegistry();
    private final ShardId shard;
    private final Histogram batchRecords;
    private final Histogram batchBytes;
    private final Timer answer;
    private final Timer apply;
    private final Timer readProbe;
    private final Timer checkpoint;
    private final Timer standby;
    private final Counter promotions;
    private final RecentFailures failures = new RecentFailures();
    private final Map<RejectReason, Counter> rejects = new EnumMap<>(RejectReason.class);
    /** By {@link System#nanoTime}: of the last checkpoint, or of opening. */
    private volatile long checkpointNanos = System.nanoTime();

    public ShardMetrics(ShardId shard) {
        this.shard = shard;
        this.batchRecords = registry.register(name("batch.records"), new Histogram(new RecentReservoir()));
        this.batchBytes = registry.register(name("batch.bytes"), new Histogram(new RecentReservoir()));
        this.answer = timer("batch.answer");
        this.apply = timer("apply");
        this.readProbe = timer("read.probe");
        this.checkpoint = timer("checkpoint");
        this.standby = timer("standby.answer");
        this.promotions = registry.counter(name("standby.promotions"));
        for (RejectReason reason : RejectReason.values()) {
            if (reason == RejectReason.PERMISSION_DENIED) {
                continue; // Such a request never reaches a shard.
            }
            String label = reason.name().toLowerCase(Locale.ROOT);
            rejects.put(
                    reason,
                    registry.counter(metric("rejects").with("reason", label).toString()));
        }
        gauge("checkpoint.age.seconds", () -> TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - checkpointNanos));
    }

    private MetricName metric(String name) {
        return MetricName.of("quorate." + name).with("shard", shard.value());
    }

    private String name(String name) {
        return metric(name).toString();
    }

    private Timer timer(String name) {
        return registry.register(name(name), new BucketTimer());
    }

    /** Adds times that somebody else takes. */
    public void add(String name, Timer timer) {
        registry.register(name(name), timer);
    }

    /** Adds a number that is looked at when it is asked for. */
    public void gauge(String name, Supplier<Number> value) {
        registry.register(name(name), (Gauge<Number>) value::get);
    }

    /** Shows how the log of a slot comes to its receiver, with the label {@code slot}, of which a shard has 64 at most. */
    public synchronized void sending(String slot, Receiver receiver, Supplier<ShipProgress> progress) {
        sendingEnded(slot);
        long begin = System.nanoTime();
        Map<String, Function<ShipProgress, Number>> numbers = new HashMap<>();
        numbers.put("lag.entries", ShipProgress::lagEntries);
        numbers.put("lag.bytes", ShipProgress::lagBytes);
        numbers.put(
                receiver == Receiver.ARCHIVE ? "age.seconds" : "lag.seconds",
                now -> seconds(now.lag().orElse(Duration.ofNanos(System.nanoTime() - begin))));
        numbers.put("sent.bytes.total", ShipProgress::sentBytes);
        numbers.put("failures.total", ShipProgress::failures);
        numbers.put("problems", now -> now.problem().isPresent() ? 1 : 0);
        String family = receiver.name().toLowerCase(Locale.ROOT) + ".";
        numbers.forEach((name, number) -> registry.<Gauge<?>>register(
                metric(family + name).with(SLOT, slot).toString(), () -> number.apply(progress.get())));
    }

    public synchronized void sendingEnded(String slot) {
        registry.removeMatching(
                (name, metric) -> slot.equals(MetricName.parse(name).labels().get(SLOT)));
    }

    public static double seconds(Duration time) {
        return time.toNanos() / 1e9;
    }

    public MetricRegistry registry() {
        return registry;
    }

    /** A batch is handed to consensus. */
    public void submitted(int records, int bytes) {
        batchRecords.update(records);
        batchBytes.update(bytes);
    }

    /** The appends of a batch are answered, so long after it was made. */
    public void answered(long nanos) {
        answer.update(nanos, TimeUnit.NANOSECONDS);
    }

    /** A batch was applied and written to the store. */
    public void applied(long nanos) {
        apply.update(nanos, TimeUnit.NANOSECONDS);
    }

    /** A round of the read probe ended, however it did. */
    public void probed(long nanos) {
        readProbe.update(nanos, TimeUnit.NANOSECONDS);
    }

    /** A checkpoint is durable. */
    public void checkpointed(long nanos) {
        checkpoint.update(nanos, TimeUnit.NANOSECONDS);
        checkpointNanos = System.nanoTime();
        failures.checkpointMade();
    }

    public RecentFailures failures() {
        return failures;
    }

    /** A standby has what it was sent, on the disks of a majority, so long after it was sent. */
    public void standbyAnswered(long nanos) {
        standby.update(nanos, TimeUnit.NANOSECONDS);
    }

    /** This standby took the place of its primary. */
    public void promoted() {
        promotions.inc();
    }

    public void rejected(RejectReason reason) {
        rejects.get(reason).inc();
        if (reason == RejectReason.TOO_MANY_IDEMPOTENCY_KEYS) {
            failures.keyRejected(System.nanoTime());
        }
    }
}
