package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.host.HostedShard;
import io.quorate.statemachine.shard.apply.CheckpointStorage;
import io.quorate.statemachine.shard.health.DiskGuard;
import io.quorate.statemachine.shard.lifecycle.ReplicaState.Mark;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.io.LinkedTrees;
import io.quorate.wal.log.LogStatus;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the files of serving replicas, and reports damage to {@link ShardLives}. The deferred check reads, once and quickly, the checkpoints
 * that the node's start has left unread. The scrub reads, repeatedly and slowly, what a restart would need: each replica's newest checkpoint
 * and its closed log segments. A damaged replica stays open, since its shard may need its vote for the repair, but tries to hand over its
 * leadership. Thread-safe.
 */
final class ReplicaChecks {
    private static final Logger log = LoggerFactory.getLogger(ReplicaChecks.class);
    private static final long DEFERRED_BYTES_PER_SECOND = 64 << 20;
    private static final long SCRUB_BYTES_PER_SECOND = 8 << 20;

    /** A small file costs a seek, so it counts as this much. */
    private static final long MIN_FILE_BYTES = 64 << 10;

    /** A larger checkpoint is read through hard links, or a busy shard would always delete it before the end. */
    private static final long LINK_ABOVE_BYTES = 64 << 20;

    private static final int REST_PER_WORK = 100;
    private static final long MIN_REST_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long MAX_REST_NANOS = TimeUnit.DAYS.toNanos(1);
    private static final long RECHECK_MILLIS = 500;
    private static final long RETRY_MILLIS = 1_000;
    private static final long CLOSE_TIMEOUT_MILLIS = 5_000;
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(5);

    private final HostResources host;
    private final ShardLives lives;
    private final DiskGuard disk;
    private final Path scrubLinks;
    private final Path deferredLinks;
    private final Thread deferredCheck;
    private final CountDownLatch closed = new CountDownLatch(1);

    private final Map<UUID, ShardDescriptor> unread = new ConcurrentHashMap<>();
    /** The unread groups whose checkpoints another member waits for. They go first, and nothing is throttled meanwhile. */
    private final Set<UUID> awaited = ConcurrentHashMap.newKeySet();
    /** The voters that each damaged replica has asked to lead. Each is asked once, because all of them may be damaged. */
    private final Map<UUID, Set<PeerId>> asked = new HashMap<>();

    /** The damaged groups whose checkpoints another member has needed. */
    private final Set<UUID> withheld = ConcurrentHashMap.newKeySet();

    /** The spare bytes of the disk at which each group gives up its fallback. */
    private final Map<UUID, Long> fallbackLimits = new ConcurrentHashMap<>();

    private final AtomicBoolean scrubbing = new AtomicBoolean();
    private final Set<ShardId> requested = ConcurrentHashMap.newKeySet();
    private volatile long scrubDueNanos = System.nanoTime() + MIN_REST_NANOS;
    private volatile boolean starting = true;
    private CompletableFuture<?> transfer = CompletableFuture.completedFuture(null);

    private interface Check {
        void run(boolean throttled) throws IOException;
    }

    ReplicaChecks(HostResources host, ShardLives lives) {
        this.host = host;
        this.lives = lives;
        this.disk = host.disk();
        this.scrubLinks = host.directory().live(new UUID(0, 0));
        this.deferredLinks = host.directory().live(new UUID(0, 1));
        this.deferredCheck = thread("-check", this::checkUnread);
    }

    private Thread thread(String suffix, Runnable work) {
        return host.executors().threads().task(host.self().node() + suffix, Stop.FINISH, work);
    }

    /** Returns the factory for a replica that is about to be opened. */
    ReplicaStores storesOf(ShardDescriptor shard) {
        return new ReplicaStores(
                shard, host.settings().storesOf(shard), host.directory().live(shard.groupId()), this);
    }

    /** Takes over the check of a replica's checkpoint, or returns false if the caller has to do it now. */
    synchronized boolean tryDefer(ShardDescriptor shard) {
        boolean defers = starting && !lives.damage().isSuspect(shard);
        if (defers) {
            unread.put(shard.groupId(), shard);
        }
        return defers;
    }

