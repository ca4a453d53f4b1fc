package io.quorate.statemachine.node.ops;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.statemachine.cluster.protocol.AdminOperation.Empty;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.ship.Batching;
import io.quorate.statemachine.node.lineage.ArchiveOrigin;
import io.quorate.statemachine.node.lineage.HostedView;
import io.quorate.statemachine.node.lineage.LineageKeeper;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.multimaster.MultiMasterReplica;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.replica.StateCopy;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.SnapshotFile;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.Ordering;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.ShippedState;
import io.quorate.wal.ship.StateRecords;
import java.io.ByteArrayOutputStream;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A shard's leader gives out its state as a {@link SnapshotFile}, page by page, to a {@link io.quorate.statemachine.node.ShardSnapshot}. Each has a thread, which is one
 * page ahead of its reader. It reads committed state, so it continues if the leader changes. It ends if the replica is to be closed or replaced.
 * Blocking; thread-safe.
 */
final class SnapshotOperations {
    private static final Logger log = LoggerFactory.getLogger(SnapshotOperations.class);
    private static final int PAGE_BYTES = 1 << 20;
    /** With the part that fills it, such a page stays below 512 KiB, from which G1 treats an array as humongous in a small heap. */
    private static final int SMALL_PAGE_BYTES = 128 << 10;

    private static final int MOST_AT_ONCE = 4;
    /** A fixed state costs a thread, but no buffer until it is read. */
    private static final int MAX_WAITING = 2048;

    private static final long LOOK_MILLIS = 200;
    /** A reader that has not asked for so long is taken for dead. */
    private static final Duration IDLE = Duration.ofMinutes(2);

    private final Supplier<ThreadOwner> hostThreads;
    private final SecureRandom random = new SecureRandom();
    /** Of those that are under way, by id. */
    private final Map<Long, SynchronousQueue<LogOps.Page>> pages = new ConcurrentHashMap<>();
    /** Those among them that are fixed and not read yet, with the {@link System#nanoTime} of their last renewal. */
    private final Map<Long, Long> waiting = new ConcurrentHashMap<>();

    SnapshotOperations(Supplier<ThreadOwner> hostThreads) {
        this.hostThreads = hostThreads;
    }

    /** Everything that was committed before is in it. Answers {@code {id}}, for the other operations. */
    LogOps.Snapshot begin(ManagedShard shard, Optional<LineageKeeper> lineage, Duration timeout) {
        VersionOperations.checkLeads(shard);
        ShardId name = shard.descriptor().shard();
        if (shard.shipping().standing().standby()) {
            throw new AdminException("REFUSED", "shard " + name + " is a standby: take the snapshot of its primary");
        }
        try {
            shard.readBarrier(ReadConsistency.LINEARIZABLE, timeout).join();
        } catch (CompletionException e) {
            throw new AdminException("NOT_LEADER", e.getCause().getMessage(), e);
        }
        if (shard.status().applied().value() == 0) {
            throw new AdminException("REFUSED", "shard " + name + " has no entry yet: there is nothing to keep");
        }
        Optional<Bytes> origin = lineage.filter(
                        any -> shard.status().versions().featureLevel() >= VersionSupport.SERVICES)
                .flatMap(keeper -> keeper.adoption().originOf(new HostedView(shard)))
                .map(ArchiveOrigin::encode);
        return start(
                shard,
                PAGE_BYTES,
                new SnapshotFile.Writer(name, shard.descriptor().application(), origin)::write,
                Optional.empty());
    }

    /** Begins a copy whose pages hold only the state's records. The shard may also be a standby or a gossip shard. */
    BackupOps.Begun beginBackup(ManagedShard shard, boolean smallPages, Duration timeout) {
        return beginBackup(shard, smallPages, timeout, Optional.empty());
    }

    /** @param onFixed sees the state on the copy's thread, which then waits for the first read */
    BackupOps.Begun beginBackup(
            ManagedShard shard, boolean smallPages, Duration timeout, Optional<Consumer<StateSnapshot>> onFixed) {
        if (shard.ordering() == Ordering.TOTAL) {
            awaitCommitted(shard, timeout);
            if (shard.status().applied().equals(Lsn.ZERO)) {
                return new BackupOps.Begun(Optional.empty());
            }
        }
        return new BackupOps.Begun(Optional.of(
                start(shard, smallPages ? SMALL_PAGE_BYTES : PAGE_BYTES, new StateRecords()::write, onFixed)));
    }

    /** Waits until the leader of a primary or a standby has applied all that is committed. */
    static void awaitCommitted(ManagedShard shard, Duration timeout) {
        VersionOperations.checkLeads(shard);
        try {
            shard.readBarrier(ReadConsistency.LINEARIZABLE, timeout).join();
        } catch (CompletionException e) {
            // A standby gives this answer only after it has applied all that it has committed.
            if (!(e.getCause() instanceof ReadUnavailableException read && read.reason() == RejectReason.STANDBY)) {
                throw new AdminException("NOT_LEADER", e.getCause().getMessage(), e);
            }
        }
    }

