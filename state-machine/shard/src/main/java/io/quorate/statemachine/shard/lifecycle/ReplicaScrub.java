package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.host.HostedShard;
import io.quorate.statemachine.shard.apply.CheckpointStorage;
import io.quorate.statemachine.shard.health.DiskGuard;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.io.LinkedTrees;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads what a restart would need: each replica's newest checkpoint and its closed log segments. It only reports damage. Thread-safe. */
final class ReplicaScrub {
    private static final Logger log = LoggerFactory.getLogger(ReplicaScrub.class);
    private static final long BYTES_PER_SECOND = 8 << 20;

    /** A small file costs a seek, so it counts as this much. */
    private static final long MIN_FILE_BYTES = 64 << 10;

    /** A larger checkpoint is read through hard links, or a busy shard would always delete it before the end. */
    private static final long LINK_ABOVE_BYTES = 64 << 20;

    private static final int REST_PER_WORK = 100;
    private static final long MIN_REST_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long MAX_REST_NANOS = TimeUnit.DAYS.toNanos(1);
    private static final long RECHECK_MILLIS = 500;

    private final ShardHost host;
    private final DiskGuard disk;
    private final Path links;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final AtomicBoolean running = new AtomicBoolean();
    private final Set<ShardId> requested = ConcurrentHashMap.newKeySet();
    private volatile long dueNanos = System.nanoTime() + MIN_REST_NANOS;

    private interface Check {
        void run(boolean throttled) throws IOException;
    }

    ReplicaScrub(ShardHost host, DiskGuard disk) {
        this.host = host;
        this.disk = disk;
        this.links = host.directory().live(new UUID(0, 0));
    }

    /** Starts a throttled pass on a thread of its own if one is due. */
    void tick() {
        boolean due = System.nanoTime() - dueNanos >= 0;
        if ((due || !requested.isEmpty()) && running.compareAndSet(false, true)) {
            host.executors()
                    .threads()
                    .task(host.settings().self().node() + "-scrub", Stop.FINISH, () -> runThrottled(due))
                    .start();
        }
    }

    /** Has one replica checked without waiting for the next pass over all. */
    void request(ShardId shard) {
        requested.add(shard);
    }

    private void runThrottled(boolean all) {
        long began = System.nanoTime();
        try {
            List<HostedShard> wanted = List.copyOf(requested).stream()
                    .filter(requested::remove)
                    .flatMap(shard -> host.find(shard).stream())
                    .toList();
            DurableFiles.deleteTree(links);
            run(all ? host.all() : wanted, true, line -> {});
        } catch (IOException | CancellationException e) {
            log.debug("[{}] the scrub ends early: {}", host.settings().self(), e.toString());
        } finally {
            long now = System.nanoTime();
            if (all) {
                dueNanos = now + Math.min(MAX_REST_NANOS, Math.max(MIN_REST_NANOS, REST_PER_WORK * (now - began)));
            }
            running.set(false);
        }
    }

    void runNow(Optional<ShardId> shard, Consumer<String> progress) {
        run(shard.isEmpty() ? host.all() : host.find(shard.get()).stream().toList(), false, progress);
    }

    private void run(Collection<HostedShard> replicas, boolean throttled, Consumer<String> progress) {
        ShardLives lives = host.lives();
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
            synchronized (lives) {
                if (host.find(shard.shard()).equals(Optional.of(replica))) {
                    inCheckpoint.ifPresentOrElse(
                            what -> lives.damage().foundInCheckpoint(shard, what),
                            () -> lives.damage().found(shard, inLog));
                }
            }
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
            log.debug("[{}] the scrub cannot read a file: {}", host.settings().self(), e.toString());
            return DiskErrors.isDamage(e) ? Optional.of(e.getMessage()) : Optional.empty();
        }
    }

    private void checkCheckpoint(ShardDescriptor shard, boolean throttled) throws IOException {
        Optional<Path> newest = new CheckpointStorage(host.directory().checkpointsOf(shard))
                .newest()
                .map(StateCheckpoint::directory);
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
            LinkedTrees.link(newest.get(), links);
            CheckpointStorage.verify(links, stores, pace(true));
        } finally {
            DurableFiles.deleteTree(links);
        }
    }

    private LongConsumer pace(boolean throttled) {
        return bytes -> {
            if (throttled && disk.isFull()) {
                throw new CancellationException("the disk is full, and the links may hold space");
            }
            pause(throttled ? Math.max(bytes, MIN_FILE_BYTES) * 1000 / BYTES_PER_SECOND : 0);
        };
    }

    private void pause(long millis) {
        pause(closed, millis);
    }

    /** @throws CancellationException as soon as the latch is open */
    static void pause(CountDownLatch closed, long millis) {
        try {
            if (!closed.await(millis, TimeUnit.MILLISECONDS)) {
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw new CancellationException("the node is stopping");
    }

    void close() {
        closed.countDown();
    }
}
