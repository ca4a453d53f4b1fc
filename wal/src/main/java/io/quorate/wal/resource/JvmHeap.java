package io.quorate.wal.resource;

import com.sun.management.ThreadMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Reads the heap of this JVM. Serial, Parallel and G1 have an eden space; a collector without one counts as concurrent. Thread-safe. */
enum JvmHeap implements HostHeap {
    INSTANCE;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final List<MemoryPoolMXBean> pools = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .toList();
    private final Optional<MemoryPoolMXBean> eden =
            pools.stream().filter(pool -> isEden(pool.getName())).findAny();
    private final Optional<MemoryPoolMXBean> survivors =
            pools.stream().filter(pool -> isSurvivor(pool.getName())).findAny();
    private final Optional<MemoryPoolMXBean> old = pools.stream()
            .filter(pool -> !isEden(pool.getName()) && !isSurvivor(pool.getName()))
            .findAny();
    private final List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans().stream()
            .filter(collector -> eden.isPresent()
                    ? Arrays.stream(collector.getMemoryPoolNames()).anyMatch(JvmHeap::isEden)
                    : collector.getName().endsWith("Cycles")
                            && !collector.getName().contains("Minor"))
            .toList();
    private final Optional<ThreadMXBean> threads = countingThreads();

    private static boolean isEden(String pool) {
        return pool.contains("Eden");
    }

    private static boolean isSurvivor(String pool) {
        return pool.contains("Survivor");
    }

    private static Optional<ThreadMXBean> countingThreads() {
        try {
            return ManagementFactory.getThreadMXBean() instanceof ThreadMXBean counting
                            && counting.isThreadAllocatedMemorySupported()
                    ? Optional.of(counting)
                    : Optional.empty();
        } catch (LinkageError noModule) { // The runtime may lack jdk.management.
            return Optional.empty();
        }
    }

    @Override
    public boolean isConcurrent() {
        return eden.isEmpty();
    }

    @Override
    public long collections() {
        long count = 0;
        for (GarbageCollectorMXBean collector : collectors) {
            count += collector.getCollectionCount();
        }
        return count;
    }

    @Override
    public Level level() {
        Runtime runtime = Runtime.getRuntime();
        long used = runtime.totalMemory() - runtime.freeMemory();
        if (isConcurrent()) {
            return new Level(runtime.maxMemory(), used, used);
        }
        // A full collection leaves in eden what the old generation cannot hold.
        MemoryUsage young = eden.orElseThrow().getCollectionUsage();
        MemoryUsage tenured = old.orElseThrow().getUsage();
        long capacity = tenured.getMax() + Math.max(0, eden.get().getUsage().getMax());
        // The survivor space adds no capacity, because what stays alive in it must move on to the old generation.
        long surviving = survivors.map(pool -> pool.getUsage().getUsed()).orElse(0L);
        return new Level(capacity, used, tenured.getUsed() + surviving + young.getUsed());
    }

    @Override
    public long allocatedBytes() {
        return threads.isPresent() ? threads.get().getCurrentThreadAllocatedBytes() : 0;
    }

    @Override
    public Others others() {
        if (threads.isEmpty() || !threads.get().isThreadAllocatedMemoryEnabled()) {
            return new Others(0, System.nanoTime()); // No two of these are comparable.
        }
        ThreadMXBean all = threads.get();
        long[] counted = Arrays.stream(all.getThreadAllocatedBytes(all.getAllThreadIds()))
                .filter(bytes -> bytes >= 0)
                .toArray();
        return new Others(
                Arrays.stream(counted).sum() - allocatedBytes(), all.getTotalStartedThreadCount() - counted.length);
    }

    @Override
    public boolean await(BooleanSupplier condition, long timeoutMillis) {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        while (!condition.getAsBoolean()) {
            if (deadline - System.nanoTime() <= 0 || Thread.currentThread().isInterrupted()) {
                return false;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return true;
    }
}
