package io.quorate.statemachine.cluster.controller;

import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecords;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardDescriptor;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What the metadata's leader remembers of all shards between operations, so that creating one does not cost more as their number grows.
 * A node has one. Thread-safe; blocking.
 */
public final class ShardCensus {
    /** The shards are counted again when this fraction of them has been created since the last count. */
    private static final int RECOUNT_FRACTION = 32;

    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long QUEUE_SECONDS = 5;

    private final ShardRecords records = new ShardRecords();
    private final Lock creating = new ReentrantLock(true);

    // Guarded by this.
    private Placement.Counts counts = new Placement.Counts();
    private int creationsUntilRecount;
    private long countedNanos;

    /** Returns the records of the shards that are not removed. */
    List<ShardRecord> existing(MetadataShard metadata) {
        return records.read(metadata).stream()
                .filter(record -> record.state() != ShardRecord.State.REMOVED)
                .toList();
    }

    /** With many shards, the result may miss the removals and moves of the last second. That affects only the balance. */
    synchronized Placement placement(MetadataShard metadata, Function<NodeId, String> zone) {
        if (creationsUntilRecount <= 0 || System.nanoTime() - countedNanos > MAX_AGE_NANOS) {
            List<ShardRecord> all = existing(metadata);
            counts = new Placement.Counts();
            all.forEach(record -> counts.add(record.descriptor()));
            creationsUntilRecount = all.size() / RECOUNT_FRACTION;
            countedNanos = System.nanoTime();
        }
        return new Placement(counts, zone);
    }

    synchronized void created(ShardDescriptor shard) {
        counts.add(shard);
        creationsUntilRecount--;
    }

    /**
     * Runs a creation after the earlier ones. Each changes its members' records, so concurrent ones would fail with a conflict. The
     * metadata's transactions keep them safe, so one that has waited for long runs at once.
     */
    <T> T inOrder(Supplier<T> creation) {
        boolean locked = false;
        try {
            locked = creating.tryLock(QUEUE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        try {
            return creation.get();
        } finally {
            if (locked) {
                creating.unlock();
            }
        }
    }
}
