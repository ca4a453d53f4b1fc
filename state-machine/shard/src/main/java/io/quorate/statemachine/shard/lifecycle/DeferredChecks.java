package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.host.HostedShard;
import io.quorate.statemachine.shard.apply.CheckpointStorage;
import io.quorate.statemachine.shard.health.DiskGuard;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.io.LinkedTrees;
import io.quorate.wal.log.LogStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the checkpoints that the node's start has left unread, while their replicas serve. Damage that it or a store finds is recorded for a
 * repair. The replica stays open, since its shard may need its vote for that repair, but tries to hand over its leadership. Thread-safe.
 */
final class DeferredChecks {
    private static final Logger log = LoggerFactory.getLogger(DeferredChecks.class);
    private static final long BYTES_PER_SECOND = 64 << 20;
    private static final long RETRY_MILLIS = 1_000;
    private static final long CLOSE_TIMEOUT_MILLIS = 5_000;
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(5);

    private final ShardHost host;
    private final DiskGuard disk;
    private final ReplicaScrub scrub;
    private final DamageRecords damage;
    private final Path links;
    private final Thread worker;
    private final Map<UUID, ShardDescriptor> unread = new ConcurrentHashMap<>();
    /** The unread groups whose checkpoints another member waits for. They go first, and nothing is throttled meanwhile. */
    private final Set<UUID> awaited = ConcurrentHashMap.newKeySet();
    /** The voters that each damaged replica has asked to lead. Each is asked once, because all of them may be damaged. */
    private final Map<UUID, Set<PeerId>> asked = new HashMap<>();

    /** The damaged groups whose checkpoints another member has needed. */
    private final Set<UUID> withheld = ConcurrentHashMap.newKeySet();

    /** The spare bytes of the disk at which each group gives up its fallback. */
    private final Map<UUID, Long> fallbackLimits = new ConcurrentHashMap<>();

    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile boolean starting = true;
    private CompletableFuture<?> transfer = CompletableFuture.completedFuture(null);

    DeferredChecks(ShardHost host, DiskGuard disk, ReplicaScrub scrub) {
        this.host = host;
        this.disk = disk;
        this.scrub = scrub;
        this.damage = host.lives().damage();
        this.links = host.directory().live(new UUID(0, 1));
        this.worker = host.executors().threads().task(host.settings().self().node() + "-check", Stop.FINISH, this::run);
    }

    /** Returns the factory for a replica that is about to be opened. */
    ReplicaStores storesOf(ShardDescriptor shard) {
        return new ReplicaStores(
                shard, host.settings().storesOf(shard), host.directory().live(shard.groupId()), this);
    }

    /** Takes over the check of a replica's checkpoint, or returns false if the caller has to do it now. */
    synchronized boolean tryDefer(ShardDescriptor shard) {
        boolean defers = starting && !damage.isSuspect(shard);
        if (defers) {
            unread.put(shard.groupId(), shard);
        }
        return defers;
    }

    /** Must be called once the start has opened the replicas. */
    synchronized void start() throws IOException {
        DurableFiles.deleteTree(links);
        starting = false;
        if (!unread.isEmpty()) {
            worker.start();
        }
    }

    boolean maySend(ShardDescriptor shard) {
        if (unread.containsKey(shard.groupId())) {
            awaited.add(shard.groupId());
            return false;
        }
        if (damage.affectsCheckpoints(shard.groupId())) {
            withheld.add(shard.groupId());
            return false;
        }
        return true;
    }

    /** An unread or damaged replica keeps its fallback until half of the disk's spare space is gone. */
    boolean keepsFallback(UUID group) {
        if (!unread.containsKey(group) && !damage.affectsCheckpoints(group)) {
            fallbackLimits.remove(group);
            return false;
        }
        disk.look();
        long spare = disk.spareBytes();
        return spare > fallbackLimits.merge(group, spare / 2, (limit, half) -> spare > limit ? limit : Long.MAX_VALUE);
    }

    void sending(ShardDescriptor shard) {
        scrub.request(shard.shard());
    }

    void found(ShardDescriptor shard, String what) {
        damage.foundInStore(shard, what);
    }

    private void run() {
        Deque<UUID> queue = new ArrayDeque<>(unread.keySet());
        try {
            while (!queue.isEmpty()) {
                UUID group =
                        queue.stream().filter(awaited::contains).findFirst().orElse(queue.peek());
                queue.remove(group);
                try {
                    check(unread.get(group));
                    unread.remove(group);
                } catch (IOException | UncheckedIOException e) {
                    log.warn(
                            "[{}] cannot check group {} yet: {}",
                            host.settings().self(),
                            group,
                            e.toString());
                    queue.add(group);
                    pause(RETRY_MILLIS);
                }
            }
            log.info(
                    "[{}] has checked the checkpoints that it started from",
                    host.settings().self());
        } catch (CancellationException e) {
            log.debug("[{}] stops checking its checkpoints", host.settings().self(), e);
        }
    }

    /** A later checkpoint serves as well as the opened one: it inherits the checksums of its files, and compactions check what they read. */
    private void check(ShardDescriptor shard) throws IOException {
        pause(0);
        Optional<HostedShard> replica = host.find(shard.shard());
        CheckpointStorage storage = new CheckpointStorage(host.directory().checkpointsOf(shard));
        Optional<StateCheckpoint> newest = storage.newest();
        if (replica.isEmpty() || newest.isEmpty()) {
            return;
        }
        Path checkpoint = newest.get().directory();
        try {
            DurableFiles.deleteTree(links);
            LinkedTrees.link(checkpoint, links);
            if (!storage.newest().equals(newest)) {
                throw new IOException("its checkpoint was replaced");
            }
            CheckpointStorage.verify(links, host.settings().stores(), this::throttle);
        } catch (IOException e) {
            synchronized (host.lives()) {
                pause(0);
                if (!DiskErrors.isDamage(e) || !host.find(shard.shard()).equals(replica)) {
                    throw e;
                }
                found(shard, e.getMessage().replace(links.toString(), checkpoint.toString()));
            }
        } finally {
            DurableFiles.deleteTree(links);
        }
    }

    private void throttle(long bytes) {
        awaited.retainAll(unread.keySet());
        pause(awaited.isEmpty() && !disk.isFull() ? bytes * 1000 / BYTES_PER_SECOND : 0);
    }

    private void pause(long millis) {
        ReplicaScrub.pause(closed, millis);
    }

    /** One thread calls this about once a second. */
    void tick() {
        withheld.removeIf(group -> !damage.affectsCheckpoints(group));
        Set<UUID> unfit = new HashSet<>(withheld);
        unfit.addAll(damage.damagedStores());
        asked.keySet().retainAll(unfit);
        for (UUID group : unfit) {
            host.lives().served().find(group).ifPresent(served -> handOver(group, served.shard()));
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

    /** Waits for the file that is being read, because the next start uses the same links. */
    void close() {
        closed.countDown();
        try {
            worker.join(CLOSE_TIMEOUT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
