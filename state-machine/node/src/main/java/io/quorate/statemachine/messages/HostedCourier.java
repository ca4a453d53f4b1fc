package io.quorate.statemachine.messages;

import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.host.HostedShard;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.route.MessageSender;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import io.quorate.wal.apply.ReplicaFeed;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.FencingToken;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.ship.OwnedKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Connects the courier of one leading replica to its node. One thread takes the steps, and any may ask for the obstacles. */
final class HostedCourier implements MessageSender.Network, ReplicaFeed.Sink {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    /** Pending messages may wait for nothing but another route. */
    private static final long ROUTE_CHECK_MILLIS = 500;

    private final HostedShard replica;
    private final ShardId shard;
    private final Supplier<QuorateClient> client;
    private final KnownRoutes routes;
    private final Runnable wake;
    private final MessageSender sender;
    private MessageSender.Courier courier;
    private boolean hasPending;
    private volatile long publishedLsn;
    private Optional<Long> firstAskedNanos = Optional.empty();
    private Optional<KnownRoutes.Reading> seen = Optional.empty();
    private Optional<Map<ShardId, Bytes>> receivers = Optional.empty();
    private Optional<String> routeProblem = Optional.empty();
    private volatile List<String> obstacles = List.of();

    HostedCourier(
            HostedShard replica,
            MessageSender sender,
            Supplier<QuorateClient> client,
            KnownRoutes routes,
            Runnable wake) {
        this.replica = replica;
        this.shard = replica.descriptor().shard();
        this.client = client;
        this.routes = routes;
        this.wake = wake;
        this.sender = sender;
        this.courier = sender.courier(shard, this);
    }

    void restart() {
        courier = sender.courier(shard, this);
    }

    /** Returns the pause in milliseconds until the next step. */
    long step() {
        hasPending = false;
        Lsn applied = new Lsn(Math.max(publishedLsn, replica.status().applied().value()));
        long pauseMillis = courier.step(TimeUnit.NANOSECONDS.toMillis(System.nanoTime()), applied);
        List<String> now = new ArrayList<>(courier.obstacles());
        routeProblem.filter(problem -> receivers.isEmpty() || !now.isEmpty()).ifPresent(now::add);
        obstacles = now;
        return hasPending ? Math.min(pauseMillis, ROUTE_CHECK_MILLIS) : pauseMillis;
    }

    boolean hasSent() {
        return courier.hasSent();
    }

    List<String> obstacles() {
        return obstacles;
    }

    @Override
    public Optional<Map<ShardId, Bytes>> receivers(boolean routed) {
        hasPending = true;
        long asked = firstAskedNanos.orElseGet(System::nanoTime);
        firstAskedNanos = Optional.of(asked);
        // A reading from before the first message may lack the shard's route.
        Optional<KnownRoutes.Reading> reading =
                routes.get().filter(it -> it.has(shard) || it.askedNanos() - asked >= 0);
        if (reading.isEmpty()) {
            routeProblem = Optional.of("the routes cannot be read from the metadata shard");
        } else if (!reading.equals(seen)) {
            seen = reading;
            choose(reading.get(), routed);
        }
        if (receivers.isEmpty() && System.nanoTime() - asked < TIMEOUT.toNanos()) {
            routes.refresh(); // The halves of a split lead a moment before their route has them.
        }
        return receivers;
    }

    private void choose(KnownRoutes.Reading reading, boolean routed) {
        List<Route> own = reading.of(shard);
        if (routed && !reading.has(shard)) {
            receivers = Optional.empty();
            routeProblem = Optional.of(
                    "it is in no route, and delivers nothing until it is; that is right for a restored copy");
            return;
        } else if (own.size() > 1) {
            receivers = Optional.empty();
            routeProblem = Optional.of("it is in several routes that divide the keys differently; remove all but one");
            return;
        }
        Map<ShardId, Bytes> shares = new LinkedHashMap<>();
        own.get(0)
                .shards()
                .forEach(receiver -> shares.put(
                        receiver, OwnedKeys.shareOf(own.get(0), receiver).encode()));
        receivers = Optional.of(shares);
        routeProblem =
                Optional.of("it is in no route, so it sends only to itself").filter(any -> !reading.has(shard));
    }

    @Override
    public void refreshReceivers() {
        routes.refresh();
    }

    /** Any committed state will do. A message waits for the synchronous standbys, so that a promotion cannot undo its sending. */
    @Override
    public CompletableFuture<QueryResult> read(Bytes query) {
        return waking(replica.query(query, ReadConsistency.EVENTUAL, TIMEOUT).thenCompose(answer -> replica.shipping()
                .awaitStandbys(answer.applied(), TIMEOUT)
                .thenApply(done -> answer)));
    }

    @Override
    public CompletableFuture<AppendOutcome> append(ShardId receiver, Bytes command) {
        return waking(client.get().shard(receiver).append(command, TIMEOUT));
    }

    private <T> CompletableFuture<T> waking(CompletableFuture<T> future) {
        CompletableFuture<T> done = new CompletableFuture<>();
        future.handle((value, failure) -> failure == null ? done.complete(value) : done.completeExceptionally(failure))
                .thenRun(wake);
        return done;
    }

    @Override
    public void applied(ReplicaFeed source, long after, List<ReplicaFeed.Applied> entries, long upTo) {
        if (!entries.isEmpty()) {
            publishedLsn = upTo;
            wake.run();
        }
    }

    @Override
    public void leads(Optional<FencingToken> token) {
        // The module checks the leadership before each step.
    }
}
