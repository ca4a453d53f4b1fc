package io.quorate.statemachine.route;

import io.quorate.statemachine.kv.KvEntry;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * What a {@link RouteCache} knows after a read of the metadata.
 *
 * @param byShard the names of the routes that each shard is in
 * @param askedNanos when the last successful read began; empty if there was none
 * @param endedNanos when the last read ended, whether it succeeded or not
 * @param failure why the last read failed, in which case the routes that it could not read are those of an earlier one
 */
public record RouteReading(
        Map<String, KnownRoute> byName,
        Map<ShardId, List<ShardId>> byShard,
        OptionalLong askedNanos,
        long endedNanos,
        Optional<Throwable> failure) {

    public KnownRoute get(String name) {
        return byName.getOrDefault(name, KnownRoute.NONE);
    }

    /** Returns the routes that exist, by their names. */
    public Map<String, Route> routes() {
        Map<String, Route> routes = new TreeMap<>();
        byName.forEach((name, known) -> known.route().ifPresent(route -> routes.put(name, route)));
        return routes;
    }

    /**
     * Returns the reading of these entries of the metadata. A route that has not changed is not decoded again. A damaged record makes the
     * reading a failed one, because any shard might be in that route, but the other routes are still taken from it.
     */
    RouteReading next(List<KvEntry> entries, long asked, long ended) {
        Map<String, KnownRoute> names = new HashMap<>();
        Map<ShardId, List<ShardId>> shards = new HashMap<>();
        Optional<Throwable> damage = Optional.empty();
        for (KvEntry entry : entries) {
            String name = entry.key().utf8().substring(RouteJson.PREFIX.length());
            KnownRoute known = get(name);
            try {
                known = known.version() == entry.version()
                        ? known
                        : new KnownRoute(RouteJson.findIn(entry), entry.version());
            } catch (IllegalArgumentException | IllegalStateException e) {
                damage = Optional.of(new IllegalStateException("the record of route '" + name + "' is damaged", e));
            }
            names.put(name, known);
            for (ShardId shard : known.route().map(Route::shards).orElse(List.of())) {
                shards.computeIfAbsent(shard, _ -> new ArrayList<>()).add(new ShardId(name));
            }
        }
        OptionalLong lastSuccess = damage.isEmpty() ? OptionalLong.of(asked) : askedNanos;
        return new RouteReading(Map.copyOf(names), Map.copyOf(shards), lastSuccess, ended, damage);
    }

    RouteReading failed(Throwable why, long ended) {
        return new RouteReading(byName, byShard, askedNanos, ended, Optional.of(why));
    }
}
