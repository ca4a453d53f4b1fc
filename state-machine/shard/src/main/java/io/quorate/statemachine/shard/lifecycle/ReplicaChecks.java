package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.lifecycle.ReplicaState.Mark;
import io.quorate.statemachine.store.health.DiskGuard;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.LogStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Decides what a replica may do while the {@link Scrubber} has not read its checkpoint, or has found damage. A damaged replica stays open, since
 * its shard may need its vote for the repair, but tries to hand over its leadership. Thread-safe.
 */
final class ReplicaChecks {
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(5);

    private final HostResources host;
    private final ShardLives lives;
    private final DiskGuard disk;
    private final Scrubber scrubber;

    /** The voters that each damaged replica has asked to lead. Each is asked once, because all of them may be damaged. */
    private final Map<UUID, Set<PeerId>> asked = new HashMap<>();

    /** The damaged groups whose checkpoints another member has needed. */
    private final Set<UUID> withheld = ConcurrentHashMap.newKeySet();

    /** The spare bytes of the disk at which each group gives up its fallback. */
    private final Map<UUID, Long> fallbackLimits = new ConcurrentHashMap<>();

    private volatile boolean starting = true;
    private CompletableFuture<?> transfer = CompletableFuture.completedFuture(null);

    ReplicaChecks(HostResources host, ShardLives lives) {
        this.host = host;
        this.lives = lives;
        this.disk = host.disk();
        this.scrubber = new Scrubber(host, lives);
    }

    /** Returns the factory for a replica that is about to be opened. */
    ReplicaStores storesOf(ShardDescriptor shard) {
        return new ReplicaStores(shard, host.storesOf(shard), host.directory().live(shard.groupId()), this);
    }

    /** Takes over the check of a replica's checkpoint, or returns false if the caller has to do it now. */
    synchronized boolean tryDefer(ShardDescriptor shard) {
        boolean defers = starting && !lives.damage().isSuspect(shard);
        if (defers) {
            scrubber.defer(shard);
        }
        return defers;
    }

    /** Must be called once the start has opened the replicas. */
    synchronized void start() throws IOException {
        starting = false;
        scrubber.start();
    }

    boolean maySend(ShardDescriptor shard) {
        if (scrubber.isUnread(shard.groupId())) {
            scrubber.hurry(shard.groupId());
            return false;
        }
        if (hasDamagedCheckpoints(shard.groupId())) {
            withheld.add(shard.groupId());
            return false;
        }
        return true;
    }

    /** An unread or damaged replica keeps its fallback until half of the disk's spare space is gone. */
    boolean keepsFallback(UUID group) {
        if (!scrubber.isUnread(group) && !hasDamagedCheckpoints(group)) {
            fallbackLimits.remove(group);
            return false;
        }
        disk.look();
        long spare = disk.spareBytes();
        return spare > fallbackLimits.merge(group, spare / 2, (limit, half) -> spare > limit ? limit : Long.MAX_VALUE);
    }

    /** Has a replica scrubbed without waiting for the next pass over all. */
    void sending(ShardDescriptor shard) {
        scrubber.request(shard.shard());
    }

    void found(ShardDescriptor shard, String what) {
        lives.foundInStore(shard, what);
    }

    /** Starts the scrubs that are due, and has damaged leaders hand over. One thread calls this about once a second. */
    void tick() {
        scrubber.tick();
        withheld.removeIf(group -> !hasDamagedCheckpoints(group));
        Set<UUID> unfit = new HashSet<>(withheld);
        unfit.addAll(lives.table().groupsWith(Mark.DAMAGED_STORE));
        asked.keySet().retainAll(unfit);
        for (UUID group : unfit) {
            lives.served().find(group).ifPresent(served -> handOver(group, served.shard()));
        }
    }

    private void handOver(UUID group, ShardReplica replica) {
        LogStatus status = replica.status();
        if (!status.leads() || !transfer.isDone()) {
            return;
        }
        Set<PeerId> tried = asked.computeIfAbsent(group, first -> new HashSet<>(Set.of(status.self())));
        for (Peer peer : status.peers()) {
            if (peer.role() == Role.VOTER && tried.add(peer.id())) {
                transfer = replica.membership().transferLeadership(peer.id(), TRANSFER_TIMEOUT);
                return;
            }
        }
    }

    void scrubNow(Optional<ShardId> shard, Consumer<String> progress) {
        scrubber.scrubNow(
                shard.isEmpty()
                        ? lives.served().replicas()
                        : lives.served().replica(shard.get()).stream().toList(),
                progress);
    }

    private boolean hasDamagedCheckpoints(UUID group) {
        return lives.table().stateOf(group).hasDamagedCheckpoints();
    }

    void close() {
        scrubber.close();
    }
}
