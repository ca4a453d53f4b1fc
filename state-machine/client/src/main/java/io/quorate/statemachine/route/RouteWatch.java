package io.quorate.statemachine.route;

import io.quorate.statemachine.client.ClientWorkers;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.concurrent.PeriodicWork;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.KvResult;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows a route, and looks at it every 15 seconds, and ten times a second while somebody waits for another one. On a thread of its own, which ends
 * with the client, or when nobody has this any more. What has waited goes on on a second one, where it may have to wait for the client's room.
 */
final class RouteWatch {
    private static final Logger log = LoggerFactory.getLogger(RouteWatch.class);
    private static final Duration PATIENCE = Duration.ofSeconds(1);
    private static final long REFRESH_SECONDS = 15;
    private static final long BETWEEN_LOOKS_MILLIS = 100;
    private static final long BETWEEN_REFRESHES_NANOS = 500_000_000;

    /** Of requests that wait for another route; what is beyond is answered with the refusal. */
    static final int MOST_WAITING = 1 << 12;

    static final long MOST_WAITING_BYTES = 16 << 20;

    /**
     * A route at some time.
     *
     * @param version changes with it; 0 where there never was one
     */
    record Known(Optional<Route> route, long version) {
        Optional<ShardId> shardOf(Bytes key) {
            return route.flatMap(known -> known.shardOf(key.toArray()));
        }
    }

    private record Waiter(long version, int bytes, long deadlineNanos, CompletableFuture<Known> next) {}

    private final QuorateClient client;
    private final Bytes query;
    private final AtomicLong nextRefreshNanos = new AtomicLong(System.nanoTime());

    // Set by start, so that a route that cannot be opened leaves nothing with the client.
    private volatile ScheduledThreadPoolExecutor looking;
    private volatile ThreadPoolExecutor woken;

    private volatile Known known = new Known(Optional.empty(), 0);
    /** Guarded by this. */
    private final List<Waiter> waiters = new ArrayList<>();

    private long waitingBytes;

    RouteWatch(QuorateClient client, String name) {
        this.client = client;
        this.query = KvQuery.get(Bytes.utf8(RouteJson.PREFIX + name)).encode();
    }

    /** Begins to look by itself. */
    void start() {
        ThreadOwner threads = ClientWorkers.of(client).child();
        looking = threads.timer("quorate-route", Stop.FINISH);
        woken = threads.pool("quorate-routed", 1, Stop.FINISH);
        // Requests that wait when the client is closed still get their answers.
        looking.setExecuteExistingDelayedTasksAfterShutdownPolicy(true);
        woken.setRejectedExecutionHandler((task, stopped) -> task.run());
        WeakReference<RouteWatch> self = new WeakReference<>(this);

        PeriodicWork.start(
                looking,
                "the look at a route",
                () -> {
                    RouteWatch watch = self.get();
                    if (watch == null) {
                        threads.stop();
                    } else {
                        watch.tryToLook();
                    }
                },
                REFRESH_SECONDS,
                TimeUnit.SECONDS);
    }

    /** Runs a task on the thread on which waiting requests continue. */
    void resume(Runnable task) {
        woken.execute(task);
    }

    Known known() {
        return known;
    }

    /**
     * Another route than that of a version as soon as there is one; at the deadline, at the client's end, or where too much waits, the one that
     * there is.
     *
     * @param bytes that are kept meanwhile
     */
    CompletableFuture<Known> another(long version, int bytes, long deadlineNanos) {
        Waiter waiter = new Waiter(version, bytes, deadlineNanos, new CompletableFuture<>());
        synchronized (this) {
            boolean full = waiters.size() >= MOST_WAITING || waitingBytes + bytes > MOST_WAITING_BYTES;
            if (known.version() != version || full || client.isClosed() || waiters.isEmpty() && !scheduleLook()) {
                return CompletableFuture.completedFuture(known);
            }
            waiters.add(waiter);
            waitingBytes += bytes;
        }
        return waiter.next();
    }

    /** Has the route read again in the background, at most twice a second. */
    void refreshSoon() {
        long now = System.nanoTime();
        long next = nextRefreshNanos.get();
        if (now - next >= 0 && nextRefreshNanos.compareAndSet(next, now + BETWEEN_REFRESHES_NANOS)) {
            another(known.version(), 0, now);
        }
    }

    /** Returns false if the client has been closed. */
    private boolean scheduleLook() {
        try {
            looking.schedule(this::serve, BETWEEN_LOOKS_MILLIS, TimeUnit.MILLISECONDS);
            return true;
        } catch (RejectedExecutionException closed) {
            return false;
        }
    }

    private void serve() {
        tryToLook();
        List<Waiter> done = new ArrayList<>();
        synchronized (this) {
            long now = System.nanoTime();
            boolean closed = client.isClosed();
            for (Waiter waiter : waiters) {
                if (closed || waiter.version() != known.version() || waiter.deadlineNanos() - now <= 0) {
                    done.add(waiter);
                    waitingBytes -= waiter.bytes();
                }
            }
            waiters.removeAll(done);
            if (!waiters.isEmpty() && !scheduleLook()) {
                done.addAll(waiters);
                waiters.clear();
                waitingBytes = 0;
            }
        }
        Known now = known;
        done.forEach(waiter -> woken.execute(() -> waiter.next().complete(now)));
    }

    private void tryToLook() {
        try {
            look(PATIENCE);
        } catch (ReadUnavailableException e) { // what there is stays good, as far as anybody knows
            log.debug("a route cannot be looked at now: {}", e.getMessage());
        } catch (RuntimeException | Error e) { // others wait for the next look
            log.error("a look at a route failed; it is tried again", e);
        }
    }

    /** @throws ReadUnavailableException if the metadata cannot be read */
    void look(Duration patience) {
        Bytes answer = client.shard(ShardId.METADATA)
                .queryAndWait(query, ReadConsistency.LINEARIZABLE, ReadPreference.PRIMARY, patience)
                .value();
        Optional<KvEntry> found = ((KvResult.Found) KvResult.decode(answer)).entry();
        long version = found.map(KvEntry::version).orElse(0L);
        if (version != known.version()) {
            known = new Known(found.flatMap(RouteJson::findIn), version);
        }
    }
}
