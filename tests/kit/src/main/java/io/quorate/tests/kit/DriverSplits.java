package io.quorate.tests.kit;

import io.quorate.topology.ShardId;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.KeyRanges;
import io.quorate.topology.route.Route;
import io.quorate.wal.ship.OwnedKeys;
import java.util.ArrayList;
import java.util.List;

/** The routes by which a {@link ShardDriver} is split into {@code NAME-a} and {@code NAME-b}. */
final class DriverSplits {
    private DriverSplits() {}

    static Route at(ShardId shard, String boundary) {
        if (boundary.isEmpty()) {
            throw new IllegalArgumentException("the boundary is empty, so the first half would get no keys");
        }
        return new KeyRanges(List.of(
                new KeyRanges.Range("", boundary, half(shard, "a")),
                new KeyRanges.Range(boundary, "", half(shard, "b"))));
    }

    static Route byHash(ShardId shard, OwnedKeys owned) {
        List<ShardId> arcs = new ArrayList<>();
        for (int pair = 0; pair < 1 << owned.rules().size(); pair++) { // Each split halves the arcs of the one before.
            arcs.addAll(List.of(half(shard, "a"), half(shard, "b")));
        }
        return new HashRing(arcs);
    }

    private static ShardId half(ShardId shard, String suffix) {
        return new ShardId(shard + "-" + suffix);
    }

    static void check(ShardId shard, Route division) {
        if (division.shards().size() != 2
                || division.shards().contains(shard)
                || new HashRing(List.of(shard)).leavesOut(division)) {
            throw new IllegalArgumentException(
                    "a split needs a route that sends every key to one of two new shards: " + division);
        }
    }
}
