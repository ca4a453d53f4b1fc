package io.quorate.tests.cluster;

import io.quorate.statemachine.cluster.ship.ShippingConfig;
import io.quorate.statemachine.cluster.ship.StandbyShippers;
import io.quorate.statemachine.store.hosted.ShipProgress;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ThreadOwner;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Does what a node does beside its shards: sends to standbys what the slots of its shards ask for. */
public final class Shipping implements AutoCloseable {
    private final InProcessCluster cluster;
    private final Map<String, StandbyShippers> shippers = new ConcurrentHashMap<>();
    private final Thread thread = new Thread(this::run, "shipping");
    private volatile boolean closed;

    public Shipping(InProcessCluster cluster) {
        this.cluster = cluster;
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        while (!closed) {
            for (String node : cluster.runningNodes()) {
                Optional.ofNullable(cluster.host(node))
                        .ifPresent(host -> shippers(node).look(host.shards().all()));
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        }
    }

    private StandbyShippers shippers(String node) {
        return shippers.computeIfAbsent(
                node,
                name -> new StandbyShippers(
                        Optional.empty(), ShippingConfig.NONE, new Random(name.hashCode()), new ThreadOwner()));
    }

    /** As the node knows that leads. */
    public Optional<ShipProgress> progress(ShardDescriptor shard, String slot) {
        return cluster.leaderNow(shard)
                .flatMap(node -> cluster.shard(node, shard).shipping().progress(slot));
    }

    @Override
    public void close() {
        closed = true;
        shippers.values().forEach(StandbyShippers::close);
    }
}
