package io.quorate.statemachine.cluster.protocol;

import io.quorate.statemachine.client.net.NodeAddress;
import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.route.RouteJson;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * The initial peers, shards and routes of a cluster that forms itself. The lists are sorted, so plans that differ only in order are equal.
 *
 * @param peers the {@code host:port} of each initial node
 */
public record BootstrapPlan(
        List<String> peers,
        List<InitialShard> shards,
        @IfSet List<InitialRoute> routes) {

    /** A shard that gets a replica on every initial peer. */
    public record InitialShard(ShardId name, String application, Consensus engine) {
        public InitialShard {
            if (name.equals(ShardId.METADATA)) {
                throw new IllegalArgumentException(
                        "the shard name '" + name + "' is reserved for the cluster's metadata");
            }
            ShardDescriptor.checkApplicationName(application);
            engine.checked();
        }

        @Override
        public String toString() {
            return name + " (" + application + " on " + engine + ")";
        }
    }

    /** A route over initial shards. */
    public record InitialRoute(ShardId name, Route route) {
        public InitialRoute {
            Objects.requireNonNull(route, "route");
        }

        @Override
        public String toString() {
            return name + " " + RouteJson.write(route);
        }
    }

    public BootstrapPlan(List<String> peers, List<InitialShard> shards) {
        this(peers, shards, List.of());
    }

    public BootstrapPlan {
        if (peers.isEmpty()) {
            throw new IllegalArgumentException("a bootstrap needs the address of at least one initial peer");
        }
        peers.forEach(NodeAddress::parse);
        peers = peers.stream()
                .map(peer -> peer.contains("%") ? peer : peer.toLowerCase(Locale.ROOT))
                .sorted()
                .toList();
        shards = shards.stream()
                .sorted(Comparator.comparing(shard -> shard.name().value()))
                .toList();
        requireDistinct("peer", peers);
        List<ShardId> names = shards.stream().map(InitialShard::name).toList();
        requireDistinct("shard", names);
        routes =
                routes.stream().sorted(Comparator.comparing(InitialRoute::name)).toList();
        requireDistinct("route", routes.stream().map(InitialRoute::name).toList());
        routes.forEach(route -> check(route, names));
    }

    private static void check(InitialRoute route, List<ShardId> shards) {
        if (shards.contains(route.name()) || route.name().equals(ShardId.METADATA)) {
            throw new IllegalArgumentException(
                    "the initial route " + route.name() + " has the name of a shard, and needs one of its own");
        }
        for (ShardId shard : route.route().shards()) {
            if (!shards.contains(shard)) {
                throw new IllegalArgumentException("the initial route " + route.name() + " names shard " + shard
                        + ", which is not among the initial shards " + shards);
            }
        }
    }

    private static void requireDistinct(String kind, List<?> sorted) {
        for (int i = 1; i < sorted.size(); i++) {
            if (sorted.get(i).equals(sorted.get(i - 1))) {
                throw new IllegalArgumentException("the initial " + kind + " " + sorted.get(i) + " is listed twice");
            }
        }
    }

    /** @throws IllegalArgumentException if a shard needs an application that is not among these */
    public void requireApplications(List<String> offered) {
        for (InitialShard shard : shards) {
            if (!offered.contains(shard.application())) {
                throw new MissingApplicationException("the initial shard " + shard.name() + " needs the application '"
                        + shard.application() + "', but this node has only " + offered);
            }
        }
    }

    @Override
    public String toString() {
        return "peers " + peers + " and shards " + shards + (routes.isEmpty() ? "" : " and routes " + routes);
    }
}