    /** Must be called once the start has opened the replicas. */
    synchronized void start() throws IOException {
        DurableFiles.deleteTree(deferredLinks);
        starting = false;
        if (!unread.isEmpty()) {
            deferredCheck.start();
        }
    }

    boolean maySend(ShardDescriptor shard) {
        if (unread.containsKey(shard.groupId())) {
            awaited.add(shard.groupId());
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
        if (!unread.containsKey(group) && !hasDamagedCheckpoints(group)) {
            fallbackLimits.remove(group);
            return false;
        }
        disk.look();
        long spare = disk.spareBytes();
        return spare > fallbackLimits.merge(group, spare / 2, (limit, half) -> spare > limit ? limit : Long.MAX_VALUE);
    }

    /** Has a replica scrubbed without waiting for the next pass over all. */
    void sending(ShardDescriptor shard) {
        requested.add(shard.shard());
    }

    void found(ShardDescriptor shard, String what) {
        lives.foundInStore(shard, what);
    }

    private void checkUnread() {
        Deque<UUID> queue = new ArrayDeque<>(unread.keySet());
        try {
            while (!queue.isEmpty()) {
                UUID group =
                        queue.stream().filter(awaited::contains).findFirst().orElse(queue.peek());
                queue.remove(group);
                try {
                    checkUnread(unread.get(group));
                    unread.remove(group);
                } catch (IOException | UncheckedIOException e) {
                    log.warn("[{}] cannot check group {} yet: {}", host.self(), group, e.toString());
                    queue.add(group);
                    pause(RETRY_MILLIS);
                }
            }
            log.info("[{}] has checked the checkpoints that it started from", host.self());
        } catch (CancellationException e) {
            log.debug("[{}] stops checking its checkpoints", host.self(), e);
        }
    }

    /** A later checkpoint serves as well as the opened one: it inherits the checksums of its files, and compactions check what they read. */
    private void checkUnread(ShardDescriptor shard) throws IOException {
        pause(0);
        Optional<HostedShard> replica = lives.served().replica(shard.shard());
        CheckpointStorage storage = checkpointsOf(shard);
        Optional<StateCheckpoint> newest = storage.newest();
        if (replica.isEmpty() || newest.isEmpty()) {
            return;
        }
        Path checkpoint = newest.get().directory();
        try {
            DurableFiles.deleteTree(deferredLinks);
            LinkedTrees.link(checkpoint, deferredLinks);
            if (!storage.newest().equals(newest)) {
                throw new IOException("its checkpoint was replaced");
            }
            CheckpointStorage.verify(deferredLinks, host.settings().stores(), this::paceDeferred);
        } catch (IOException e) {
            pause(0);
            if (!DiskErrors.isDamage(e)
                    || !lives.foundBeneath(
                            replica.get(), e.getMessage().replace(deferredLinks.toString(), checkpoint.toString()))) {
                throw e;
            }
        } finally {
            DurableFiles.deleteTree(deferredLinks);
        }
    }

    private void paceDeferred(long bytes) {
        awaited.retainAll(unread.keySet());
        pause(awaited.isEmpty() && !disk.isFull() ? bytes * 1000 / DEFERRED_BYTES_PER_SECOND : 0);
    }

    /** Starts a throttled scrub if one is due, and has damaged leaders hand over. One thread calls this about once a second. */
    void tick() {
        boolean due = System.nanoTime() - scrubDueNanos >= 0;
        if ((due || !requested.isEmpty()) && scrubbing.compareAndSet(false, true)) {
            thread("-scrub", () -> scrubThrottled(due)).start();
        }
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

    private void scrubThrottled(boolean all) {
        long began = System.nanoTime();
        try {
            List<HostedShard> wanted = List.copyOf(requested).stream()
                    .filter(requested::remove)
                    .flatMap(shard -> lives.served().replica(shard).stream())
                    .toList();
            DurableFiles.deleteTree(scrubLinks);
            scrub(all ? lives.served().replicas() : wanted, true, line -> {});
        } catch (IOException | CancellationException e) {
            log.debug("[{}] the scrub ends early: {}", host.self(), e.toString());
        } finally {
            long now = System.nanoTime();
            if (all) {
                scrubDueNanos = now + Math.min(MAX_REST_NANOS, Math.max(MIN_REST_NANOS, REST_PER_WORK * (now - began)));
            }
            scrubbing.set(false);
        }
    }

    void scrubNow(Optional<ShardId> shard, Consumer<String> progress) {
        scrub(
                shard.isEmpty()
                        ? lives.served().replicas()
                        : lives.served().replica(shard.get()).stream().toList(),
                false,
                progress);
    }

    private void scrub(Collection<HostedShard> replicas, boolean throttled, Consumer<String> progress) {
        Map<String, Optional<String>> shared = new HashMap<>();
        for (HostedShard replica : replicas) {
            ShardDescriptor shard = replica.descriptor();
            progress.accept("checking the files of shard " + shard.shard());
            Optional<String> inLog = shared.computeIfAbsent(
                            shard.consensus().engine(),
                            engine -> find(slow -> lives.engine(shard).scrubShared(pace(slow)), throttled))
                    .or(() -> find(slow -> lives.engine(shard).scrub(shard.groupId(), pace(slow)), throttled));
            Optional<String> inCheckpoint =
                    inLog.isPresent() ? Optional.empty() : find(slow -> checkCheckpoint(shard, slow), throttled);
            lives.scrubbed(replica, inLog, inCheckpoint);
        }
    }

    /** Files are purged and replaced while they are read, so damage counts only if two further readings agree on it. */
    private Optional<String> find(Check check, boolean throttled) {
        if (attempt(check, throttled).isEmpty()) {
            return Optional.empty();
        }
        return attempt(check, false).filter(found -> {
            pause(RECHECK_MILLIS);
            return attempt(check, false).equals(Optional.of(found));
        });
    }

    private Optional<String> attempt(Check check, boolean throttled) {
        pause(0);
        try {
            check.run(throttled);
            return Optional.empty();
        } catch (IOException | UncheckedIOException e) {
            log.debug("[{}] the scrub cannot read a file: {}", host.self(), e.toString());
            return DiskErrors.isDamage(e) ? Optional.of(e.getMessage()) : Optional.empty();
        }
    }

    private void checkCheckpoint(ShardDescriptor shard, boolean throttled) throws IOException {
        Optional<Path> newest = checkpointsOf(shard).newest().map(StateCheckpoint::directory);
        if (newest.isEmpty()) {
            return;
        }
        StateStoreFactory stores = host.settings().storesOf(shard);
        long sizeBytes = Stream.ofNullable(newest.get().toFile().listFiles())
                .flatMap(Stream::of)
                .mapToLong(File::length)
                .sum();
        if (!throttled || sizeBytes <= LINK_ABOVE_BYTES) {
            CheckpointStorage.verify(newest.get(), stores, pace(throttled));
            return;
        }
        try {
            LinkedTrees.link(newest.get(), scrubLinks);
            CheckpointStorage.verify(scrubLinks, stores, pace(true));
        } finally {
            DurableFiles.deleteTree(scrubLinks);
        }
    }

    private LongConsumer pace(boolean throttled) {
        return bytes -> {
            if (throttled && disk.isFull()) {
                throw new CancellationException("the disk is full, and the links may hold space");
            }
            pause(throttled ? Math.max(bytes, MIN_FILE_BYTES) * 1000 / SCRUB_BYTES_PER_SECOND : 0);
        };
    }

    private CheckpointStorage checkpointsOf(ShardDescriptor shard) {
        return new CheckpointStorage(host.directory().checkpointsOf(shard));
    }

    private boolean hasDamagedCheckpoints(UUID group) {
        return lives.table().stateOf(group).hasDamagedCheckpoints();
    }

    /** @throws CancellationException as soon as the node stops */
    private void pause(long millis) {
        try {
            if (!closed.await(millis, TimeUnit.MILLISECONDS)) {
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw new CancellationException("the node is stopping");
    }

    /** Waits for the file that is being read, because the next start uses the same links. */
    void close() {
        closed.countDown();
        try {
            deferredCheck.join(CLOSE_TIMEOUT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
