package io.quorate.statemachine.store.apply;

import io.quorate.statemachine.rocksdb.ManagedStore;
import io.quorate.statemachine.rocksdb.StallClock;
import io.quorate.statemachine.rocksdb.StoreBacklog;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.health.ShardMetrics;
import io.quorate.statemachine.store.own.OwnStatePurge;
import io.quorate.statemachine.store.own.OwnStateStore;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects a replica's RocksDB store to the node's threads and metrics, on every engine. It does nothing for other stores. Thread-safe. */
public final class StoreUpkeep {
    private static final Logger log = LoggerFactory.getLogger(StoreUpkeep.class);
    /** Deletions may continue during a compaction, but must not keep the node's thread for one shard. */
    private static final int MAX_ROUNDS = 4;
    /** Another checkpoint may link the old tables during the compaction. Only a later one can then replace it. */
    private static final int CHECKPOINTS_AFTER_DELETIONS = 3;

    private final CheckpointStorage checkpoints;
    private final AtomicInteger checkpointsLeft = new AtomicInteger();
    private final AtomicBoolean releaseWanted = new AtomicBoolean();
    private volatile Optional<ManagedStore> store = Optional.empty();
    private volatile Optional<OwnStateStore> own = Optional.empty();
    /** Without a node, the thread that applies does all the reading. */
    private volatile Executor readers = task -> {};

    private volatile Executor loader = task -> {};

    private CompletableFuture<Void> compaction = CompletableFuture.completedFuture(null);

    public StoreUpkeep(CheckpointStorage checkpoints) {
        this.checkpoints = checkpoints;
    }

    public void opened(StateStore open) {
        store = open instanceof ManagedStore managed ? Optional.of(managed) : Optional.empty();
        own = open instanceof OwnStateStore state ? Optional.of(state) : Optional.empty();
        store.ifPresent(this::warmUp);
    }

    private void warmUp(ManagedStore open) {
        try {
            loader.execute(() -> {
                try {
                    open.warmUp();
                } catch (StateStoreException e) {
                    log.debug("the store of {} was not warmed up", checkpoints.directory(), e);
                }
            });
        } catch (RejectedExecutionException e) {
            log.debug("the node stops before the store of {} is warm", checkpoints.directory(), e);
        }
    }

    /** As {@link ManagedStore#beginClose}. */
    void beginClose() {
        store.ifPresent(ManagedStore::beginClose);
    }

    /**
     * @param ofNode shares the reads of a batch
     * @param slow loads the row cache after an opening
     */
    public void useReaders(Executor ofNode, Executor slow) {
        readers = ofNode;
        loader = slow;
    }

    /** As {@link ManagedStore#fetch}. The thread that applies calls it right after it has asked an application for its hints. */
    Map<Bytes, Bytes> fetch(List<Bytes> keys) {
        Thread.interrupted(); // An interrupt that a hint has left would close the replica's files.
        return store.map(open -> open.fetch(keys, readers)).orElse(Map.of());
    }

    public void reportTo(ShardMetrics metrics) {
        metrics.gauge("store.level0.tables", () -> backlog().levelZeroTables());
        metrics.gauge("store.compaction.pending.bytes", () -> backlog().pendingBytes());
        metrics.gauge("store.stall.seconds.total", () -> stalls().totalNanos(System.nanoTime()) / 1e9);
        metrics.failures().watchStalls(nowNanos -> stalls().isLasting(nowNanos));
    }

    private StoreBacklog backlog() {
        return store.map(ManagedStore::backlog).orElse(StoreBacklog.NONE);
    }

    private StallClock stalls() {
        return store.map(ManagedStore::stalls).orElseGet(StallClock::new);
    }

    /**
     * Compacts the store if much of it was deleted. A checkpoint should wait for this: it links the tables, and an idle shard makes no
     * later one that would release them.
     *
     * @param quick runs the check
     * @param slow runs the compaction
     * @param roomBytes gives the most that the compaction may write
     * @return a future that never fails, and that the caller may complete to stop waiting
     */
    public synchronized CompletableFuture<Void> compactAfterDeletions(
            Executor quick, Executor slow, LongSupplier roomBytes) {
        store.filter(open -> compaction.isDone())
                .ifPresent(open -> compaction = CompletableFuture.supplyAsync(open::mayBeSparse, quick)
                        .thenCompose(sparse -> {
                            int left = checkpointsLeft.updateAndGet(
                                    before -> sparse ? CHECKPOINTS_AFTER_DELETIONS : Math.max(0, before - 1));
                            checkpoints.setAfterDeletions(left > 0);
                            return sparse
                                    ? CompletableFuture.runAsync(() -> compact(open, roomBytes), slow)
                                    : CompletableFuture.completedFuture(null);
                        })
                        .exceptionally(failure -> {
                            // The store was closed, or the checkpoint that follows reports its failure.
                            log.debug("the store of {} was not compacted", checkpoints.directory(), failure);
                            return null;
                        }));
        return compaction.copy();
    }

    /** As {@link ManagedStore#purge}. It blocks, and returns false if the state has files that only its application can rewrite. */
    public boolean purge(long budgetBytes) {
        store.ifPresent(open -> open.purge(budgetBytes));
        return own.map(open -> OwnStatePurge.run(open, budgetBytes)).orElse(store.isPresent());
    }

    /** Asks that the next checkpoint compacts the store first, and replaces all earlier checkpoints. */
    public void wantRelease() {
        releaseWanted.set(true);
    }

    public boolean isReleaseWanted() {
        return releaseWanted.get();
    }

    /** Is called when a checkpoint begins. Returns true if the caller must compact the store first, as {@link #wantRelease} has asked. */
    public boolean beginCheckpoint() {
        boolean releases = releaseWanted.getAndSet(false);
        checkpoints.setKeepsOne(releases);
        return releases;
    }

    /**
     * Estimates how much the next checkpoint writes. That of a RocksDB store links the files, and any other copies the whole state.
     *
     * @param pendingBytes the size of the entries since the last checkpoint
     */
    public long checkpointCostBytes(long pendingBytes) {
        return store.map(ManagedStore::unflushedBytes).orElseGet(() -> checkpoints.newestBytes() + pendingBytes);
    }

    /** As {@link ManagedStore#dirtyBytes}. */
    public long dirtyBytes() {
        return store.map(ManagedStore::dirtyBytes).orElse(0L);
    }

    /** Deletes the checkpoints before the newest, unless a transfer or a check needs them. This needs no free space. It blocks. */
    public void releaseOlderCheckpoints() {
        checkpoints.setKeepsOne(true);
        deleteOldCheckpoints();
    }

    /** Deletes the old checkpoints that a transfer or a check has kept until now. An idle shard makes no later one that would do so. */
    public void releaseSparedCheckpoints() {
        if (checkpoints.hasSpared()) {
            deleteOldCheckpoints();
        }
    }

    private void deleteOldCheckpoints() {
        try {
            synchronized (checkpoints) { // No checkpoint is made or installed meanwhile.
                checkpoints.deleteOld();
            }
        } catch (IOException e) {
            log.debug("the old checkpoints in {} are deleted later", checkpoints.directory(), e);
        }
    }

    private static void compact(ManagedStore open, LongSupplier roomBytes) {
        for (int round = 0; round < MAX_ROUNDS && open.mayBeSparse(); round++) {
            open.compactIfSparse(roomBytes.getAsLong());
        }
    }
}
