package io.quorate.topology.route;

import io.quorate.topology.ShardId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The routes that name a shard which sends messages. A message has one destination only while they all divide the keys alike. Pure.
 */
public record SendingRoutes(ShardId shard, Map<String, Route> byName) {
    /** @param byName may include routes without the shard, which are left out */
    public SendingRoutes {
        Map<String, Route> own = new TreeMap<>(byName);
        own.values().removeIf(route -> !route.shards().contains(shard));
        byName = Collections.unmodifiableMap(own);
    }

    /** Returns the route of the shard's messages; empty if it has none, or several that disagree. */
    public Optional<Route> route() {
        return byName.values().stream()
                .findFirst()
                .filter(first -> byName.values().stream().allMatch(other -> agree(first, other)));
    }

    public boolean isAmbiguous() {
        return !byName.isEmpty() && route().isEmpty();
    }

    private static boolean agree(Route one, Route other) {
        if (one.leavesOut(other) || other.leavesOut(one)) {
            return false;
        }
        return one.shards().size() == 1
                ? one.shards().equals(other.shards())
                : one.moves(other).isEmpty();
    }

    /** Returns why the shard must not get these routes in place of its present ones, if they give a key two destinations. */
    public Optional<String> conflictAfter(SendingRoutes next) {
        return next.isAmbiguous() && !byName.entrySet().containsAll(next.byName.entrySet())
                ? Optional.of(
                        "shard " + shard + " sends messages, and the routes " + next.byName.keySet()
                                + " would give them different destinations. Give all its routes the same shards and keys, and move keys with 'quorate shards split'")
                : Optional.empty();
    }

    /**
     * Returns why a writable shard must not go from one set of routes to another. A route that keeps its name is not examined, because its
     * change hands the keys over.
     *
     * @param existing the shards that the cluster has and that were not split
     */
    public static Optional<String> diversion(
            ShardId shard, Map<String, Route> before, Map<String, Route> after, Set<ShardId> existing) {
        SendingRoutes old = new SendingRoutes(shard, before);
        Optional<Route> used = old.route()
                .filter(route -> route.shards().stream().noneMatch(it -> new SendingRoutes(it, before).isAmbiguous()));
        if (used.isEmpty() || !Collections.disjoint(old.byName.keySet(), after.keySet())) {
            return Optional.empty();
        }
        Optional<Route> next = new SendingRoutes(shard, after).route();
        List<ShardId> cutOff = used.get().shards().stream()
                .filter(existing::contains)
                .filter(receiver -> next.map(route -> !agree(used.get(), route)
                                && used.get().moves(route).containsKey(receiver))
                        .orElse(!receiver.equals(shard)))
                .toList();
        return cutOff.isEmpty()
                ? Optional.empty()
                : Optional.of("shard " + shard + " sends messages by route " + String.join(", ", old.byName.keySet())
                        + ", and they would no longer reach the keys of " + cutOff
                        + ". To rename the route, declare the same one under the new name, before or in the same file."
                        + " To give it up, first remove its shards");
    }
}
