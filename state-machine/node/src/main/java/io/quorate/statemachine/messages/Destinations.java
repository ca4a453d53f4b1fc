package io.quorate.statemachine.messages;

import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.ship.OwnedKeys;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the receivers of one shard's messages. The courier's thread owns it. */
final class Destinations {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final ShardId shard;
    private final KnownRoutes routes;
    private Optional<Long> firstAskedNanos = Optional.empty();
    private Optional<KnownRoutes.Reading> seen = Optional.empty();
    private Optional<Map<ShardId, Bytes>> receivers = Optional.empty();
    private Optional<String> routeProblem = Optional.empty();

    Destinations(ShardId shard, KnownRoutes routes) {
        this.shard = shard;
        this.routes = routes;
    }

    /** Returns what is wrong with the route, if that keeps all messages back or may explain the courier's other obstacles. */
    Optional<String> problem(boolean hasObstacles) {
        return routeProblem.filter(problem -> receivers.isEmpty() || hasObstacles);
    }

    void refresh() {
        routes.refresh();
    }

    Optional<Map<ShardId, Bytes>> receivers(boolean routed) {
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
}
