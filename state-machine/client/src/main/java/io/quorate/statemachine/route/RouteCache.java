package io.quorate.statemachine.route;

import io.quorate.statemachine.client.concurrent.PeriodicWork;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.engine.Work;
import io.quorate.wal.log.ReadUnavailableException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the routes of the metadata: all of them for a node, and one for a {@link Router}. It reads only when a caller asks for that, one
 * read at a time on its own thread, and all callers share each read. While the metadata cannot be read, the known routes stay in use, which
 * is safe because a shard that has lost keys refuses them.
 *
 * <p>Thread-safe; no method blocks. A caller whose reading is recent enough takes no lock.
 */
public final class RouteCache {
    /** The pause between reads while a request waits for another route. */
    static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The age at which a route in use is read again, so that its requests never wait. */
    static final long REFRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(800);

    /** The age at which {@link #recent} waits for a read. */
    static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How long a request waits for the metadata before it goes on with the known route. */
    static final Duration TIMEOUT = Duration.ofSeconds(1);

    private static final Logger log = LoggerFactory.getLogger(RouteCache.class);
    private static final Work READ = Work.of("a read of the routes", Work.Pace.ANY);

    /** It is answered by a reading that suffices, or after its time by one that has failed or has at least its number. */
    private record Waiter(
            Predicate<RouteReading> suffices,
            long untilNanos,
            long firstRead,
            CompletableFuture<RouteReading> answer) {}

    private final Supplier<List<KvEntry>> reader;
    private final ThreadOwner threads;
    private final ScheduledThreadPoolExecutor timer;
    private final Executor resumer;
    private final LongSupplier nanos;
    private final AtomicReference<RouteReading> last;

    // Guarded by this. While there are waiters, a read is running, queued or scheduled.
    private final Set<Waiter> waiters = new LinkedHashSet<>();
    private long begunReads;
    private boolean queued;

    /** Whether a read is running or queued. Written under the lock. */
    private volatile boolean busy;

    /**
     * @param reader reads the entries of the routes linearizably, and may block
     * @param threads an owner for this cache alone. When it stops, the waiting callers are answered after one more read
     * @param resumer runs the callers that have waited, in the order of their arrival
     */
    public RouteCache(
            Supplier<List<KvEntry>> reader,
            ThreadOwner threads,
            String threadName,
            Executor resumer,
            LongSupplier nanos) {
        this.reader = reader;
        this.threads = threads;
        this.timer = threads.timer(threadName, 1, Stop.FINISH, READ);
        this.resumer = resumer;
        this.nanos = nanos;
        long longAgo = nanos.getAsLong() - TimeUnit.DAYS.toNanos(1);
        this.last = new AtomicReference<>(
                new RouteReading(Map.of(), Map.of(), OptionalLong.empty(), longAgo, Optional.empty()));
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(true);
    }

    /** Returns the last reading, whatever its age. */
    public RouteReading known() {
        return last.get();
    }

    /** Returns the last reading, and begins a read if that has reached an age. */
    public RouteReading known(long maxAgeNanos) {
        RouteReading known = last.get();
        if (!busy && age(known) >= maxAgeNanos) {
            synchronized (this) {
                readSoon();
            }
        }
        return known;
    }

    /** Returns a route as it was last read, and keeps it recent. A name that no known route has causes no read. */
    public KnownRoute peek(String name) {
        KnownRoute route = last.get().get(name);
        return route.route().isPresent() ? known(REFRESH_NANOS).get(name) : route;
    }

