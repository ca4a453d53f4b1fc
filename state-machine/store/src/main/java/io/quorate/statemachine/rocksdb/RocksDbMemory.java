package io.quorate.statemachine.rocksdb;

import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.wal.resource.HeapShares;
import io.quorate.wal.resource.MachineMemory;

/**
 * Native memory and threads that all stores of a factory share, so that a process stays within its budget whatever the number
 * of shards.
 *
 * @param totalBytes of caches and memtables; at least 8 MiB. Reading values of 256 KiB or more fills a further cache, an eighth as large,
 *     and the filters of idempotency keys take up to a sixteenth more
 * @param writeBuffersBytes of {@code totalBytes} that the memtables of all shards may take together before they are flushed, three quarters at
 *     most; while the disk is behind they may have twice as much. The rest is for blocks and {@linkplain RowCaching rows}: without it, reads would go to the disk for each
 *     filter and index
 * @param shardWriteBufferBytes memtable of one shard, flushed when full; at least 64 KiB, at most {@code writeBuffersBytes}
 * @param backgroundThreads for flushes and compactions of all shards, from 2
 */
@Stable
public record RocksDbMemory(
        long totalBytes, long writeBuffersBytes, long shardWriteBufferBytes, int backgroundThreads) {
    /** What a JVM takes beside its heap and its direct buffers. */
    private static final long JVM_BYTES = 512L << 20;

    public RocksDbMemory {
        if (totalBytes < 8 << 20) {
            throw new IllegalArgumentException("totalBytes " + totalBytes + " < 8 MiB");
        }
        if (writeBuffersBytes < 0 || writeBuffersBytes > totalBytes / 4 * 3) {
            throw new IllegalArgumentException("writeBuffersBytes " + writeBuffersBytes
                    + " is not within three quarters of totalBytes " + totalBytes);
        }
        if (shardWriteBufferBytes < 64 << 10 || shardWriteBufferBytes > writeBuffersBytes) {
            throw new IllegalArgumentException("shardWriteBufferBytes " + shardWriteBufferBytes
                    + " is not between 64 KiB and writeBuffersBytes " + writeBuffersBytes);
        }
        if (backgroundThreads < 2) {
            throw new IllegalArgumentException("backgroundThreads " + backgroundThreads + " < 2");
        }
    }

    /**
     * Returns an embedded node's default, which follows the memory and the processors of its machine or container. It is {@link #lan} with caches
     * of at least a sixteenth of the memory outside the heap, and a thread more than there are processors, up to 16. The page cache
     * holds further blocks in whatever memory is free.
     */
    public static RocksDbMemory forMachine() {
        return forMachine(
                MachineMemory.bytes() - HeapShares.jvmBytes(),
                Runtime.getRuntime().availableProcessors());
    }

    /**
     * Returns the default of a daemon, which has its machine or container to itself. Its caches get a quarter of what the heap, as much again
     * for the network's buffers, and the JVM itself leave, and never less than with {@link #forMachine}.
     */
    @Internal
    public static RocksDbMemory forDaemon() {
        return forDaemon(
                MachineMemory.bytes(),
                HeapShares.jvmBytes(),
                Runtime.getRuntime().availableProcessors());
    }

    static RocksDbMemory forDaemon(long machineBytes, long heapBytes, int processors) {
        RocksDbMemory least = forMachine(machineBytes - heapBytes, processors);
        long cacheBytes = ((machineBytes - 2 * heapBytes - JVM_BYTES) / 4) >> 20 << 20;
        return new RocksDbMemory(
                Math.max(least.totalBytes, least.writeBuffersBytes + cacheBytes),
                least.writeBuffersBytes,
                least.shardWriteBufferBytes,
                least.backgroundThreads);
    }

    static RocksDbMemory forMachine(long bytesOutsideHeap, int processors) {
        RocksDbMemory least = lan();
        long cacheBytes = (bytesOutsideHeap / 16) >> 20 << 20;
        return new RocksDbMemory(
                Math.max(least.totalBytes, least.writeBuffersBytes + cacheBytes),
                least.writeBuffersBytes,
                least.shardWriteBufferBytes,
                Math.min(16, processors + 1));
    }

    /** For a node that serves: 224 MiB, of which 128 MiB for writes. */
    public static RocksDbMemory lan() {
        return new RocksDbMemory(224L << 20, 128L << 20, 32L << 20, 2);
    }

    /** For tests and demonstrations with several nodes on one machine: 32 MiB, of which 16 MiB for writes. */
    public static RocksDbMemory local() {
        return new RocksDbMemory(32L << 20, 16L << 20, 4L << 20, 2);
    }
}
