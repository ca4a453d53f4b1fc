package io.quorate.statemachine.route;

import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.Bytes;
import java.util.Optional;

/**
 * One version of a route.
 *
 * @param route empty if it was removed, or never existed
 * @param version changes with the route; 0 if it never existed
 */
public record KnownRoute(Optional<Route> route, long version) {
    static final KnownRoute NONE = new KnownRoute(Optional.empty(), 0);

    Optional<ShardId> shardOf(Bytes key) {
        return route.flatMap(known -> known.shardOf(key.toArray()));
    }
}
