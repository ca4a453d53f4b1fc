package io.quorate.server.api;

import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.node.ChangePosition;
import io.quorate.statemachine.node.ChangeReader;
import io.quorate.statemachine.service.AdminException;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.log.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;

/**
 * Reads one shard for all its watchers on this node. One thread waits at the end of the log, and another serves watchers that are new or
 * lag, so those do not delay the rest. It reads only what a watcher asks for. Thread-safe; no method blocks.
 */
final class ChangeFeed {
    private static final Duration LONG_POLL = Duration.ofSeconds(2);

    private final ChangeReader reader;
    private final boolean isKv;
    private final BiConsumer<ChangeFeed, ChangePage> cachedListener;
    private final ExecutorService live;
    private final ExecutorService lagging;

    /** The cached pages by their ends. */
    private final ConcurrentNavigableMap<ChangePosition, ChangePage> pages = new ConcurrentSkipListMap<>();

    private final Map<Read, CompletableFuture<ChangePage>> reads = new ConcurrentHashMap<>();

    /** The furthest position that was read. Written under this object's lock. */
    private volatile Optional<ChangePosition> head = Optional.empty();

    private volatile long answeredNanos = System.nanoTime();

    private record Read(Optional<ChangePosition> after, boolean waits) {}

    /** @param cachedListener is told of each page that stays until it is {@linkplain #evict evicted} */
    ChangeFeed(
            ChangeReader reader, boolean isKv, BiConsumer<ChangeFeed, ChangePage> cachedListener, ThreadOwner threads) {
        this.reader = reader;
        this.isKv = isKv;
        this.cachedListener = cachedListener;
        this.live = threads.pool("http-changes", 1, Stop.INTERRUPT);
        this.lagging = threads.pool("http-changes", 1, Stop.INTERRUPT);
    }

    /** Returns where a watcher starts, once the shard has confirmed that it can be read from there. */
    CompletableFuture<ChangePosition> open(Optional<ChangePosition> after, Bytes prefix) {
        return share(new Read(after, false)).thenApply(page -> {
            reader.requireOwned(prefix);
            return after.orElse(page.end());
        });
    }

    /** Returns a page that continues a position. It is empty if the shard stays idle. */
    CompletableFuture<ChangePage> after(ChangePosition position) {
        return cached(position)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> share(new Read(Optional.of(position), head.equals(Optional.of(position)))));
    }

    Optional<ChangePage> cached(ChangePosition position) {
        return Optional.ofNullable(pages.higherEntry(position))
                .map(Map.Entry::getValue)
                .filter(page -> page.after().compareTo(position) <= 0);
    }

    /** Returns when the shard last answered a read. */
    long answeredNanos() {
        return answeredNanos;
    }

    void evict(ChangePage page) {
        pages.remove(page.end(), page);
    }

    private CompletableFuture<ChangePage> share(Read read) {
        CompletableFuture<ChangePage> page = new CompletableFuture<>();
        CompletableFuture<ChangePage> running = reads.putIfAbsent(read, page);
        if (running != null) {
            return running;
        }
        try {
            (read.waits() ? live : lagging).execute(() -> run(read, page));
        } catch (RejectedExecutionException closed) {
            failAll(ClusterGateway.notServing());
        }
        return page;
    }

    private void run(Read read, CompletableFuture<ChangePage> page) {
        if (page.isDone()) {
            return;
        }
        if (read.after().isEmpty()) {
            reads.remove(read, page); // A later watcher must not start before its own request.
        }
        try {
            ChangePage found = read.after().flatMap(this::cached).orElseGet(() -> load(read));
            reads.remove(read, page);
            page.complete(found);
        } catch (RuntimeException e) {
            reads.remove(read, page);
            if (e instanceof AdminException outage && Attempts.mayPass(outage)) {
                failAll(e); // Otherwise each queued read would wait for a timeout of its own.
            }
            page.completeExceptionally(e);
        }
    }

    private ChangePage load(Read read) {
        if (read.after().isEmpty()) {
            ChangePosition start = reader.start();
            reached(start);
            return new ChangePage(start, start, List.of());
        }
        ChangePosition after = read.after().get();
        ChangePage page = ChangePage.of(after, reader.after(after, read.waits() ? LONG_POLL : Duration.ZERO), isKv);
        reached(page.end());
        if (!page.end().equals(after)) {
            pages.put(page.end(), page);
            cachedListener.accept(this, page);
        }
        return page;
    }

    private synchronized void reached(ChangePosition end) {
        answeredNanos = System.nanoTime();
        head = head.filter(known -> known.group().equals(end.group()) && known.compareTo(end) > 0)
                .or(() -> Optional.of(end));
    }

    private void failAll(RuntimeException failure) {
        Map.copyOf(reads).forEach((read, page) -> {
            reads.remove(read, page);
            page.completeExceptionally(failure);
        });
    }

    void close() {
        live.shutdownNow();
        lagging.shutdownNow();
        failAll(ClusterGateway.notServing());
    }
}
