package io.quorate.statemachine.node;

import io.quorate.statemachine.client.authority.GenerationFloor;
import io.quorate.statemachine.client.authority.Ruling;
import io.quorate.statemachine.service.ShardLocator;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Leads clients away from superseded replicas, and to the members that the node's facts name. */
record InformedLocator(ShardHost host, RouteModule routes) implements ShardLocator {

    @Override
    public List<Peer> peersOf(ShardId shard) {
        return Stream.concat(
                        host.authority().membersOf(shard).peers().stream(),
                        host.served().members().stream()
                                .collect(Collectors.toMap(
                                        Peer::address, peer -> peer, (one, other) -> one, TreeMap::new))
                                .values()
                                .stream())
                .distinct()
                .toList();
    }

    @Override
    public Optional<GenerationFloor> floorOf(ShardId shard) {
        return Optional.of(host.authority().facts().floorOf(shard));
    }

    @Override
    public boolean isSuperseded(ManagedShard replica) {
        return host.authority().rule(replica) != Ruling.SERVE;
    }

    @Override
    public List<ShardId> routesOf(ShardId shard) {
        return routes.routesOf(shard);
    }

    @Override
    public CompletableFuture<Boolean> readRoutesOf(ShardId shard) {
        return routes.read(shard);
    }

    @Override
    public void wantLeader(ShardId shard) {
        host.served().hurry(shard);
    }

    @Override
    public Optional<String> whyUnavailable(ShardId shard) {
        if (host.served().wantOpened(shard)) {
            return Optional.of("is starting, and has not opened shard " + shard + " yet");
        }
        boolean onlyDamaged = host.damaged().isQuarantined(shard)
                && host.authority().membersOf(shard).peers().size() <= 1;
        return onlyDamaged
                ? Optional.of("has the only replica of shard " + shard + ", which is damaged; see 'quorate status'")
                : Optional.empty();
    }
}
