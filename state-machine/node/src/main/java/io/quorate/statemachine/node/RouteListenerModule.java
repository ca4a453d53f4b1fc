package io.quorate.statemachine.node;

import io.quorate.statemachine.app.ShardListener;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.concurrent.PeriodicWork;
import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.protocol.HandOverPlan;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.RouteFollower.Layout;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.statemachine.route.RouteJson;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import io.quorate.wal.apply.ReplicaFeed;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Ordering;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.ship.FollowedLog.Standing;
import io.quorate.wal.ship.LogLife;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/** Runs the listeners of one route while the node serves. It reads the metadata for a {@link RouteFollower}, and gives that its threads. */
final class RouteListenerModule implements NodeModule, RouteFollower.Host {
    private static final Logger log = LoggerFactory.getLogger(RouteListenerModule.class);
    private static final long STEP_MILLIS = 100;
    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final ShardId route;
    private final Function<ShardId, ? extends ShardListener> listeners;
    private final Supplier<QuorateClient> client;
    private final RouteFollower follower = new RouteFollower(this);
    private final Consumer<ShardId> opens = follower::opens;
    private final List<ListenerThread> threads = new CopyOnWriteArrayList<>();
    private volatile Optional<ModuleContext> context = Optional.empty();
    private volatile Optional<Layout> layout = Optional.empty();
    private volatile boolean stopped;

    /** Owned by the thread that reads the metadata. */
    private long readAtNanos;

    RouteListenerModule(
            String route, Function<ShardId, ? extends ShardListener> listeners, Supplier<QuorateClient> client) {
        this.route = new ShardId(route);
        this.listeners = Objects.requireNonNull(listeners, "listeners");
        this.client = client;
    }

    @Override
    public void start(ModuleContext node) {
        context = Optional.of(node);
        node.shards().served().observers().add(opens);
        node.shards().all().stream()
                .filter(replica -> replica.ordering() == Ordering.TOTAL)
                .forEach(replica -> follower.opens(replica.descriptor().shard()));
        // With two threads, a half need not wait for metadata that does not answer.
        ScheduledExecutorService timer =
                node.threads().timer(node.self().node() + "-route-" + route, 2, Stop.INTERRUPT);
        String name = "[" + node.self().node() + "] the listeners of route " + route;
        PeriodicWork.start(timer, name, this::refresh, STEP_MILLIS, TimeUnit.MILLISECONDS);
        PeriodicWork.start(timer, name, this::advance, STEP_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void advance() {
        threads.removeIf(thread -> !thread.isAlive());
        layout.ifPresent(known -> follower.advance(known, TimeUnit.NANOSECONDS.toMillis(System.nanoTime())));
    }

    private void refresh() {
        long openings = follower.openings();
        if (layout.filter(known -> known.openings() == openings).isPresent()
                && System.nanoTime() - readAtNanos < REFRESH_NANOS) {
            return;
        }
        try {
            layout = Optional.of(read(openings));
            readAtNanos = System.nanoTime();
        } catch (ReadUnavailableException e) {
            log.debug("route {} cannot be read now, so its listeners stay as they are: {}", route, e.getMessage());
        } catch (IllegalStateException clientClosed) {
            if (!stopped) {
                throw clientClosed;
            }
        }
    }

    /** The route comes first, so that the plans explain every shard that it has lost. */
    private Layout read(long openings) {
        KvClient metadata = KvClient.of(client.get().shard(ShardId.METADATA));
        List<ShardId> shards = metadata.get(Bytes.utf8(RouteJson.PREFIX + route))
                .flatMap(RouteJson::findIn)
                .map(Route::shards)
                .orElse(List.of());
        Map<ShardId, ShardId> parents = new HashMap<>();
        metadata.scan(KvQuery.prefix(Bytes.utf8(HandOverPlan.PREFIX)), Integer.MAX_VALUE).stream()
                .map(entry -> AdminJson.read(parse(entry), HandOverPlan.class))
                .filter(HandOverPlan::isSplit)
                .forEach(plan -> plan.successors().forEach(half -> parents.put(half.shard(), plan.shard())));
        return new Layout(openings, Set.copyOf(shards), parents);
    }

    static JsonNode parse(KvEntry entry) {
        try {
            return Json.parse(entry.value().utf8());
        } catch (IOException e) {
            throw new IllegalStateException("the metadata's " + entry.key().utf8() + " is not JSON", e);
        }
    }

    @Override
    public Optional<RouteFollower.Replica> replica(ShardId shard) {
        return context.flatMap(node -> node.shards().find(shard))
                .filter(replica -> replica.ordering() == Ordering.TOTAL)
                .map(RouteListenerModule::describe);
    }

    private static RouteFollower.Replica describe(ManagedShard replica) {
        Standing standing = replica.shipping().standing();
        return new RouteFollower.Replica(
                standing.history().lives().stream()
                        .filter(log -> log.group().equals(replica.descriptor().groupId()))
                        .map(LogLife::after)
                        .findFirst(),
                standing.fork().filter(last -> standing.succeeded()));
    }

    @Override
    public List<ReplicaFeed.Sink> sinksOf(ShardId shard) {
        return context.orElseThrow().shards().listenersOf(shard);
    }

    @Override
    public void start(ShardId shard, ListenerQueue queue) {
        ModuleContext node = context.orElseThrow();
        queue.countIn(node.shards().backlogs());
        ListenerThread thread =
                new ListenerThread(node.self().node(), shard, queue, node.threads(), () -> create(shard, queue));
        thread.start();
        threads.add(thread);
    }

    private void create(ShardId shard, ListenerQueue queue) {
        try {
            queue.deliverTo(Objects.requireNonNull(listeners.apply(shard), "the function returned null"));
        } catch (Exception | Error e) { // The function is the user's.
            log.error("route {} has no listener for shard {}, because creating it failed", route, shard, e);
            queue.close();
        }
    }

    @Override
    public void stop() {
        stopped = true;
        context.ifPresent(node -> node.shards().served().observers().remove(opens));
        follower.close();
        long deadline = System.nanoTime() + ListenerThread.STOP_TIMEOUT_NANOS;
        threads.forEach(thread -> thread.awaitEnd(deadline));
    }
}
