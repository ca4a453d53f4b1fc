package io.quorate.statemachine.cluster.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.admin.LeaderSpread.Led;
import io.quorate.statemachine.cluster.admin.LeaderSpread.Move;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class LeaderSpreadTest {
    private static NodeId node(int number) {
        return new NodeId("n" + number);
    }

    private static Led led(int shard, int... voters) {
        List<NodeId> names =
                IntStream.of(voters).mapToObj(LeaderSpreadTest::node).toList();
        return new Led(new ShardId("s" + shard), names.get(0), names);
    }

    private static List<Led> after(List<Led> shards, List<Move> moves) {
        Map<ShardId, Move> byShard = moves.stream().collect(Collectors.toMap(Move::shard, Function.identity()));
        return shards.stream()
                .map(shard -> byShard.containsKey(shard.shard())
                        ? new Led(shard.shard(), byShard.get(shard.shard()).to(), shard.voters())
                        : shard)
                .toList();
    }

    @Test
    void whoLeadsEverythingSharesItWithAsFewMovesAsThereMustBe() {
        List<Led> all = IntStream.range(0, 9).mapToObj(i -> led(i, 1, 2, 3)).toList();
        List<Move> moves = LeaderSpread.moves(all);
        assertThat(moves).hasSize(6).allMatch(move -> move.from().equals(node(1)));
        assertThat(moves.stream().filter(move -> move.to().equals(node(2)))).hasSize(3);
        assertThat(LeaderSpread.moves(after(all, moves))).isEmpty();
    }

    @Test
    void oneMoreThanOthersIsNoReasonToMove() {
        assertThat(LeaderSpread.moves(List.of(led(1, 1, 2)))).isEmpty();
        assertThat(LeaderSpread.moves(List.of(led(1, 1, 2), led(2, 1, 2)))).hasSize(1);
        assertThat(LeaderSpread.moves(List.of(led(1, 1), led(2, 1))))
                .as("nobody else could")
                .isEmpty();
    }

    /** Whatever the members: each shard moves at most once, to one of its voters, and no further move would help. */
    @Property
    void nothingIsLeftToMove(
            @ForAll long seed, @ForAll @IntRange(max = 80) int shards, @ForAll @IntRange(min = 1, max = 7) int nodes) {
        Random random = new Random(seed);
        List<Led> all = new ArrayList<>();
        for (int i = 0; i < shards; i++) {
            int[] voters = random.ints(0, nodes)
                    .distinct()
                    .limit(1 + random.nextInt(nodes))
                    .toArray();
            all.add(led(i, voters));
        }
        List<Led> after = after(all, LeaderSpread.moves(all));
        Map<NodeId, Integer> leads = new HashMap<>();
        after.forEach(shard -> leads.merge(shard.leader(), 1, Integer::sum));
        assertThat(after)
                .allSatisfy(shard -> assertThat(shard.voters())
                        .contains(shard.leader())
                        .allMatch(voter -> leads.getOrDefault(voter, 0) + 1 >= leads.get(shard.leader())));
    }
}
