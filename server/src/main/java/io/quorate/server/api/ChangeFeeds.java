package io.quorate.server.api;

import io.quorate.server.http.HttpProblem;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.node.ChangeReader;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.resource.CallerShares;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;

/** The feeds that have watchers on this node, and the limit on the pages that they cache together. Thread-safe. */
final class ChangeFeeds implements AutoCloseable {
    /** One caller can start 256 of them. */
    private static final int MAX_FEEDS = 320;

    private static final long CACHE_BYTES = 32 << 20;

    private record Source(UUID group, Optional<String> slot) {}

    private record Cached(ChangeFeed feed, ChangePage page) {}

    private final Supplier<ClusterAdmin> connect;
    private final ThreadOwner threads;

    /** Its queue holds at most one task for each watcher. */
    private final ExecutorService senders;

    private final CallerShares places = new CallerShares(MAX_FEEDS);

    // Guarded by this.
    private final Map<ChangeFeed, String> starters = new HashMap<>();
    private final Map<Source, ChangeFeed> feeds = new HashMap<>();
    private final Map<ChangeFeed, Integer> watchers = new HashMap<>();
    private final Queue<Cached> cache = new ArrayDeque<>();
    private long cachedBytes;
    private Optional<ClusterAdmin> admin = Optional.empty();

    ChangeFeeds(Supplier<ClusterAdmin> connect, ThreadOwner threads) {
        this.connect = connect;
        this.threads = threads;
        this.senders = threads.fixedPool("http-watchers", 2, Stop.FINISH);
    }

    Executor senders() {
        return senders;
    }

    synchronized boolean isFull() {
        return places.refusesLargestHolder(1);
    }

    /** The caller must {@link #leave} the feed. A feed counts against the share of the account that has started it. */
    synchronized ChangeFeed join(String account, ShardDescriptor shard, Optional<String> slot) {
        Source source = new Source(shard.groupId(), slot);
        if (senders.isShutdown()) {
            throw ClusterGateway.notServing();
        }
        admin = Optional.of(admin.orElseGet(connect));
        if (!feeds.containsKey(source) && !places.tryTake(account, 1)) {
            throw new HttpProblem(
                    503,
                    "BUSY",
                    "this node already streams " + places.heldBy(account)
                            + " shards and slots for this caller, which is its share of " + MAX_FEEDS);
        }
        ChangeFeed feed = feeds.computeIfAbsent(
                source,
                absent -> new ChangeFeed(
                        new ChangeReader(admin.orElseThrow(), shard, slot),
                        shard.application().equals(KvApplication.NAME),
                        this::cached,
                        threads));
        starters.putIfAbsent(feed, account);
        watchers.merge(feed, 1, Integer::sum);
        return feed;
    }

    synchronized void leave(ChangeFeed feed) {
        if (watchers.merge(feed, -1, Integer::sum) == 0) {
            watchers.remove(feed);
            places.giveBack(starters.remove(feed), 1);
            feeds.values().remove(feed);
            feed.close();
            cache.stream().filter(each -> each.feed() == feed).forEach(this::evict);
            cache.removeIf(each -> each.feed() == feed);
        }
    }

    private synchronized void cached(ChangeFeed feed, ChangePage page) {
        cache.add(new Cached(feed, page));
        cachedBytes += page.heapBytes();
        while (cachedBytes > CACHE_BYTES && cache.size() > 1) {
            evict(cache.remove());
        }
    }

    private void evict(Cached old) {
        cachedBytes -= old.page().heapBytes();
        old.feed().evict(old.page());
    }

    @Override
    public synchronized void close() {
        List.copyOf(feeds.values()).forEach(ChangeFeed::close);
        senders.shutdown();
        admin.ifPresent(ClusterAdmin::close);
    }
}
