package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.store.apply.AbsenceRule;
import io.quorate.statemachine.store.health.DiskGuard;
import io.quorate.wal.engine.TransferBudget;
import io.quorate.wal.resource.HeapShares;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the log that a node's replicas hold for absent members within its spare disk space and its heap. One thread calls {@link #check}. */
final class HostLogs {
    private static final Logger log = LoggerFactory.getLogger(HostLogs.class);
    private static final String GOSSIP_LOG_GAUGE = "gossip.log.bytes";

    private final ServedReplicas served;
    private final DiskGuard disk;
    private final TransferBudget transfers;
    private final long heapBytes;
    private final Executor threads;
    private CompletableFuture<Void> checking = CompletableFuture.completedFuture(null);

    HostLogs(ServedReplicas served, DiskGuard disk, TransferBudget transfers, HeapShares heap, Executor threads) {
        this.served = served;
        this.disk = disk;
        this.transfers = transfers;
        this.heapBytes = heap.bytesOf(HeapShares.Share.ABSENCE_LOGS);
        this.threads = threads;
    }

    /** Begins a check, unless one is running. Never blocks. */
    void check() {
        if (checking.isDone()) {
            checking = CompletableFuture.runAsync(this::checkNow, threads).exceptionally(failure -> {
                log.warn("cannot check the log that is kept for absent members; it is tried again", failure);
                return null;
            });
        }
    }

    private void checkNow() {
        OptionalLong shortfallBytes = disk.takeShortfallBytes();
        List<LogKeeper> holders = served.all().stream()
                .map(ServedReplicas.Served::keeper)
                .filter(LogKeeper::holdsLog)
                .toList();
        if (holders.isEmpty()) {
            return;
        }
        long now = System.nanoTime();
        List<AbsenceRule.Held<LogKeeper>> onDisk =
                holders.stream().map(LogKeeper::onDisk).toList();
        AbsenceRule.toGiveUp(onDisk, AbsenceRule.diskLimitBytes(onDisk, freeBytes(), shortfallBytes))
                .forEach(keeper -> keeper.giveUp(now, "disk space"));
        AbsenceRule.toGiveUp(holders.stream().map(LogKeeper::onHeap).toList(), heapBytes)
                .forEach(keeper -> keeper.giveUp(now, "the heap"));
        holders.forEach(keeper -> keeper.reviewIfDue(now));
    }

    /**
     * Returns the free space, which the kept logs must not exceed. It reaches zero before the reserve or a {@linkplain
     * DiskGuard#isCrowdedBy retention limit} refuses a write. What is still to come of incoming checkpoints counts as taken.
     */
    private long freeBytes() {
        LongStream ordered = served.activity().active().stream()
                .mapToLong(hosted -> hosted.shard().retention().retainedBytes());
        LongStream gossip = served.multiMaster().stream()
                .map(replica -> replica.group().gauges().getOrDefault(GOSSIP_LOG_GAUGE, () -> 0))
                .mapToLong(LongSupplier::getAsLong);
        return disk.spareBytes()
                - transfers.remainingBytes()
                - LongStream.concat(ordered, gossip).max().orElse(0) / 2;
    }
}
