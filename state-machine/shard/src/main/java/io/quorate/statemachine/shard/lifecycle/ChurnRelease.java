package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.store.apply.CheckpointSchedule;
import io.quorate.statemachine.store.health.DiskGuard;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.wal.log.Lsn;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns the space that writes have left behind before the disk is full, as {@link ReleasePlan} decides. One replica at a time:
 *
 * <ol>
 *   <li>deletes its older checkpoints and the log before the newest, which needs no space;
 *   <li>compacts its store, if the live rows fit into half of the free space;
 *   <li>makes a checkpoint that replaces the one which links the old files, and deletes the log up to it.
 * </ol>
 *
 * <p>One thread calls {@link #check}. The steps of a pass follow each other, and passes never overlap.
 */
final class ChurnRelease {
    static final Duration APPEND_TIMEOUT = Duration.ofSeconds(5);

    private static final Logger log = LoggerFactory.getLogger(ChurnRelease.class);

    /** The pause after a measurement is this many times as long as it took, which matters on a node with hundreds of shards. */
    private static final int PAUSE_FACTOR = 10;

    /** A release that has lacked the room is repeated after this many times as long as it took. */
    private static final int RETRY_FACTOR = 2;

    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    /**
     * The result of a replica's last release.
     *
     * @param budgetBytes how much its compaction was allowed to write; 0 if there was none
     * @param restedNanos when the pause after it ends
     */
    private record Settled(long fileBytes, long budgetBytes, long restedNanos) {
        static final Settled NEVER = new Settled(0, 0, 0);

        boolean mayHaveLackedRoom() {
            return fileBytes > budgetBytes;
        }
    }

    private final HostDirectory directory;
    private final DiskGuard disk;
    private final ServedReplicas served;
    private final Executor background;
    private final BiFunction<ManagedShard, CheckpointSchedule, CompletableFuture<Lsn>> checkpoint;
    private final Map<ManagedShard, Settled> settled = new HashMap<>();
    private CompletableFuture<Void> pass = DONE;
    private long dueNanos = System.nanoTime();

    /** @param checkpoint makes a checkpoint that the schedule has let begin, and tells the schedule when it has ended */
    ChurnRelease(
            HostDirectory directory,
            DiskGuard disk,
            ServedReplicas served,
            Executor background,
            BiFunction<ManagedShard, CheckpointSchedule, CompletableFuture<Lsn>> checkpoint) {
        this.directory = directory;
        this.disk = disk;
        this.served = served;
        this.background = background;
        this.checkpoint = checkpoint;
    }

    /** Begins a pass, unless one is running or the disk has ample room. Never blocks. */
    void check() {
        if (!pass.isDone()) {
            return;
        }
        if (disk.spareBytes() >= ReleasePlan.AMPLE_BYTES) {
            settled.clear();
        } else if (System.nanoTime() - dueNanos >= 0) {
            pass = CompletableFuture.supplyAsync(this::plan, background)
                    .thenCompose(this::carryOut)
                    .exceptionally(failure -> {
                        log.warn("cannot measure the space of the replicas; it is tried again", failure);
                        return null;
                    });
        }
    }

    private ReleasePlan<ReleasableReplica> plan() {
        long began = System.nanoTime();
        Stream<ReleasableReplica> ordered = served.all().stream()
                .filter(hosted -> !hosted.driver().state().isWitness()
                        && !hosted.driver().health().isParked())
                .map(ReleasableReplica.Ordered::new);
        Map<ManagedShard, Settled> earlier = Map.copyOf(settled);
        settled.clear();
        List<ReleasePlan.Usage<ReleasableReplica>> usages = Stream.concat(
                        ordered, served.multiMaster().stream().map(ReleasableReplica.MultiMaster::new))
                .map(replica -> measure(replica, earlier.getOrDefault(replica.shard(), Settled.NEVER)))
                .toList();
        long now = System.nanoTime();
        dueNanos = now + PAUSE_FACTOR * (now - began);
        return ReleasePlan.of(usages, disk.spareBytes());
    }

    private ReleasePlan.Usage<ReleasableReplica> measure(ReleasableReplica replica, Settled last) {
        long fileBytes = fileBytes(replica);
        Settled now = last.mayHaveLackedRoom() && mayFitNow(replica, last)
                ? Settled.NEVER
                : new Settled(Math.min(fileBytes, last.fileBytes()), last.budgetBytes(), last.restedNanos());
        settled.put(replica.shard(), now);
        return new ReleasePlan.Usage<>(
                replica, fileBytes, now.fileBytes(), replica.pendingBytes(), replica.windowBytes());
    }

    /** The room may have doubled. On a full disk, the entries that a leader still takes are deletions, so the state may also have shrunk. */
    private boolean mayFitNow(ReleasableReplica replica, Settled last) {
        return disk.workingBytes() / 2 > last.budgetBytes() && replica.canAdvance()
                || disk.isFull() && replica.pendingBytes() > 0 && System.nanoTime() - last.restedNanos() >= 0;
    }

    private void settle(ReleasableReplica replica, long budgetBytes, long beganNanos) {
        long now = System.nanoTime();
        settled.put(
                replica.shard(), new Settled(fileBytes(replica), budgetBytes, now + RETRY_FACTOR * (now - beganNanos)));
    }

    private long fileBytes(ReleasableReplica replica) {
        FileSizes files = new FileSizes();
        files.add(directory.live(replica.shard().descriptor().groupId()));
        files.add(directory.checkpointsOf(replica.shard().descriptor()));
        return files.totalBytes() + replica.earlierLogBytes();
    }

    private CompletableFuture<Void> carryOut(ReleasePlan<ReleasableReplica> plan) {
        CompletableFuture<Void> all = DONE;
        for (ReleasableReplica replica : plan.due()) {
            all = all.thenComposeAsync(_ -> release(replica, plan.windowBytes()), background)
                    .exceptionally(failure -> {
                        // The replica was closed, or its checkpoint has reported the failure.
                        log.debug(
                                "[{}] has not released its space",
                                replica.shard().descriptor().shard(),
                                failure);
                        return null;
                    });
        }
        return all;
    }

    private CompletableFuture<Void> release(ReleasableReplica replica, long windowBytes) {
        replica.upkeep().releaseOlderCheckpoints();
        return replica.prepare(windowBytes).thenComposeAsync(_ -> compactAndCheckpoint(replica), background);
    }

    private CompletableFuture<Void> compactAndCheckpoint(ReleasableReplica replica) {
        long began = System.nanoTime();
        disk.look();
        long pendingBytes = replica.pendingBytes();
        if (pendingBytes == 0 && replica instanceof ReleasableReplica.Ordered) {
            settle(replica, 0, began);
            return DONE;
        } else if (!disk.fitsCheckpoint(replica.upkeep().checkpointCostBytes(pendingBytes))) {
            return DONE;
        }
        replica.upkeep().wantRelease(); // This also ends the wait of a periodic checkpoint that has begun.
        if (!replica.schedule().beginsAtOnce(System.nanoTime())) {
            return DONE;
        }
        long budgetBytes = disk.workingBytes();
        return checkpoint
                .apply(replica.shard(), replica.schedule())
                .thenRunAsync(() -> settle(replica, budgetBytes, began), background);
    }
}
