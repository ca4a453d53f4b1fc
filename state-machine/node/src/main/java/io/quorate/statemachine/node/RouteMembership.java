package io.quorate.statemachine.node;

import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.concurrent.PeriodicWork;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.statemachine.route.RouteJson;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Knows which routes each shard is in, for the permissions of limited callers. It knows none until such a caller asks, and from then on reads
 * them every second. While the metadata cannot be read, the last reading stays in use. Thread-safe; it never blocks.
 */
final class RouteMembership implements NodeModule {
    private static final long REFRESH_MILLIS = 1000;

    private final Supplier<QuorateClient> clients;
    private volatile Map<ShardId, List<ShardId>> routesByShard = Map.of();

    // Guarded by this.
    private Optional<ModuleContext> node = Optional.empty();
    private Optional<ScheduledExecutorService> timer = Optional.empty();
    private Optional<QuorateClient> client = Optional.empty();
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    private boolean lastHasBegun = true;

    /** @param clients makes a client for this module alone */
    RouteMembership(Supplier<QuorateClient> clients) {
        this.clients = clients;
    }

    @Override
    public synchronized void start(ModuleContext context) {
        node = Optional.of(context);
    }

    List<ShardId> routesOf(ShardId shard) {
        return routesByShard.getOrDefault(shard, List.of());
    }

    /** Reads the routes in a reading that begins after this call, and then whether the shard has handed its keys over. */
    CompletableFuture<Boolean> read(ShardId shard) {
        return CompletableFuture.completedFuture(shard)
                .thenCompose(any -> refresh())
                .thenCompose(done -> metadata().getAsync(Bytes.utf8(ShardRecord.key(shard.value()))))
                .thenApply(found -> found.filter(
                                entry -> MetadataShard.decode(entry.value(), ShardRecord.class)
                                        .split())
                        .isPresent());
    }

    /** One reading runs at a time, and all callers that arrive meanwhile share the next. */
    private synchronized CompletableFuture<Void> refresh() {
        if (lastHasBegun) {
            ScheduledExecutorService thread = timer();
            lastHasBegun = false;
            last = last.exceptionally(earlier -> null)
                    .thenComposeAsync(ready -> begin(), thread)
                    .thenAccept(this::learn);
        }
        return last;
    }

    private ScheduledExecutorService timer() {
        ModuleContext serving = node.orElseThrow(RouteMembership::notServing);
        if (timer.isEmpty()) {
            String name = serving.self().node() + "-route-membership";
            timer = Optional.of(serving.threads().timer(name, Stop.INTERRUPT));
            PeriodicWork.start(timer.get(), name, this::refresh, REFRESH_MILLIS, TimeUnit.MILLISECONDS);
        }
        return timer.get();
    }

    private CompletableFuture<List<KvEntry>> begin() {
        synchronized (this) {
            lastHasBegun = true;
        }
        return metadata().scanAsync(KvQuery.prefix(Bytes.utf8(RouteJson.PREFIX)), Integer.MAX_VALUE);
    }

    private void learn(List<KvEntry> routes) {
        Map<ShardId, List<ShardId>> next = new HashMap<>();
        for (KvEntry entry : routes) {
            ShardId name = new ShardId(entry.key().utf8().substring(RouteJson.PREFIX.length()));
            RouteJson.findIn(entry)
                    .ifPresent(route -> route.shards()
                            .forEach(shard -> next.computeIfAbsent(shard, any -> new ArrayList<>())
                                    .add(name)));
        }
        routesByShard = next;
    }

    private synchronized KvClient metadata() {
        node.orElseThrow(RouteMembership::notServing);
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
            open = client;
            node = Optional.empty();
            timer = Optional.empty();
            client = Optional.empty();
            last.completeExceptionally(notServing());
            lastHasBegun = true;
        }
        open.ifPresent(QuorateClient::close);
    }
}
