package io.quorate.statemachine.cluster.admin;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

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

    /** Resolves a name among given shards and routes, such as those of a backup, by the same rule. It returns empty unless the name means a route. */
    public static Optional<List<ShardId>> ofRoute(ShardId name, Collection<ShardId> shards, Map<String, Route> routes) {
        return shards.contains(name) ? Optional.empty() : shardsOf(routes, name.value());
    }

    /** As {@link #named}, but returns empty for a shard. */
    public static Optional<List<ShardId>> ifRoute(ClusterCalls calls, ShardId name) {
        return Optional.of(named(calls, name)).filter(shards -> !shards.equals(List.of(name)));
    }

    /** Words the error of an operation that takes no route. */
    public static String notAShard(ShardId route, List<ShardId> shards) {
        return route + " is a route, and not a shard; its shards are "
                + shards.stream().map(ShardId::value).collect(Collectors.joining(", "));
    }

    /** Returns the shards of a route in the order of their names, or empty if there is no such route. */
    public static Optional<List<ShardId>> ofRoute(ClusterCalls calls, String route) {
        return shardsOf(calls.onMetadata(ShardOps.ROUTES, EMPTY).routes(), route);
    }

    private static Optional<List<ShardId>> shardsOf(Map<String, Route> routes, String route) {
        return Optional.ofNullable(routes.get(route))
                .map(it -> it.shards().stream().distinct().sorted().toList());
    }
}
