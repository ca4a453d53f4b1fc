package io.quorate.wal.resource;

import io.quorate.wal.resource.HostHeap.Level;
import io.quorate.wal.resource.HostHeap.Others;
import java.util.Optional;

/**
 * Stops a query that fills the heap with the rows that it reads, before an {@link OutOfMemoryError} ends the process. It forces no
 * collection, and the host program may fill the heap too, so it has three rules:
 *
 * <ol>
 *   <li>The collections have left more than the objects of all other threads can take. The difference belongs to the query.
 *   <li>The query allocates ever larger blocks, as a growing buffer does. The next one may fail before any collection shows it.
 *   <li>The heap has become nearly full during the query, and stays so while the query waits. That may be the host's doing, so the objection
 *       is not proven. The host can fill the heap only once, so a second run of the query decides.
 * </ol>
 *
 * <p>An instance serves one run of one query, on the thread that runs it.
 */
public final class QueryGuard {
    private static final int ROW_OVERHEAD_BYTES = 100;
    private static final int CHECK_EVERY_BYTES = 64 << 10;

    /** A query may always keep this part of the heap. */
    private static final int ALLOWED_DIVISOR = 32;

    /** The part of the free heap that a query may keep. An answer is copied several times, so this is small. */
    private static final int KEPT_DIVISOR = 5;

    /** The part of the free heap that one buffer may take. Its next size needs three times as much, in two contiguous blocks. */
    private static final int BUFFER_DIVISOR = 8;

    /** How many blocks must each have been a quarter larger than all before. A single expensive row is no buffer. */
    private static final int BUFFER_GROWTHS = 4;

    /** The heap is nearly full if less than this part is free. */
    private static final int FULL_DIVISOR = 8;

    /** ZGC may let garbage fill all but this part before it collects, so an earlier wait must be short. */
    private static final int CONCURRENT_FULL_DIVISOR = 20;

    /** A busy host needs this part under ZGC, which frees no page that is less than a quarter garbage. */
    private static final int CONCURRENT_BUSY_DIVISOR = 5;

    /** A busy host causes so many collections, each within this time. The first may have begun before the query stopped making garbage. */
    private static final int BUSY_COLLECTIONS = 3;

    private static final long BUSY_COLLECTION_MILLIS = 500;

    /** The usual ratio between an application's objects and the rows that they are made from is within this factor. */
    private static final int EXPANSION = 4;

    /** An object can take this many times its size, as one of 4 KiB does under the parallel collector, or one of half a region under G1. */
    private static final int MAX_PADDING = 2;

    /** A collection that is under way needs time in proportion to the heap. */
    private static final long WAIT_MILLIS = 1000;

    private static final long WAIT_MILLIS_PER_MIB = 2;

    /**
     * @param reason a clause without a subject
     * @param proven false if the host program may have filled the heap
     */
    public record Objection(String reason, boolean proven) {}

    /** The moment from which the first rule counts. */
    private record Baseline(long usedBytes, Others others, long readBytes) {}

    private final HostHeap heap;
    private long readBytes;
    private long checkedBytes;
    private long firstAllocatedBytes;
    private long allocatedBytes;
    private long largestBlockBytes;
    private int growths;
    private long collections;
    private long leastLeftBytes;
    private long awaitedAfter = -1;
    private Optional<Baseline> baseline = Optional.empty();

    public QueryGuard() {
        this(JvmHeap.INSTANCE);
    }

    QueryGuard(HostHeap heap) {
        this.heap = heap;
    }

    /** Counts one row, and returns an objection if the query must stop. It may wait for a few seconds while the heap is nearly full. */
    public Optional<Objection> count(long rowBytes) {
        readBytes += rowBytes + ROW_OVERHEAD_BYTES;
        if (readBytes - checkedBytes < CHECK_EVERY_BYTES) {
            return Optional.empty();
        }
        Optional<Objection> objection = Optional.empty();
        if (checkedBytes == 0) {
            firstAllocatedBytes = heap.allocatedBytes();
            collections = heap.collections();
            leastLeftBytes = heap.level().leftBytes();
        } else {
            objection = checkBuffer().or(this::checkHeap);
        }
        allocatedBytes = heap.allocatedBytes();
        checkedBytes = readBytes;
        return objection;
    }

