package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.period.Bookmark;
import io.quorate.statemachine.store.apply.CheckpointStorage;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ConsensusEngine;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.resource.BackgroundRead;
import io.quorate.wal.resource.RateLimiter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the files of serving replicas, and reports damage to {@link ShardLives}. The deferred check reads, once and quickly, the checkpoints
 * that the node's start has left unread. The scrub reads, repeatedly and slowly, what a restart would need: each replica's closed log segments
 * and its newest checkpoint. One thread does both within a budget of bytes per second. It turns to the next replica after each file, so a large
 * replica delays no small one. Thread-safe.
 */
final class Scrubber {
    private static final Logger log = LoggerFactory.getLogger(Scrubber.class);

    private static final int REST_PER_WORK = 100;
    private static final long MIN_REST_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long MAX_REST_NANOS = TimeUnit.DAYS.toNanos(1);
    private static final int MAX_ATTEMPTS = 3;
    private static final long RECHECK_MILLIS = 500;
    private static final long RETRY_MILLIS = 1_000;
    private static final long CLOSE_TIMEOUT_MILLIS = 5_000;

    private final HostResources host;
    private final ShardLives lives;
    private final Path readerLinks;
    private final Path operatorLinks;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Object operatorLock = new Object();

    private final Map<UUID, ShardDescriptor> unread = new ConcurrentHashMap<>();

    /** The unread groups whose checkpoints another member waits for. They go first, and nothing is throttled meanwhile. */
    private final Set<UUID> awaited = ConcurrentHashMap.newKeySet();

    private final Set<ShardId> requested = ConcurrentHashMap.newKeySet();

    /** How often each group was found damaged. Also the lock for reporting a scrub's result. */
    private final Map<UUID, Integer> findings = new ConcurrentHashMap<>();

    private volatile long dueNanos = System.nanoTime() + MIN_REST_NANOS;
    private volatile Optional<Thread> reader = Optional.empty();

    // Only the reader uses these.
    private final Deque<Pass> urgent = new ArrayDeque<>();
    private final Deque<Pass> slow = new ArrayDeque<>();
    private final Set<UUID> underWay = new HashSet<>();
    private final Set<UUID> periodic = new HashSet<>();
    private final RateLimiter limiter = new RateLimiter(Duration.ZERO, System.nanoTime());
    private long periodicSinceNanos;
    private boolean afterStart = true;

    private enum Kind {
        DEFERRED,
        BACKGROUND,
        OPERATOR
    }

    private interface Check {
        void run(LongConsumer bytesRead) throws IOException;
    }

    Scrubber(HostResources host, ShardLives lives) {
        this.host = host;
        this.lives = lives;
        this.readerLinks = host.directory().live(new UUID(0, 0));
        this.operatorLinks = host.directory().live(new UUID(0, 1));
    }

    /** Adds a replica to the deferred check. Must be called before {@link #start}. */
    void defer(ShardDescriptor shard) {
        unread.put(shard.groupId(), shard);
    }

    boolean isUnread(UUID group) {
        return unread.containsKey(group);
    }

    /** Has an unread checkpoint read first, and at full speed. */
    void hurry(UUID group) {
        awaited.add(group);
    }

    /** Has a replica scrubbed without waiting for the next pass over all. */
    void request(ShardId shard) {
        requested.add(shard);
    }

    void start() throws IOException {
        DurableFiles.deleteTree(readerLinks);
        DurableFiles.deleteTree(operatorLinks);
        tick();
    }

    /** Starts the reader if there is work for it. Called about once a second, by one thread at a time. */
    void tick() {
        if ((isDue() || !requested.isEmpty() || !unread.isEmpty())
                && closed.getCount() > 0
                && reader.filter(Thread::isAlive).isEmpty()) {
            reader = Optional.of(
                    host.executors().threads().task(host.self().node() + "-scrub", Stop.FINISH, this::read));
            reader.orElseThrow().start();
        }
    }

    private boolean isDue() {
        return System.nanoTime() - dueNanos >= 0;
    }

    private void read() {
        List.of(urgent, slow, underWay, periodic)
                .forEach(Collection::clear); // An error may have ended the last reader.
        try {
            List.copyOf(unread.values()).forEach(this::beginDeferred);
            for (admit(); !urgent.isEmpty() || !slow.isEmpty(); admit()) {
                advance(next());
            }
        } catch (CancellationException e) {
            log.debug("[{}] stops checking its files", host.self(), e);
        }
    }

    private void beginDeferred(ShardDescriptor shard) {
        Optional<ManagedShard> replica = lives.served()
                .replica(shard.shard())
                .filter(served -> served.descriptor().groupId().equals(shard.groupId()));
        if (replica.isPresent()) {
            underWay.add(shard.groupId());
            urgent.add(new Pass(replica.get(), Kind.DEFERRED, Map.of()));
        } else {
            endDeferred(shard.groupId());
        }
    }

    private void endDeferred(UUID group) {
        unread.remove(group);
        if (unread.isEmpty()) {
            log.info("[{}] has checked the checkpoints that it started from", host.self());
        }
    }