    /** Like {@link #peek}, but waits for a read if the route is over a second old, unless the metadata has stopped answering. */
    public CompletableFuture<KnownRoute> recent(String name) {
        RouteReading known = last.get();
        if (known.get(name).route().isEmpty() || known.failure().isPresent() || age(known) < VALID_NANOS) {
            return CompletableFuture.completedFuture(peek(name));
        }
        return notOlderThan(VALID_NANOS)
                .orTimeout(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                .handle((_, failure) -> {
                    if (failure != null) {
                        last.compareAndSet(known, known.failed(failure, nanos.getAsLong()));
                    }
                    return last.get().get(name);
                });
    }

    /** Returns the last reading if it is below an age, and otherwise the result of the running read or of a new one. */
    public synchronized CompletableFuture<RouteReading> notOlderThan(long maxAgeNanos) {
        return age(last.get()) < maxAgeNanos
                ? CompletableFuture.completedFuture(last.get())
                : await(_ -> true, nanos.getAsLong(), busy || readSoon());
    }

    long nowNanos() {
        return nanos.getAsLong();
    }

    boolean isStopped() {
        return timer.isShutdown();
    }

    /** Returns the result of a read that begins after this call, or the failure of an earlier one. */
    public synchronized CompletableFuture<RouteReading> fresh() {
        return await(_ -> false, nanos.getAsLong(), readSoon());
    }

    /** Returns the first reading with another version of a route. After the time, it returns what {@link #fresh} would. */
    synchronized CompletableFuture<RouteReading> another(String name, KnownRoute seen, long untilNanos) {
        Predicate<RouteReading> changed = reading -> reading.get(name).version() != seen.version();
        if (changed.test(last.get())) {
            return CompletableFuture.completedFuture(last.get());
        }
        boolean isDue = untilNanos - nanos.getAsLong() <= 0;
        return await(changed, untilNanos, isDue ? readSoon() : !waiters.isEmpty() || pollLater());
    }

    /** Reads at a fixed period from now on. Once the cache is unreachable, it stops its threads. */
    public void readEvery(Duration period) {
        WeakReference<RouteCache> self = new WeakReference<>(this);
        ThreadOwner owner = threads;
        Runnable read = () -> Optional.ofNullable(self.get()).ifPresentOrElse(RouteCache::read, owner::stop);
        PeriodicWork.start(timer, "the read of the routes", read, period.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Takes the result of a read that the caller has made itself, before it shares this cache. */
    void learn(List<KvEntry> entries, long askedNanos) {
        last.set(last.get().next(entries, askedNanos, nanos.getAsLong()));
    }

    private long age(RouteReading reading) {
        return nanos.getAsLong() - reading.endedNanos();
    }

    /** @param willRead false if the threads have stopped */
    private CompletableFuture<RouteReading> await(Predicate<RouteReading> suffices, long untilNanos, boolean willRead) {
        if (!willRead) {
            return CompletableFuture.completedFuture(stopped());
        }
        Waiter waiter = new Waiter(suffices, untilNanos, begunReads + 1, new CompletableFuture<>());
        waiters.add(waiter);
        waiter.answer().whenComplete((_, _) -> forget(waiter)); // The caller may have set a timeout.
        return waiter.answer();
    }

    private synchronized void forget(Waiter waiter) {
        waiters.remove(waiter);
    }

    private boolean readSoon() {
        queued = queued || schedule(this::read, 0);
        busy = busy || queued;
        return queued;
    }

    /** A poll is skipped if another read comes first, because that schedules the next one. Only the timer's thread begins reads. */
    private boolean pollLater() {
        long before = begunReads;
        return schedule(
                () -> {
                    if (begunReads == before) {
                        read();
                    }
                },
                POLL_NANOS);
    }

    private boolean schedule(Runnable task, long delayNanos) {
        try {
            timer.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
            return true;
        } catch (RejectedExecutionException stopped) {
            return false;
        }
    }

    private void read() {
        synchronized (this) {
            queued = false;
            busy = true;
            begunReads++;
        }
        RouteReading reading = load();
        List<Waiter> answered;
        List<Waiter> abandoned;
        synchronized (this) {
            last.set(reading);
            busy = queued;
            answered =
                    waiters.stream().filter(each -> isAnswered(each, reading)).toList();
            answered.forEach(waiters::remove);
            abandoned = waiters.isEmpty() || pollLater() ? List.of() : List.copyOf(waiters);
            abandoned.forEach(waiters::remove);
        }
        answered.forEach(waiter -> resumer.execute(() -> waiter.answer().complete(reading)));
        abandoned.forEach(waiter -> resumer.execute(() -> waiter.answer().complete(stopped())));
    }

    private RouteReading stopped() {
        return last.get().failed(new IllegalStateException("the client or its node is closing"), nanos.getAsLong());
    }

    private boolean isAnswered(Waiter waiter, RouteReading reading) {
        return waiter.suffices().test(reading)
                || waiter.untilNanos() - reading.endedNanos() <= 0
                        && (reading.failure().isPresent() || begunReads >= waiter.firstRead());
    }

    private RouteReading load() {
        long askedNanos = nanos.getAsLong();
        try {
            List<KvEntry> entries = reader.get();
            RouteReading reading = last.get().next(entries, askedNanos, nanos.getAsLong());
            reading.failure().ifPresent(damage -> log.error("a route cannot be read", damage));
            return reading;
        } catch (RuntimeException | Error e) { // The waiters need an answer whatever has happened.
            if (e instanceof ReadUnavailableException || isStopped()) {
                log.debug("the routes cannot be read now, so the known ones stay in use: {}", e.getMessage());
            } else {
                log.error("a read of the routes failed; the known ones stay in use", e);
            }
            return last.get().failed(e, nanos.getAsLong());
        }
    }
}