    private Optional<Objection> checkBuffer() {
        long block = heap.allocatedBytes() - allocatedBytes;
        if (block <= largestBlockBytes + largestBlockBytes / 4) {
            return Optional.empty();
        }
        largestBlockBytes = block;
        if (++growths < BUFFER_GROWTHS || block < EXPANSION * EXPANSION * (readBytes - checkedBytes)) {
            return Optional.empty();
        }
        Level level = heap.level();
        return isTooMuch(block, level.freeBytes() / BUFFER_DIVISOR, level)
                ? objection("has grown a buffer to " + (block >> 20) + " MiB", level, true)
                : Optional.empty();
    }

    private Optional<Objection> checkHeap() {
        long before = collections;
        collections = heap.collections();
        if (collections == before && !heap.isConcurrent()) {
            return Optional.empty();
        }
        Level level = heap.level();
        long kept = heap.isConcurrent() ? 0 : provenBytes(level);
        if (isTooMuch(kept, (kept + level.freeBytes()) / KEPT_DIVISOR, level)) {
            // Without room to copy, G1 leaves garbage in place, so growth in a nearly full heap proves nothing.
            boolean hasRoom = level.freeBytes() >= level.capacityBytes() / FULL_DIVISOR;
            return objection("keeps at least " + (kept >> 20) + " MiB", level, hasRoom);
        }
        if (heap.isConcurrent() && crowdsBusyHost(level)) {
            return objection("keeps too many rows", level, false);
        }
        if (!hasFilled(level, heap.isConcurrent() ? CONCURRENT_FULL_DIVISOR : FULL_DIVISOR)) {
            return Optional.empty();
        }
        boolean freed = heap.await(
                () -> !hasFilled(heap.level(), FULL_DIVISOR),
                WAIT_MILLIS + WAIT_MILLIS_PER_MIB * (level.capacityBytes() >> 20));
        return freed ? Optional.empty() : objection("keeps too many rows", level, false);
    }

    /** Waits while collections follow each other, and returns true if they free too little. In a quiet host, it gives up until the next one. */
    private boolean crowdsBusyHost(Level level) {
        boolean full = hasFilled(level, CONCURRENT_BUSY_DIVISOR);
        long last = collections + BUSY_COLLECTIONS;
        while (full && collections < last && collections != awaitedAfter) {
            awaitedAfter = collections;
            heap.await(
                    () -> !hasFilled(heap.level(), CONCURRENT_BUSY_DIVISOR) || heap.collections() != awaitedAfter,
                    BUSY_COLLECTION_MILLIS);
            collections = heap.collections();
            full = hasFilled(heap.level(), CONCURRENT_BUSY_DIVISOR);
        }
        return full && collections >= last;
    }

    /** Returns a lower bound for what the query has added to the heap since the baseline, and moves the baseline if that is nothing. */
    private long provenBytes(Level level) {
        Others others = heap.others();
        if (baseline.isPresent() && baseline.get().others().endedThreads() == others.endedThreads()) {
            Baseline from = baseline.get();
            long ofOthers =
                    MAX_PADDING * (others.allocatedBytes() - from.others().allocatedBytes());
            long kept = level.leftBytes() - from.usedBytes() - ofOthers;
            // A query that keeps only its latest rows also leaves some garbage in the old generation, but far less than
            // it reads.
            if (kept > (readBytes - from.readBytes()) / EXPANSION) {
                return kept;
            }
        }
        // The heap is read after the other threads, so that nothing that they allocate is missing from both.
        baseline = Optional.of(new Baseline(heap.level().usedBytes(), others, readBytes));
        return 0;
    }

    /** Returns true if the heap is nearly full, and the query may have taken half of what was free. */
    private boolean hasFilled(Level level, int fullDivisor) {
        leastLeftBytes = Math.min(leastLeftBytes, level.leftBytes());
        long possible = Math.max(allocatedBytes - firstAllocatedBytes, EXPANSION * readBytes);
        return level.freeBytes() < level.capacityBytes() / fullDivisor
                && Math.min(level.leftBytes() - leastLeftBytes, possible) > level.freeBytes();
    }

    private static boolean isTooMuch(long bytes, long limitBytes, Level level) {
        return bytes > Math.max(limitBytes, level.capacityBytes() / ALLOWED_DIVISOR);
    }

    private static Optional<Objection> objection(String what, Level level, boolean proven) {
        return Optional.of(new Objection(
                what + " in the heap, of which " + (level.leftBytes() >> 20) + " of " + (level.capacityBytes() >> 20)
                        + " MiB are in use",
                proven));
    }
}
