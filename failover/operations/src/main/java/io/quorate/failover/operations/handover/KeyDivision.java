package io.quorate.failover.operations.handover;

import io.quorate.topology.ShardId;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.KeyRanges;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.Inheritance;
import io.quorate.wal.ship.KeyShare;
import io.quorate.wal.ship.OwnedKeys;
import io.quorate.wal.slot.SlotCommand;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Divides the keys of a shard between two halves, and rewrites routes accordingly. Pure. */
final class KeyDivision {
    private KeyDivision() {}

    /**
     * Returns a route that sends every key to one of the halves.
     *
     * @param routes those that name the shard
     * @param boundary for ranges, the first key of the second half
     * @throws IllegalArgumentException if the routes cannot be divided in this way
     */
    static Route of(ShardId shard, List<Route> routes, List<ShardId> halves, Optional<String> boundary) {
        if (routes.isEmpty()) {
            throw new IllegalArgumentException(
                    "no route sends keys to it; add one with 'quorate topology apply', and let its clients use that");
        }
        if (routes.get(0) instanceof HashRing == boundary.isPresent()) {
            throw new IllegalArgumentException(
                    boundary.isPresent()
                            ? "a hash route is split by its arcs, without --at"
                            : "a route by ranges needs --at, the first key of the second half");
        }
        Route division =
                boundary.map(key -> at(key, halves)).orElseGet(() -> byArcs(shard, (HashRing) routes.get(0), halves));
        if (!routes.stream()
                .flatMap(route -> apply(division, shard, route).shards().stream())
                .toList()
                .containsAll(halves)) {
            throw new IllegalArgumentException(
                    "one half would get no keys, because '" + boundary.orElse("") + "' is not inside its range");
        }
        return division;
    }

    static Route at(String key, List<ShardId> halves) {
        return new KeyRanges(
                List.of(new KeyRanges.Range("", key, halves.get(0)), new KeyRanges.Range(key, "", halves.get(1))));
    }

    /** Returns what a half takes over with its promotion. Below feature level 10, that is its share of the timers but not of the keys. */
    static Inheritance inheritance(Route division, ShardId half, List<SlotCommand> slots, int featureLevel) {
        Optional<OwnedKeys.Rule> keys = Optional.of(new OwnedKeys.Rule(half, List.of(division)))
                .filter(rule -> featureLevel >= VersionSupport.OWNERSHIP);
        return new Inheritance(slots, Optional.of(new KeyShare(division, half)), keys, Optional.empty());
    }

    /** The ring grows only if the shard has an odd number of arcs. */
    private static Route byArcs(ShardId shard, HashRing ring, List<ShardId> halves) {
        int factor = Collections.frequency(ring.arcs(), shard) % 2 + 1;
        List<ShardId> arcs = new ArrayList<>();
        int owned = 0;
        for (int arc = 0; arc < ring.arcs().size() * factor; arc++) {
            arcs.add(halves.get(ring.arcs().get(arc / factor).equals(shard) ? owned++ % 2 : 0));
        }
        return new HashRing(arcs);
    }

    /** Returns the route with the halves in place of the shard. No other key moves. */
    static Route apply(Route division, ShardId shard, Route route) {
        if (route instanceof HashRing ring && division instanceof HashRing halves) {
            return onRing(halves.arcs(), shard, ring.arcs());
        }
        if (route instanceof KeyRanges ranges && division instanceof KeyRanges halves) {
            return new KeyRanges(ranges.ranges().stream()
                    .flatMap(range -> range.shard().equals(shard) ? cut(range, halves) : Stream.of(range))
                    .toList());
        }
        throw new IllegalArgumentException("both a hash route and a route by ranges send keys to it");
    }

    private static Route onRing(List<ShardId> halves, ShardId shard, List<ShardId> ring) {
        int size = ring.size();
        while (size % halves.size() != 0) {
            size += ring.size();
        }
        if (size > HashRing.MOST_ARCS) {
            throw new IllegalArgumentException(
                    "a route would need " + size + " arcs, and the limit is " + HashRing.MOST_ARCS);
        }
        List<ShardId> arcs = new ArrayList<>();
        for (int arc = 0; arc < size; arc++) {
            ShardId owner = ring.get(arc * ring.size() / size);
            arcs.add(owner.equals(shard) ? halves.get(arc * halves.size() / size) : owner);
        }
        return new HashRing(arcs);
    }

    private static Stream<KeyRanges.Range> cut(KeyRanges.Range range, KeyRanges halves) {
        Set<ShardId> owners = new KeyRanges(List.of(range)).moves(halves).get(range.shard());
        if (owners.size() == 1) {
            return Stream.of(new KeyRanges.Range(
                    range.from(), range.to(), owners.iterator().next()));
        }
        String boundary = halves.ranges().get(1).from();
        return Stream.of(
                new KeyRanges.Range(range.from(), boundary, halves.shards().get(0)),
                new KeyRanges.Range(boundary, range.to(), halves.shards().get(1)));
    }
}
