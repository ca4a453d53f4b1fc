package io.quorate.failover.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.Route;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RouteGroupTest {
    private static List<ShardId> names(String... shards) {
        return Stream.of(shards).map(ShardId::new).toList();
    }

    private static Route route(String... shards) {
        return new HashRing(names(shards));
    }

    private static List<ShardDescriptor> shards(String application, String... shards) {
        List<Peer> peers = List.of(new Peer(PeerId.parse("n1.0000000000000001"), "127.0.0.1:1", Role.VOTER));
        ClusterId cluster = new ClusterId(new UUID(0, 1));
        return names(shards).stream()
                .map(name -> new ShardDescriptor(cluster, name, Generation.FIRST, application, peers))
                .toList();
    }

    private static Optional<RouteCut.Mark> cut(int id, int shards) {
        return Optional.of(new RouteCut.Mark(new UUID(0, id), shards, true, Optional.empty()));
    }

    @Test
    void routesThatShareAShardAreOneGroup() {
        Map<String, Route> routes =
                Map.of("p", route("a", "b"), "q", route("c", "d"), "r", route("b", "c"), "s", route("e", "f"));

        assertThat(RouteGroup.of(routes, shards("bank", "a", "b", "c", "d", "e", "f")))
                .containsExactly(
                        new RouteGroup(List.of("p", "q", "r"), Set.copyOf(names("a", "b", "c", "d"))),
                        new RouteGroup(List.of("s"), Set.copyOf(names("e", "f"))));
    }

    @Test
    void aRouteOfOneShardOrOfABuiltInApplicationOrWithAnAbsentShardIsNoGroup() {
        assertThat(RouteGroup.of(Map.of("p", route("a")), shards("bank", "a"))).isEmpty();
        assertThat(RouteGroup.of(Map.of("p", route("a", "b")), shards("kv", "a", "b")))
                .isEmpty();
        assertThat(RouteGroup.of(Map.of("p", route("a", "b", "c")), shards("bank", "a", "b")))
                .isEmpty();
    }

    @Test
    void copiesAreKeptOnlyIfTheyAreAllThoseOfOneCut() {
        assertThat(RouteCut.Mark.sharedBy(List.of(cut(1, 2), cut(1, 2)))).isEqualTo(cut(1, 2));
        assertThat(RouteCut.Mark.sharedBy(List.of(cut(1, 2), cut(2, 2)))).isEmpty();
        assertThat(RouteCut.Mark.sharedBy(List.of(cut(1, 2), Optional.empty()))).isEmpty();
        assertThat(RouteCut.Mark.sharedBy(List.of(cut(1, 3), cut(1, 3)))).isEmpty();
    }
}
