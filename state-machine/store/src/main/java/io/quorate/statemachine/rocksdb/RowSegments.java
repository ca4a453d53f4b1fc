package io.quorate.statemachine.rocksdb;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;

/**
 * The memory of a {@link RowStripe}. Rows are appended to segments outside the heap, which are allocated only as live rows need them. Once the
 * budget is spent, the segments are swept in turn, and a row survives a sweep if it was read since the last one (the CLOCK algorithm).
 *
 * <p>Invariant: a pinned row is never evicted. A row is pinned while it is dirty, or while a snapshot needs it. Guarded by the stripe's lock.
 */
final class RowSegments implements AutoCloseable {
    static final int MAX_SEGMENTS = 64;

    private static final int MIN_SEGMENT_BYTES = 1 << 10;
    private static final int MAX_ROW_BYTES = 16 << 10;
    private static final int INDEX_SHARE = 8;
    private static final int CACHE_LINE_BYTES = 64;
    /** The processor fetches the rest of a longer row by itself, once that is read in order. */
    private static final int MAX_TOUCHED_BYTES = 512;

    /** The index tries to grow again after this many rows, if pinned rows have prevented it. */
    private static final int ROWS_BETWEEN_GROWTHS = 1024;

    /** What one owner has here. Rows of other owners are garbage. */
    private static final class Share {
        private final RowOwner owner;
        private int bytes;

        Share(RowOwner owner) {
            this.owner = owner;
        }
    }

    private final Lock layout;
    private final int budgetBytes;
    private final int segmentBits;
    private final int maxRowBytes;
    private final NativeBuffer[] memory = new NativeBuffer[MAX_SEGMENTS];
    private final ByteBuffer[] segments = new ByteBuffer[MAX_SEGMENTS];
    private final int[] ends = new int[MAX_SEGMENTS];
    private final Map<Long, Share> shares = new HashMap<>();

    /** The full segments that consist mostly of copies for snapshots, the oldest first. They are swept before any other. */
    private final Queue<Integer> segmentsOfCopies = new ArrayDeque<>();

    private RowIndex index = new RowIndex(1);
    private byte[] scratch = new byte[0];
    private int segmentCount;
    private int appending;
    private int appendedCopyBytes;
    private int nextSwept;
    private int liveBytes;
    private int rowsBeforeGrowth;

    /** After a sweep that found little but pinned rows, this many bytes are refused before the next. That bounds the work for each row. */
    private int bytesBeforeSweep;

    /** @param layout is held while memory is allocated or freed, and shared by those that {@linkplain #touchRow touch} it */
    RowSegments(int budgetBytes, Lock layout) {
        this.layout = layout;
        int segmentBytes = Integer.highestOneBit(Math.max(MIN_SEGMENT_BYTES, 2 * (budgetBytes / MAX_SEGMENTS) - 1));
        this.budgetBytes = budgetBytes;
        this.segmentBits = Integer.numberOfTrailingZeros(segmentBytes);
        this.maxRowBytes = Math.min(MAX_ROW_BYTES, segmentBytes / 4);
    }

    RowIndex index() {
        return index;
    }

    /** Returns an array that is as long as the longest row. */
    byte[] scratch() {
        return scratch;
    }

    CachedRow rowAt(int location) {
        return new CachedRow(segments[(location >>> segmentBits) - 1], offsetOf(location));
    }

    /** Loads the first bytes of a row without the stripe's lock, and returns a number that depends on them. The location may be stale. */
    int touchRow(int location, int bytes) {
        int number = (location >>> segmentBits) - 1;
        ByteBuffer segment = number >= 0 && number < MAX_SEGMENTS ? segments[number] : null;
        int sum = 0;
        if (segment != null) {
            int end = Math.min(offsetOf(location) + Math.min(bytes, MAX_TOUCHED_BYTES), segment.capacity());
            for (int at = offsetOf(location); at < end; at += CACHE_LINE_BYTES) {
                sum += segment.get(at);
            }
            sum += segment.get(end - 1);
        }
        return sum;
    }