    /** Begins the scrubs that are due or requested, once the deferred check has nothing to do. */
    private void admit() {
        if (!urgent.isEmpty()) {
            return;
        }
        Map<String, Optional<String>> shared = new HashMap<>();
        if (afterStart && isDue()) {
            afterStart = false;
            restAfterStart();
        }
        if (periodic.isEmpty() && !afterStart && isDue()) {
            periodicSinceNanos = System.nanoTime();
            dueNanos = periodicSinceNanos + MIN_REST_NANOS;
            for (ManagedShard replica : lives.served().replicas()) {
                begin(replica, shared);
                periodic.add(replica.descriptor().groupId());
            }
            periodic.removeAll(unread.keySet());
        }
        for (ShardId shard : List.copyOf(requested)) {
            Optional<ManagedShard> replica = lives.served().replica(shard);
            if (replica.isEmpty() || begin(replica.get(), shared)) {
                requested.remove(shard);
            }
        }
    }

    /**
     * The start and the deferred check have read all that a scrub reads, so the first scrub waits as if one had just ended. Only a replica with
     * an earlier finding is scrubbed now, because every start reads it whole until a scrub has passed.
     */
    private void restAfterStart() {
        long bytes = 0;
        for (ManagedShard replica : lives.served().replicas()) {
            bytes += checkpointsOf(replica.descriptor()).newestBytes();
            if (lives.damage().isSuspect(replica.descriptor())) {
                request(replica.descriptor().shard());
            }
        }
        dueNanos = System.nanoTime() + restNanosAfterStart(bytes) - MIN_REST_NANOS;
    }

    static long restNanosAfterStart(long checkpointBytes) {
        return restNanos(BackgroundRead.SCRUB.timeFor(checkpointBytes).toNanos());
    }

    private static long restNanos(long workNanos) {
        return Math.max(MIN_REST_NANOS, REST_PER_WORK * Math.min(workNanos, MAX_REST_NANOS / REST_PER_WORK));
    }

    /** Returns false if a pass over the replica is under way. */
    private boolean begin(ManagedShard replica, Map<String, Optional<String>> shared) {
        return underWay.add(replica.descriptor().groupId()) && slow.add(new Pass(replica, Kind.BACKGROUND, shared));
    }

    private Pass next() {
        awaited.retainAll(unread.keySet());
        for (Pass pass : awaited.isEmpty() ? List.<Pass>of() : urgent) {
            if (awaited.contains(pass.group)) {
                urgent.remove(pass);
                return pass;
            }
        }
        return urgent.isEmpty() ? slow.remove() : urgent.remove();
    }

    /** A deferred check that cannot read a file is repeated among the scrubs, so that it does not stop them. */
    private void advance(Pass pass) {
        boolean served = lives.served().serves(pass.replica);
        if (served && !pass.step()) {
            (pass.kind == Kind.DEFERRED && pass.failures == 0 ? urgent : slow).add(pass);
            return;
        }
        underWay.remove(pass.group);
        if (periodic.remove(pass.group) && periodic.isEmpty()) {
            dueNanos = System.nanoTime() + restNanos(System.nanoTime() - periodicSinceNanos);
        }
        if (pass.kind == Kind.DEFERRED && served) {
            endDeferred(pass.group);
        } else if (pass.kind == Kind.DEFERRED) {
            beginDeferred(pass.shard);
        }
    }

    /** Scrubs replicas at full speed, on the caller's thread. */
    void scrubNow(Collection<ManagedShard> replicas, Consumer<String> progress) {
        synchronized (operatorLock) {
            Map<String, Optional<String>> shared = new HashMap<>();
            for (Pass pass : replicas.stream()
                    .map(replica -> new Pass(replica, Kind.OPERATOR, shared))
                    .toList()) {
                progress.accept("checking the files of shard " + pass.shard.shard());
                boolean ended = false;
                while (!ended && lives.served().serves(pass.replica)) {
                    ended = pass.step();
                }
            }
        }
    }

    /** One pass over one opening of a replica. */
    private final class Pass {
        private final ManagedShard replica;
        private final ShardDescriptor shard;
        private final UUID group;
        private final Kind kind;
        private final CheckpointScrub checkpoint;
        private final int findingsBefore;

        /** What was found in each engine's shared log, for all passes that began together. */
        private final Map<String, Optional<String>> shared;

        private boolean logsLeft;
        private boolean skippedLogs;
        private int failures;

        Pass(ManagedShard replica, Kind kind, Map<String, Optional<String>> shared) {
            this.replica = replica;
            this.shard = replica.descriptor();
            this.group = shard.groupId();
            this.kind = kind;
            this.shared = shared;
            this.findingsBefore = findings.getOrDefault(group, 0);
            this.logsLeft = kind != Kind.DEFERRED;
            this.checkpoint = new CheckpointScrub(
                    checkpointsOf(shard),
                    host.storesOf(shard),
                    new Bookmark(host.directory().scrubPosition(group)),
                    kind == Kind.OPERATOR ? operatorLinks : readerLinks);
        }

