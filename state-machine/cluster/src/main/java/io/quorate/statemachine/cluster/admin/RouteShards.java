package io.quorate.statemachine.cluster.admin;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import java.util.List;
import java.util.Optional;

/** Finds the shards that an operator means by a name. Blocking. */
public final class RouteShards {
    private RouteShards() {}

    /**
     * Returns the shard of this name or, if there is none, the shards of the route of this name.
     *
     * @throws AdminException {@code UNKNOWN_SHARD} if the cluster has neither
     */
    public static List<ShardId> named(ClusterCalls calls, ShardId name) {
        try {
            calls.find(name);
            return List.of(name);
        } catch (AdminException e) {
            if (e.kind() != AdminError.UNKNOWN_SHARD) {
                throw e;
            }
            return ofRoute(calls, name.value()).orElseThrow(() -> e);
        }
    }

    /** Returns the shards of a route in the order of their names, or empty if there is no such route. */
    public static Optional<List<ShardId>> ofRoute(ClusterCalls calls, String route) {
        Route found = calls.onMetadata(ShardOps.ROUTES, EMPTY).routes().get(route);
        return Optional.ofNullable(found)
                .map(it -> it.shards().stream().distinct().sorted().toList());
    }
}
