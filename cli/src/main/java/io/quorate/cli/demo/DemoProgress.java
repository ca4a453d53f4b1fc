package io.quorate.cli.demo;

import io.quorate.cli.node.DurationText;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Follows a demonstration's progress, shows it, and decides when to give up. Thread-safe. */
public final class DemoProgress {
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);

    private final Optional<Duration> limit;
    private final Consumer<String> lines;
    private final LongSupplier nanoClock;
    private long startNanos;
    private long progressNanos;
    private long reportNanos;
    private String step = "the beginning";
    private String detail = "";
    private Supplier<String> counter = () -> "";
    private String count = "";

    /** @param limit for the whole run; if empty, the run ends only when its progress stops */
    public DemoProgress(Optional<Duration> limit, Consumer<String> lines, LongSupplier nanoClock) {
        this.limit = limit;
        this.lines = lines;
        this.nanoClock = nanoClock;
    }

    synchronized void start() {
        startNanos = nanoClock.getAsLong();
        progressNanos = startNanos;
        reportNanos = startNanos;
    }

    /** Returns the timeout for a single request of the demonstration. */
    Duration timeout() {
        return limit.orElse(STALL_TIMEOUT);
    }

    /** Begins a step and shows it, unless it is the current one. */
    synchronized void step(String next) {
        if (!next.equals(step)) {
            step = next;
            detail = "";
            progressNanos = nanoClock.getAsLong();
            reportNanos = progressNanos;
            lines.accept(next);
        }
    }

    /** Notes how far the current step is. Repeating the last text is not progress. */
    synchronized void detail(String next) {
        if (!next.equals(detail)) {
            detail = next;
            progressNanos = nanoClock.getAsLong();
        }
    }

    /** Sets a text that each check reads, and whose changes are progress. */
    synchronized void follow(Supplier<String> next) {
        counter = next;
    }

    /** Shows the progress if that is due, and returns the reason to give up, if there is one. */
    synchronized Optional<String> check() {
        long now = nanoClock.getAsLong();
        String counted = counter.get();
        if (!counted.equals(count)) {
            count = counted;
            progressNanos = now;
        }
        String state = (detail.isEmpty() ? "" : " (" + detail + ")") + (count.isEmpty() ? "" : ", with " + count);
        String where = DurationText.format(timeout()) + ": it was at '" + step + "'" + state;
        if (now - (limit.isPresent() ? startNanos : progressNanos) >= timeout().toNanos()) {
            return Optional.of((limit.isPresent()
                            ? "not done within " + where + "; without --timeout it continues while it makes progress"
                            : "no progress for " + where)
                    + "; --keep leaves the nodes' logs");
        }
        if (now - reportNanos >= REPORT_INTERVAL.toNanos()) {
            reportNanos = now;
            lines.accept("  running for " + Duration.ofNanos(now - startNanos).toSeconds() + " s" + state);
        }
        return Optional.empty();
    }
}