    private LogOps.Snapshot start(
            ManagedShard shard,
            int pageBytes,
            BiConsumer<ShippedState, ByteArrayOutputStream> format,
            Optional<Consumer<StateSnapshot>> onFixed) {
        ThreadOwner threads = hostThreads.get();
        long id = admit(onFixed.isPresent());
        Predicate<StateSnapshot> begin = state -> {
            onFixed.ifPresent(listener -> listener.accept(state));
            return onFixed.isEmpty() || hand(shard, id, new LogOps.Page(Optional.empty(), Optional.empty()), threads);
        };
        threads.tasks("snapshot-" + shard.descriptor().shard(), Stop.FINISH)
                .newThread(() -> copy(shard, id, pageBytes, format, begin, threads))
                .start();
        return new LogOps.Snapshot(id);
    }

    private synchronized long admit(boolean waits) {
        if (!waits) {
            checkRoom();
        } else if (waiting.size() >= MAX_WAITING) {
            throw new AdminException(
                    "REFUSED", "the shard's leader keeps " + MAX_WAITING + " fixed states for backups already");
        }
        long id = random.nextLong(1, Long.MAX_VALUE);
        pages.put(id, new SynchronousQueue<>());
        if (waits) {
            waiting.put(id, System.nanoTime());
        }
        return id;
    }

    private void checkRoom() {
        if (pages.keySet().stream().filter(id -> !waiting.containsKey(id)).count() >= MOST_AT_ONCE) {
            throw new AdminException(
                    "REFUSED",
                    "the shard's leader gives out " + MOST_AT_ONCE
                            + " snapshots already: wait for one. That of a command" + " that was killed ends after "
                            + IDLE.toMinutes() + " minutes");
        }
    }

    private void copy(
            ManagedShard shard,
            long id,
            int pageBytes,
            BiConsumer<ShippedState, ByteArrayOutputStream> format,
            Predicate<StateSnapshot> begin,
            ThreadOwner threads) {
        try {
            ByteArrayOutputStream page = new ByteArrayOutputStream();
            StateCopy.Receiver receiver = StateCopy.receiver(begin, part -> {
                format.accept(part, page);
                return page.size() < pageBytes && !part.last() || hand(shard, id, taken(page, part), threads);
            });
            if (shard instanceof MultiMasterReplica replica) {
                replica.copyState(id, Batching.DEFAULT.bytes(), receiver);
            } else {
                shard.shipping().copyState(id, Batching.DEFAULT.bytes(), receiver);
            }
        } catch (RuntimeException e) {
            log.warn("[{}] no snapshot is given out", shard.descriptor().shard(), e);
        } finally {
            pages.remove(id);
            waiting.remove(id);
        }
    }

    private static LogOps.Page taken(ByteArrayOutputStream page, ShippedState upTo) {
        Optional<Bytes> bytes = Optional.of(Bytes.wrap(page.toByteArray()));
        page.reset();
        return new LogOps.Page(bytes, upTo.last() ? Optional.of(upTo.copy().lsn()) : Optional.empty());
    }

    /** False if nobody takes it. */
    private boolean hand(ManagedShard shard, long id, LogOps.Page page, ThreadOwner threads) {
        long began = System.nanoTime();
        SynchronousQueue<LogOps.Page> reader = pages.get(id);
        try {
            while (pages.containsKey(id)
                    && !threads.isStopped()
                    && (shard.ordering() == Ordering.PER_ORIGIN
                            || !shard.shipping().awaitsEndOfCopies())
                    && System.nanoTime() - waiting.getOrDefault(id, began) < IDLE.toNanos()) {
                if (reader.offer(page, LOOK_MILLIS, TimeUnit.MILLISECONDS)) {
                    return true;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    /** Returns the next page, which is given only once. */
    LogOps.Page read(LogOps.Snapshot request) {
        SynchronousQueue<LogOps.Page> queue = pages.get(request.id());
        if (queue == null) {
            throw new AdminException(
                    "FAILED",
                    "its node has closed or replaced the replica, was not asked for " + IDLE.toMinutes()
                            + " minutes, or has failed and says why in its log");
        }
        if (waiting.containsKey(request.id())) {
            checkRoom();
        }
        try {
            LogOps.Page page = queue.poll(LOOK_MILLIS, TimeUnit.MILLISECONDS);
            if (page != null) {
                waiting.remove(request.id());
            }
            return page == null ? new LogOps.Page(Optional.empty(), Optional.empty()) : page;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AdminException("INTERRUPTED", "its node stops", e);
        }
    }

    Empty renew(LogOps.Snapshot request) {
        waiting.computeIfPresent(request.id(), (id, renewed) -> System.nanoTime());
        return EMPTY;
    }

    /** No more is wanted; may be repeated. */
    Empty end(LogOps.Snapshot request) {
        pages.remove(request.id());
        return EMPTY;
    }
}