    /** Returns the location of a new row, which the caller must write at once, or {@link RowIndex#NONE}. Other rows may have moved. */
    int allocate(RowOwner owner, int hash, long size) {
        if (size > maxRowBytes || !makeRoom((int) size)) {
            return RowIndex.NONE;
        }
        int slot = index.slotOf(hash, RowIndex.NONE);
        if (slot < 0) {
            slot = leastWanted(hash);
            if (slot < 0) {
                return RowIndex.NONE;
            }
            remove(slot);
        }
        if (scratch.length < size) {
            scratch = new byte[(int) size];
        }
        shares.computeIfAbsent(owner.id(), first -> new Share(owner)).bytes += (int) size;
        int location = locationOf(appending, ends[appending]);
        ends[appending] += (int) size;
        liveBytes += (int) size;
        index.set(slot, hash, location);
        return location;
    }

    /** The same for a version that only a snapshot needs. */
    int allocateCopy(RowOwner owner, int hash, int size) {
        int location = allocate(owner, hash, size);
        appendedCopyBytes += location == RowIndex.NONE ? 0 : size;
        return location;
    }

    /** Returns the slot that a full bucket gives up, if possible that of a row which was not read. It is -1 if all rows are pinned. */
    private int leastWanted(int hash) {
        int chosen = -1;
        for (int i = 0; i < RowIndex.BUCKET_SLOTS; i++) {
            int slot = index.bucketOf(hash) + ((hash >>> Short.SIZE) + i) % RowIndex.BUCKET_SLOTS;
            CachedRow row = rowAt(index.location(slot));
            if (!isPinned(row)) {
                chosen = slot;
                if (!row.is(CachedRow.WAS_READ) || row.is(CachedRow.REPLACED)) {
                    break;
                }
            }
        }
        return chosen;
    }

    boolean isPinned(CachedRow row) {
        long until = row.until();
        if (until == CachedRow.CLEAN) {
            return false;
        }
        Share share = shares.get(row.owner());
        return share != null && (until == CachedRow.DIRTY || share.owner.hasViewIn(row.from(), until));
    }

    void remove(int slot) {
        CachedRow row = rowAt(index.location(slot));
        Share share = shares.get(row.owner());
        if (share != null) {
            share.bytes -= row.sizeBytes();
            liveBytes -= row.sizeBytes();
        }
        row.set(CachedRow.REMOVED);
        index.clear(slot);
    }

    /** Makes all rows of an owner garbage. The caller stores no further row for it. */
    void forget(RowOwner owner) {
        liveBytes -= bytesOf(owner);
        shares.remove(owner.id());
    }

    /** Sweeps at most two segments for the row, so that no caller waits long. */
    private boolean makeRoom(int size) {
        int segmentBytes = 1 << segmentBits;
        if (index.isCrowded() && 2 * index.sizeBytes() <= budgetBytes / INDEX_SHARE && --rowsBeforeGrowth < 0) {
            growIndex();
        }
        if (segmentCount > 0 && ends[appending] + size <= segmentBytes) {
            return true;
        }
        if (appendedCopyBytes > segmentBytes / 2 && !segmentsOfCopies.contains(appending)) {
            segmentsOfCopies.add(appending);
        }
        appendedCopyBytes = 0;
        if (bytesBeforeSweep <= 0 && reuseSegmentOfCopies()) {
            return true;
        }
        boolean mayGrow = sizeBytes() + segmentBytes <= budgetBytes;
        if (mayGrow && (bytesBeforeSweep > 0 || 2L * liveBytes >= (long) segmentCount * segmentBytes)) {
            memory[segmentCount] = new NativeBuffer(segmentBytes);
            changeLayout(() -> segments[segmentCount] = memory[segmentCount].bytes());
            appending = segmentCount++;
            bytesBeforeSweep = 0;
        } else if (bytesBeforeSweep > 0) {
            bytesBeforeSweep -= size;
        } else {
            appending = nextSwept % segmentCount;
            nextSwept = appending + 1;
            segmentsOfCopies.remove(appending);
            int pinnedBytes = sweep(appending, segmentBytes, !mayGrow);
            bytesBeforeSweep = pinnedBytes > segmentBytes / 8 * 7 ? segmentBytes / 8 : 0;
        }
        return ends[appending] + size <= segmentBytes;
    }

