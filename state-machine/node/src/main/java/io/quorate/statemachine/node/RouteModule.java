package io.quorate.statemachine.node;

import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.statemachine.route.RouteCache;
import io.quorate.statemachine.route.RouteJson;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Offers the node's {@link RouteCache} to the other modules, and says which routes a shard is in for limited callers. Thread-safe. */
final class RouteModule implements NodeModule {
    /** No shard would refuse a caller whose permission has ended with a route, so the routes are read at this period. */
    private static final Duration PERMISSION_PERIOD = Duration.ofSeconds(1);

    private static final KvQuery.Range ROUTES = KvQuery.prefix(Bytes.utf8(RouteJson.PREFIX));

    private final Supplier<QuorateClient> clients;
    private final AtomicBoolean hasLimitedCallers = new AtomicBoolean();
    private volatile Optional<RouteCache> cache = Optional.empty();

    // Guarded by this.
    private Optional<ModuleContext> node = Optional.empty();
    private Optional<QuorateClient> client = Optional.empty();

    /** @param clients makes a client for this module alone */
    RouteModule(Supplier<QuorateClient> clients) {
        this.clients = clients;
    }

    @Override
    public void start(ModuleContext context) {
        synchronized (this) {
            node = Optional.of(context);
        }
        RouteCache routes = new RouteCache(
                () -> metadata().scan(ROUTES, Integer.MAX_VALUE),
                context.threads(),
                context.self().node() + "-routes",
                Runnable::run,
                System::nanoTime);
        cache = Optional.of(routes);
        context.offer(RouteCache.class, routes);
    }

    /** Returns none before the first {@link #read}, because the cache may have any age until then. */
    List<ShardId> routesOf(ShardId shard) {
        return hasLimitedCallers.get()
                ? cache.orElseThrow().known().byShard().getOrDefault(shard, List.of())
                : List.of();
    }

    /** Reads the routes in a read that begins after this call, and then whether the shard has handed its keys over. It never blocks. */
    CompletableFuture<Boolean> read(ShardId shard) {
        return cache.map(RouteCache::fresh)
                .orElseGet(() -> CompletableFuture.failedFuture(notServing()))
                .thenCompose(reading -> {
                    if (reading.failure().isPresent()) {
                        return CompletableFuture.failedFuture(reading.failure().get());
                    }
                    if (!hasLimitedCallers.getAndSet(true)) {
                        cache.orElseThrow().readEvery(PERMISSION_PERIOD);
                    }
                    return metadata().getAsync(Bytes.utf8(ShardRecord.key(shard.value())));
                })
                .thenApply(found -> found.filter(entry -> MetadataShard.decode(entry.value(), ShardRecord.class)
                                .split())
                        .isPresent());
    }

    private synchronized KvClient metadata() {
        node.orElseThrow(RouteModule::notServing);
        client = client.or(() -> Optional.of(clients.get()));
        return KvClient.of(client.get().shard(ShardId.METADATA));
    }

    private static IllegalStateException notServing() {
        return new IllegalStateException("the node is starting or stopping");
    }

    @Override
    public void stop() {
        Optional<QuorateClient> open;
        synchronized (this) {
            node.ifPresent(context -> context.threads().stop());
            node = Optional.empty();
            open = client;
        }
        open.ifPresent(QuorateClient::close);
    }
}
