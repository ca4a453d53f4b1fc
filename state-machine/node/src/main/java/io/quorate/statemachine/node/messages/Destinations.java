package io.quorate.statemachine.node.messages;

import io.quorate.statemachine.route.KnownRoute;
import io.quorate.statemachine.route.RouteCache;
import io.quorate.statemachine.route.RouteReading;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.Route;
import io.quorate.topology.route.SendingRoutes;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.ship.OwnedKeys;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Finds the receivers of one shard's messages. It never chooses among routes that disagree. Only a shard that owns all keys, and has never
 * had other receivers, sends without a route. The courier's thread owns it.
 */
final class Destinations {
    /** The routes are read often for this long after they have stopped the messages, as they do for a moment in a split. */
    private static final long EAGER_NANOS = Duration.ofSeconds(10).toNanos();

    /** An outdated route is safe, because a receiver takes no message for a key that it does not own. */
    private static final long MAX_AGE_NANOS = Duration.ofSeconds(5).toNanos();

    private static final long MIN_AGE_NANOS = Duration.ofMillis(100).toNanos();

    /** @param mayBeAlone whether the shard sends to itself if it is in none of the routes */
    private record Basis(Map<String, KnownRoute> routes, boolean wasRead, boolean mayBeAlone) {}

    private final ManagedShard replica;
    private final ShardId shard;
    private final RouteCache routes;
    private final BooleanSupplier hasSent;
    private final Runnable wake;
    private CompletableFuture<RouteReading> read;
    private Optional<Long> sendingSinceNanos = Optional.empty();
    private Optional<Long> stoppedSinceNanos = Optional.empty();
    private Optional<Basis> basis = Optional.empty();
    private Optional<Map<ShardId, Bytes>> receivers = Optional.empty();
    private Optional<String> problem = Optional.empty();

    /** @param wake is run after each read of the routes that this has waited for */
    Destinations(ManagedShard replica, RouteCache routes, BooleanSupplier hasSent, Runnable wake) {
        this.replica = replica;
        this.shard = replica.descriptor().shard();
        this.routes = routes;
        this.hasSent = hasSent;
        this.wake = wake;
        this.read = CompletableFuture.completedFuture(routes.known());
    }

    /** Returns what is wrong with the route, if that keeps all messages back or may explain the courier's other obstacles. */
    Optional<String> problem(boolean hasObstacles) {
        return problem.filter(any -> receivers.isEmpty() || hasObstacles);
    }

    void refresh() {
        readIfOlder(MIN_AGE_NANOS);
    }

    private void readIfOlder(long ageNanos) {
        if (read.isDone() && System.nanoTime() - routes.known().endedNanos() >= ageNanos) {
            read = routes.notOlderThan(ageNanos);
            read.thenRun(wake);
        }
    }

    Optional<Map<ShardId, Bytes>> receivers(boolean routed) {
        long nowNanos = System.nanoTime();
        sendingSinceNanos = sendingSinceNanos.or(() -> Optional.of(nowNanos).filter(any -> hasSent.getAsBoolean()));
        readIfOlder(MAX_AGE_NANOS);
        RouteReading reading = routes.known();
        OptionalLong asked = reading.askedNanos();
        // A reading from before the first message may lack the shard's route.
        boolean isFresh = sendingSinceNanos
                .filter(since -> asked.isPresent() && asked.getAsLong() - since >= 0)
                .isPresent();
        boolean ownsAll = replica.shipping().ownedKeys().ownsAll(Bytes.EMPTY, Optional.empty());
        Basis now = new Basis(reading.byName(), asked.isPresent(), isFresh && !routed && ownsAll);
        if (!basis.equals(Optional.of(now))) {
            basis = Optional.of(now);
            receivers = choose(now, reading).map(Destinations::shares);
        }
        stoppedSinceNanos = receivers.isEmpty() && sendingSinceNanos.isPresent()
                ? stoppedSinceNanos.or(() -> Optional.of(nowNanos))
                : Optional.empty();
        if (stoppedSinceNanos.filter(since -> nowNanos - since < EAGER_NANOS).isPresent()) {
            refresh();
        }
        return receivers;
    }

    private Optional<Route> choose(Basis now, RouteReading reading) {
        if (!now.wasRead()) {
            problem = Optional.of("the routes cannot be read from the metadata shard");
            return Optional.empty();
        }
        SendingRoutes own = new SendingRoutes(shard, reading.routes());
        if (!own.byName().isEmpty()) {
            problem = Optional.of("its routes " + own.byName().keySet()
                            + " divide the keys differently; delete those that its clients do not use")
                    .filter(any -> own.isAmbiguous());
            return own.route();
        }
        problem = Optional.of(
                now.mayBeAlone()
                        ? "it is in no route, so it sends only to itself"
                        : "it is in no known route, and delivers nothing until it is; that is right for a restored copy");
        return now.mayBeAlone() ? Optional.of(new HashRing(List.of(shard))) : Optional.empty();
    }

    private static Map<ShardId, Bytes> shares(Route route) {
        Map<ShardId, Bytes> shares = new LinkedHashMap<>();
        route.shards()
                .forEach(receiver ->
                        shares.put(receiver, OwnedKeys.shareOf(route, receiver).encode()));
        return shares;
    }
}
