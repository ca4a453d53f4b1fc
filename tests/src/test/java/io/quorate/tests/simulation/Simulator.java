package io.quorate.tests.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** The clock, the event queue and the random numbers of one run. Times are milliseconds; events of one time run in the order of their scheduling. */
public final class Simulator {
    /** More events than this at one instant mean that the model loops. */
    private static final int MAX_EVENTS_AT_ONCE = 200_000;

    private record Event(long time, long number, Runnable task) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return time != other.time ? Long.compare(time, other.time) : Long.compare(number, other.number);
        }
    }

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final Map<Enum<?>, Long> counts = new HashMap<>();
    private final SplittableRandom random;
    private final Consumer<String> trace;
    private final boolean tracing;
    private long now;
    private long scheduled;
    private int eventsAtOnce;

    /** Begins a run without a trace. */
    public Simulator(long seed) {
        this(seed, line -> {}, false);
    }

    /** Begins a run that passes each line of its trace on. Tracing does not change the run. */
    public Simulator(long seed, Consumer<String> trace) {
        this(seed, trace, true);
    }

    private Simulator(long seed, Consumer<String> trace, boolean tracing) {
        this.random = new SplittableRandom(seed);
        this.trace = trace;
        this.tracing = tracing;
    }

    public long now() {
        return now;
    }

    public void after(long delayMillis, Runnable task) {
        if (delayMillis < 0) {
            throw new IllegalArgumentException("delayMillis < 0: " + delayMillis);
        }
        events.add(new Event(now + delayMillis, scheduled++, task));
    }

    public void runFor(long millis) {
        runUntil(() -> false, millis);
    }

    /** Runs until the condition holds, which is tested before each event. Returns false if the time ran out first. */
    public boolean runUntil(BooleanSupplier condition, long limitMillis) {
        long end = now + limitMillis;
        while (!condition.getAsBoolean()) {
            if (events.isEmpty() || events.peek().time() > end) {
                now = end;
                return false;
            }
            Event event = events.remove();
            eventsAtOnce = event.time() == now ? eventsAtOnce + 1 : 0;
            if (eventsAtOnce > MAX_EVENTS_AT_ONCE) {
                throw new IllegalStateException("time stands still: over " + MAX_EVENTS_AT_ONCE + " events at " + now);
            }
            now = event.time();
            event.task().run();
        }
        return true;
    }

    public RandomGenerator random() {
        return random;
    }

    /** Returns a generator of its own for a core, so that the core's draws do not shift those of the faults. */
    public RandomGenerator splitRandom() {
        return random.split();
    }

    public boolean chance(double probability) {
        return probability > 0 && random.nextDouble() < probability;
    }

    /** Returns a number from {@code least} to {@code most}, both included. */
    public int between(int least, int most) {
        return random.nextInt(least, most + 1);
    }

    public <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    public int oneOf(int... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /** Adds a line to the trace. The supplier is called only if there is a trace, so it must have no side effect. */
    public void trace(Supplier<String> line) {
        if (tracing) {
            trace.accept(now + " " + line.get());
        }
    }

    /** Notes that the run has reached a situation of this kind. */
    public void count(Enum<?> kind) {
        counts.merge(kind, 1L, Long::sum);
    }

    public long countOf(Enum<?> kind) {
        return counts.getOrDefault(kind, 0L);
    }
}