    /** Returns true if the oldest such segment has become mostly free, and takes the next rows. */
    private boolean reuseSegmentOfCopies() {
        if (segmentsOfCopies.isEmpty()) {
            return false;
        }
        int oldest = segmentsOfCopies.element();
        int segmentBytes = 1 << segmentBits;
        boolean stillNeeded = sweep(oldest, segmentBytes, false) > segmentBytes / 2;
        boolean free = ends[oldest] <= segmentBytes / 2;
        if (!stillNeeded) {
            segmentsOfCopies.remove();
        }
        appending = free ? oldest : appending;
        return free;
    }

    /** The larger index takes the place of the last segments if the budget is spent. */
    private void growIndex() {
        int kept = (int) Math.min(segmentCount, (budgetBytes - 2L * index.sizeBytes()) >> segmentBits);
        boolean[] pinned = {false};
        for (int number = kept; number < segmentCount; number++) {
            forEachRow(number, row -> pinned[0] |= isPinned(row));
        }
        rowsBeforeGrowth = pinned[0] ? ROWS_BETWEEN_GROWTHS : 0;
        if (!pinned[0]) {
            changeLayout(() -> {
                index = index.doubled();
                while (segmentCount > kept) {
                    freeLastSegment();
                }
            });
        }
    }

    private void changeLayout(Runnable change) {
        layout.lock();
        try {
            change.run();
        } finally {
            layout.unlock();
        }
    }

    private void freeLastSegment() {
        int last = segmentCount - 1;
        sweep(last, 0, true);
        segmentsOfCopies.remove(last);
        segments[last] = null;
        memory[last].close();
        segmentCount--;
        appending = Math.min(appending, last - 1);
    }

    /** Moves the rows that stay to the start of their segment, and returns the size of those that are pinned. */
    private int sweep(int number, int maxKeptBytes, boolean evictsUnread) {
        ByteBuffer segment = segments[number];
        int kept = 0;
        int pinnedBytes = 0;
        int next = 0;
        while (next < ends[number]) {
            CachedRow row = new CachedRow(segment, next);
            int size = row.sizeBytes();
            next += size;
            if (row.is(CachedRow.REMOVED)) {
                continue;
            }
            boolean pinned = isPinned(row);
            if (pinned || kept + size <= maxKeptBytes && isWanted(row, evictsUnread)) {
                row.clear(CachedRow.WAS_READ);
                move(row, number, kept);
                kept += size;
                pinnedBytes += pinned ? size : 0;
            } else {
                remove(index.slotOf(row.hash(), locationOf(number, row.offset())));
            }
        }
        ends[number] = kept;
        return pinnedBytes;
    }

    private boolean isWanted(CachedRow row, boolean evictsUnread) {
        if (row.is(CachedRow.REPLACED) || evictsUnread && !row.is(CachedRow.WAS_READ)) {
            return false;
        }
        Share share = shares.get(row.owner());
        return share != null && row.from() >= share.owner.floor();
    }

    private void move(CachedRow row, int number, int offset) {
        if (row.offset() != offset) {
            int hash = row.hash();
            int size = row.sizeBytes();
            int slot = index.slotOf(hash, locationOf(number, row.offset()));
            row.segment().get(row.offset(), scratch, 0, size).put(offset, scratch, 0, size);
            index.clear(slot);
            index.set(slot, hash, locationOf(number, offset));
        }
    }

    /** Visits the rows of one segment, if there is such a segment. */
    void forEachRow(int number, Consumer<CachedRow> visitor) {
        int next = 0;
        while (number < segmentCount && next < ends[number]) {
            CachedRow row = new CachedRow(segments[number], next);
            next += row.sizeBytes();
            if (!row.is(CachedRow.REMOVED)) {
                visitor.accept(row);
            }
        }
    }

    private int locationOf(int segment, int offset) {
        return (segment + 1) << segmentBits | offset;
    }

    private int offsetOf(int location) {
        return location & (1 << segmentBits) - 1;
    }

    /** Returns the memory that is allocated. */
    long sizeBytes() {
        return index.sizeBytes() + ((long) segmentCount << segmentBits);
    }

    int liveBytes() {
        return liveBytes;
    }

    int bytesOf(RowOwner owner) {
        Share share = shares.get(owner.id());
        return share == null ? 0 : share.bytes;
    }

    @Override
    public void close() {
        index.close();
        for (int i = 0; i < segmentCount; i++) {
            memory[i].close();
        }
    }
}