        /** Reads the logs or the next file. Returns true if the pass has ended. */
        boolean step() {
            try {
                boolean ended = logsLeft ? readLogs() : readCheckpoint();
                failures = 0;
                return ended;
            } catch (CancellationException e) {
                throw e;
            } catch (IOException | RuntimeException e) {
                return failed(e);
            }
        }

        /** What could not be read is neither damaged nor intact. A scrub gives it up, but the deferred check must go on trying. */
        private boolean failed(Exception cause) {
            if (++failures < MAX_ATTEMPTS) {
                log.debug("[{}/{}] cannot check a file yet: {}", host.self(), shard.shard(), cause.toString());
                return false;
            }
            log.warn("[{}/{}] cannot check a file: {}", host.self(), shard.shard(), cause.toString());
            if (kind == Kind.DEFERRED) {
                pause(RETRY_MILLIS);
                return false;
            }
            boolean ended = !logsLeft;
            skippedLogs = true;
            logsLeft = false;
            failures = 0;
            return ended;
        }

        private boolean readLogs() throws IOException {
            ConsensusEngine engine = lives.engine(shard);
            String name = shard.consensus().engine();
            if (!shared.containsKey(name)) {
                shared.put(name, find(engine::scrubShared, this::pace));
            }
            Optional<String> damage = shared.get(name).isPresent()
                    ? shared.get(name)
                    : find(bytesRead -> engine.scrub(group, bytesRead), this::pace);
            logsLeft = false;
            if (damage.isPresent()) {
                report(damage, Optional.empty());
            }
            return damage.isPresent();
        }

        private boolean readCheckpoint() throws IOException {
            Optional<String> damage = find(checkpoint::step, this::pace).map(checkpoint::describe);
            boolean ended = damage.isPresent() || checkpoint.isDone();
            if (ended && kind != Kind.DEFERRED) {
                report(Optional.empty(), damage);
            } else if (damage.isPresent() && !lives.foundBeneath(replica, damage.get())) {
                throw new IOException("the replica was closed meanwhile");
            }
            return ended;
        }

        /** Only a pass that has read everything since the last finding may clear it. */
        private void report(Optional<String> inLog, Optional<String> inCheckpoint) {
            synchronized (findings) {
                if (inLog.isPresent() || inCheckpoint.isPresent()) {
                    findings.merge(group, 1, Integer::sum);
                } else if (skippedLogs || findings.getOrDefault(group, 0) != findingsBefore) {
                    return;
                }
                lives.scrubbed(replica, inLog, inCheckpoint);
            }
        }

        /** Links and the fallback of an unread replica hold space, so a full disk lifts the pace while there are any. */
        private void pace(long bytes) {
            if (kind == Kind.OPERATOR || host.disk().isFull() && (kind == Kind.DEFERRED || Files.exists(readerLinks))) {
                pause(0);
            } else if (kind == Kind.DEFERRED) {
                keepTo(BackgroundRead.CHECK_AFTER_START, awaited.isEmpty() ? bytes : 0);
            } else {
                long costBytes = Math.max(bytes, BackgroundRead.MIN_REQUEST_BYTES);
                long pausedNanos = keepTo(BackgroundRead.SCRUB, costBytes);
                // The time that a busy node adds must not also lengthen the rest after the pass.
                periodicSinceNanos +=
                        pausedNanos - BackgroundRead.SCRUB.timeFor(costBytes).toNanos();
            }
        }

        /** Returns the nanoseconds of the pause. */
        private long keepTo(BackgroundRead read, long bytes) {
            long rate = read.bytesPerSecond(host.executors().threads().cpu().isBusy());
            long nanos = limiter.spend(bytes, rate, System.nanoTime());
            pause(TimeUnit.NANOSECONDS.toMillis(nanos));
            return nanos;
        }
    }

    /**
     * Returns the damage that a check finds. Files are purged and replaced while they are read, so it counts only if two further readings agree.
     *
     * @throws IOException if no reading has passed, and no damage is certain either
     */
    private Optional<String> find(Check check, LongConsumer pace) throws IOException {
        if (attempt(check, pace).isEmpty()) {
            return Optional.empty();
        }
        Optional<String> second = attempt(check, bytes -> pause(0));
        if (second.isEmpty()) {
            return second;
        }
        pause(RECHECK_MILLIS);
        Optional<String> third = attempt(check, bytes -> pause(0));
        if (third.isPresent() && !third.equals(second)) {
            throw new IOException("its files keep changing: " + third.get());
        }
        return third;
    }

    private Optional<String> attempt(Check check, LongConsumer pace) throws IOException {
        pause(0);
        try {
            check.run(pace);
            return Optional.empty();
        } catch (IOException | UncheckedIOException e) {
            if (!DiskErrors.isDamage(e)) {
                throw e;
            }
            return Optional.of(e.getMessage());
        }
    }

    private CheckpointStorage checkpointsOf(ShardDescriptor shard) {
        return new CheckpointStorage(host.directory().checkpointsOf(shard));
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

    /** Waits for the file that is being read, because the next start uses the same links and bookmarks. */
    void close() {
        closed.countDown();
        try {
            if (reader.isPresent()) {
                reader.orElseThrow().join(CLOSE_TIMEOUT_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
