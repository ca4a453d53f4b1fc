package io.quorate.topology.route;

import io.quorate.topology.ShardId;
import io.quorate.topology.api.Stable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Which of several shards holds a key. */
@Stable
public sealed interface Route permits HashRing, KeyRanges {
    /** The shard that holds a key; empty if none does. */
    Optional<ShardId> shardOf(byte[] key);

    /** All that hold keys, each once. */
    List<ShardId> shards();

    /** Whether some key that has a shard by this route would have none by another. */
    boolean leavesOut(Route next);

    /**
     * What changes hands where another route takes the place of this one: by shard that loses keys, those that hold them then, none if nobody
     * does. Where routes are of different kinds every key may be anywhere.
     */
    Map<ShardId, Set<ShardId>> moves(Route next);

    /** All shards of one route lose keys to all of another. */
    static Map<ShardId, Set<ShardId>> allMove(Route from, Route to) {
        Map<ShardId, Set<ShardId>> moves = new TreeMap<>();
        from.shards().forEach(shard -> moves.put(shard, new TreeSet<>(to.shards())));
        return moves;
    }

    /** Notes who holds some keys, and who will. */
    static void note(Optional<ShardId> now, Optional<ShardId> then, Map<ShardId, Set<ShardId>> moves) {
        if (now.isPresent() && !now.equals(then)) {
            moves.computeIfAbsent(now.get(), loser -> new TreeSet<>())
                    .addAll(then.stream().toList());
        }
    }
}
