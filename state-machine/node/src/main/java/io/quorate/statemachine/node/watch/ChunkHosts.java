package io.quorate.statemachine.node.watch;

import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.rpc.AdminConnector;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.stripe.ChunkHost;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.wal.resource.TaskThreads;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The nodes of this node's cluster, by the cluster's metadata. Who asks waits the first time only; later it is asked again in the
 * background, now and then. Thread-safe.
 */
public final class ChunkHosts implements Supplier<Map<NodeId, ChunkHost>> {
    private static final Logger log = LoggerFactory.getLogger(ChunkHosts.class);
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final String self;
    private final AdminConnector connector;
    private final BiFunction<PeerId, String, String> addresses;
    private volatile List<NodeRecord> known = List.of();
    /** Guarded by this. */
    private CompletableFuture<Void> asking = CompletableFuture.completedFuture(null);

    private long askedNanos = System.nanoTime() - VALID_NANOS;

    /**
     * @param self address of this node, which knows others
     * @param addresses turns a peer's recorded address into its current one
     */
    public ChunkHosts(String self, AdminConnector connector, BiFunction<PeerId, String, String> addresses) {
        this.addresses = addresses;
        this.self = self;
        this.connector = connector;
    }

    @Override
    public Map<NodeId, ChunkHost> get() {
        CompletableFuture<Void> now;
        synchronized (this) {
            boolean old = known.isEmpty() || System.nanoTime() - askedNanos >= VALID_NANOS;
            if (old && asking.isDone()) {
                askedNanos = System.nanoTime();
                asking = CompletableFuture.runAsync(this::refresh, TaskThreads.AT_ONCE);
            }
            now = asking;
        }
        if (known.isEmpty()) {
            now.join();
        }
        return hosts(known, addresses);
    }

    /** Reads the nodes now, and returns whether that succeeded. Blocking. */
    public boolean refresh() {
        try (ClusterCalls calls = connector.open(List.of(self), PATIENCE, line -> log.debug("{}", line))) {
            known = calls.nodes(calls.deadline());
            return true;
        } catch (AdminException e) {
            log.info(
                    "cannot see which nodes there are for chunks, knows {}: {}",
                    hosts(known, addresses).keySet(),
                    e.getMessage());
            return false;
        }
    }

    /** All nodes that are registered. */
    public static Map<NodeId, ChunkHost> ask(ClusterCalls calls) {
        return hosts(calls.nodes(calls.deadline()), (peer, recorded) -> recorded);
    }

    private static Map<NodeId, ChunkHost> hosts(
            List<NodeRecord> records, BiFunction<PeerId, String, String> addresses) {
        Map<NodeId, ChunkHost> hosts = new TreeMap<>();
        for (NodeRecord record : records) {
            hosts.put(
                    record.node(),
                    new ChunkHost(addresses.apply(record.peer(), record.address()), record.zone(), record.chunks()));
        }
        return Map.copyOf(hosts);
    }
}
