package io.quorate.statemachine.node.watch;

import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.identity.NodeIdentity;
import io.quorate.wal.engine.MembershipProvider;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.membership.MembershipPreset;
import io.quorate.wal.membership.MembershipService;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the membership protocol of a node that has one on its class path, and keeps its seeds current: the peers of the node's shards and,
 * on the metadata shard's leader, all registered nodes. One thread calls {@link #poll}; any thread may call the other methods.
 */
public final class MembershipWatch implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(MembershipWatch.class);
    private static final int SHARDS_PER_POLL = 50;

    private final Optional<MembershipProvider> provider = ServiceLoader.load(
                    MembershipProvider.class, MembershipProvider.class.getClassLoader())
            .findFirst();
    private final String address;
    private final MembershipPreset preset;

    private volatile Optional<MembershipService> service = Optional.empty();
    /** Guarded by this. */
    private boolean closed;

    private final Set<String> peers = new TreeSet<>();
    private int pollsToSkip;
    private Set<String> seeds = Set.of();
    private List<NodeRecord> nodes = List.of();
    private Optional<Lsn> nodesReadAt = Optional.empty();

    public MembershipWatch(String address, MembershipPreset preset) {
        this.address = address;
        this.preset = preset;
    }

    /** Returns the member; empty before the first poll, after the close, and without a protocol. */
    public Optional<MembershipService> service() {
        return service;
    }

    /** Starts the member if it has not started, and updates its seeds. */
    public void poll(NodeIdentity self, ShardHost host) {
        start(self, host).ifPresent(member -> {
            readPeers(host);
            Set<String> next = new TreeSet<>(peers);
            readNodes(host);
            for (NodeRecord node : nodes) {
                node.removed().forEach(member::evict);
                if (node.isRegistered()) {
                    next.add(node.address());
                }
            }
            if (!next.equals(seeds)) {
                seeds = next;
                member.setSeeds(next);
            }
        });
    }

    private synchronized Optional<MembershipService> start(NodeIdentity self, ShardHost host) {
        if (service.isEmpty() && !closed) {
            service = provider.map(protocol -> protocol.start(
                    self.cluster().orElseThrow(),
                    self.peer(),
                    address,
                    preset,
                    host.transportOf(protocol.name()),
                    host.executors().threads()));
        }
        return service;
    }

    /** Reads the peers of all shards; less often with many active shards, so that the cost per second is bounded. */
    private void readPeers(ShardHost host) {
        if (--pollsToSkip < 0) {
            peers.clear();
            host.served().members().forEach(peer -> peers.add(peer.address()));
            pollsToSkip = host.served().active().size() / SHARDS_PER_POLL;
        }
    }

    /** Reads the registered nodes, but only on the leader and only if the metadata has changed. */
    private void readNodes(ShardHost host) {
        Optional<ManagedShard> metadata =
                host.find(MetadataShard.ID).filter(shard -> shard.status().leads());
        Optional<Lsn> applied = metadata.map(shard -> shard.status().applied());
        if (applied.equals(nodesReadAt)) {
            return;
        }
        try {
            nodes = metadata.stream()
                    .flatMap(shard -> new MetadataShard(shard).list(NodeRecord.PREFIX, NodeRecord.class).stream())
                    .toList();
            nodesReadAt = applied;
        } catch (AdminException e) {
            log.debug("the cluster's nodes cannot be read now: {}", e.getMessage());
        }
    }

    /** Leaves the membership. */
    @Override
    public synchronized void close() {
        closed = true;
        service.ifPresent(MembershipService::close);
        service = Optional.empty();
    }
}
