package io.quorate.statemachine.rocksdb;

import io.quorate.wal.log.Bytes;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.function.LongPredicate;

/**
 * The part of a {@link RowCache} that shares one lock. Rows are appended to segments outside the heap, and overwritten in place while their
 * size stays. Segments are allocated only as live rows need them. Once the budget is spent, they are swept in turn, and a row survives a sweep
 * if it was read since the last one (the CLOCK algorithm). Thread-safe.
 *
 * <pre>
 * row   hash:4 keyLength:2 valueLength:2 owner:8 stamp:8 key value, padded to a multiple of 8
 * stamp the sequence number, shifted left by one bit that says whether the row was read
 * </pre>
 */
final class RowStripe implements AutoCloseable {
    private static final int KEY_LENGTH = 4;
    private static final int VALUE_LENGTH = 6;
    private static final int OWNER = 8;
    private static final int STAMP = 16;
    static final int HEADER_BYTES = 24;
    private static final long WAS_READ = 1;

    private static final int MAX_SEGMENTS = 64;
    private static final int MIN_SEGMENT_BYTES = 1 << 10;
    private static final int MAX_ROW_BYTES = 16 << 10;
    private static final int INDEX_SHARE = 8;
    private static final int CACHE_LINE_BYTES = 64;
    /** The processor fetches the rest of a longer row by itself, once that is read in order. */
    private static final int MAX_TOUCHED_BYTES = 512;

    private final Lock layout;
    private final int budgetBytes;
    private final int segmentBits;
    private final int maxRowBytes;
    private final NativeBuffer[] memory = new NativeBuffer[MAX_SEGMENTS];
    private final ByteBuffer[] segments = new ByteBuffer[MAX_SEGMENTS];
    private final int[] ends = new int[MAX_SEGMENTS];
    /** The bytes of each owner's rows. Rows of other owners are garbage. */
    private final Map<Long, int[]> ownedBytes = new HashMap<>();

    private RowIndex index = new RowIndex(1);
    private byte[] scratch = new byte[0];
    private int segmentCount;
    private int appending;
    private int nextSwept;
    private int liveBytes;
    private long hits;
    private long misses;

    /** @param layout is held while memory is allocated or freed, and shared by those that {@linkplain #touchBucket touch} it */
    RowStripe(int budgetBytes, Lock layout) {
        this.layout = layout;
        int segmentBytes = Integer.highestOneBit(Math.max(MIN_SEGMENT_BYTES, 2 * (budgetBytes / MAX_SEGMENTS) - 1));
        this.budgetBytes = budgetBytes;
        this.segmentBits = Integer.numberOfTrailingZeros(segmentBytes);
        this.maxRowBytes = Math.min(MAX_ROW_BYTES, segmentBytes / 4);
    }

    /** Returns a row if it was stored with a sequence number from the oldest to the newest, inclusive. */
    synchronized Optional<Bytes> get(long owner, int hash, Bytes key, long oldest, long newest) {
        int slot = find(owner, hash, key);
        if (slot >= 0) {
            int location = index.location(slot);
            ByteBuffer segment = segmentOf(location);
            int row = offsetOf(location);
            long stamp = segment.getLong(row + STAMP);
            if (stamp >>> 1 >= oldest && stamp >>> 1 <= newest) {
                segment.putLong(row + STAMP, stamp | WAS_READ);
                byte[] value = new byte[segment.getChar(row + VALUE_LENGTH)];
                segment.get(row + HEADER_BYTES + key.length(), value);
                hits++;
                return Optional.of(Bytes.wrap(value));
            }
        }
        misses++;
        return Optional.empty();
    }

    /**
     * Loads a hash's bucket into the processor's cache. This and the next two methods do not take the stripe's lock, so what they read may be
     * stale or torn, and must decide nothing. The caller shares the lock of the layout.
     */
    int touchBucket(int hash) {
        return index.location(index.bucketOf(hash));
    }

    /** Returns where the row of a hash probably is. */
    int guessLocation(int hash) {
        return index.firstLocation(hash);
    }

    /** Loads the first bytes of a row, and returns a number that depends on them. */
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

    /** Stores a row that was read, if the sequence number is still current. That is checked under the lock, which a later write must take. */
    synchronized void fill(long owner, int hash, Bytes key, Bytes value, long sequence, LongPredicate isCurrent) {
        if (isCurrent.test(sequence)) {
            change(owner, hash, key, Optional.of(value), sequence);
        }
    }

    /** Adds, replaces or removes a row. Its old value is gone in any case, even if there is no room for the new one. */
    synchronized void change(long owner, int hash, Bytes key, Optional<Bytes> value, long sequence) {
        int slot = find(owner, hash, key);
        long stamp = sequence << 1;
        if (slot >= 0) {
            int location = index.location(slot);
            ByteBuffer segment = segmentOf(location);
            int row = offsetOf(location);
            stamp |= segment.getLong(row + STAMP) & WAS_READ;
            if (value.isPresent() && sizeOf(key.length(), value.get().length()) == sizeAt(segment, row)) {
                write(segment, row, key, value.get(), stamp);
                return;
            }
            remove(slot);
        }
        if (value.isPresent()) {
            add(owner, hash, key, value.get(), stamp);
        }
    }

    /** Makes all rows of an owner garbage. The caller stores no further row for it. */
    synchronized void forget(long owner) {
        int[] bytes = ownedBytes.remove(owner);
        liveBytes -= bytes == null ? 0 : bytes[0];
    }

    private int find(long owner, int hash, Bytes key) {
        int first = index.bucketOf(hash);
        for (int slot = first; slot < first + RowIndex.BUCKET_SLOTS; slot++) {
            int location = index.location(slot, hash);
            if (location != RowIndex.NONE && holds(segmentOf(location), offsetOf(location), owner, key)) {
                return slot;
            }
        }
        return -1;
    }

    private boolean holds(ByteBuffer segment, int row, long owner, Bytes key) {
        if (segment.getLong(row + OWNER) != owner || segment.getChar(row + KEY_LENGTH) != key.length()) {
            return false;
        }
        segment.get(row + HEADER_BYTES, scratch, 0, key.length());
        return key.equals(Bytes.wrap(scratch, 0, key.length()));
    }

    private void add(long owner, int hash, Bytes key, Bytes value, long stamp) {
        long size = sizeOf(key.length(), value.length());
        if (size > maxRowBytes || !makeRoom((int) size)) {
            return;
        }
        if (scratch.length < size) {
            scratch = new byte[(int) size];
        }
        int slot = index.slotOf(hash, RowIndex.NONE);
        if (slot < 0) {
            slot = leastWanted(hash);
            remove(slot);
        }
        ByteBuffer segment = segments[appending];
        int row = ends[appending];
        segment.putInt(row, hash).putLong(row + OWNER, owner);
        write(segment, row, key, value, stamp);
        ends[appending] += (int) size;
        ownedBytes.computeIfAbsent(owner, first -> new int[1])[0] += (int) size;
        liveBytes += (int) size;
        index.set(slot, hash, locationOf(appending, row));
    }

    /** Returns the slot that a full bucket gives up: that of a row which was not read, if there is one. */
    private int leastWanted(int hash) {
        int slot = 0;
        for (int i = 0; i < RowIndex.BUCKET_SLOTS; i++) {
            slot = index.bucketOf(hash) + ((hash >>> Short.SIZE) + i) % RowIndex.BUCKET_SLOTS;
            int location = index.location(slot);
            if ((segmentOf(location).getLong(offsetOf(location) + STAMP) & WAS_READ) == 0) {
                break;
            }
        }
        return slot;
    }

    private void write(ByteBuffer segment, int row, Bytes key, Bytes value, long stamp) {
        key.copyTo(scratch, 0);
        value.copyTo(scratch, key.length());
        segment.putChar(row + KEY_LENGTH, (char) key.length())
                .putChar(row + VALUE_LENGTH, (char) value.length())
                .putLong(row + STAMP, stamp)
                .put(row + HEADER_BYTES, scratch, 0, key.length() + value.length());
    }

    private void remove(int slot) {
        int location = index.location(slot);
        ByteBuffer segment = segmentOf(location);
        int[] owned = ownedBytes.get(segment.getLong(offsetOf(location) + OWNER));
        if (owned != null) {
            int size = sizeAt(segment, offsetOf(location));
            owned[0] -= size;
            liveBytes -= size;
        }
        index.clear(slot);
    }

    /** Sweeps at most one segment for the row, so that no caller waits long. */
    private boolean makeRoom(int size) {
        int segmentBytes = 1 << segmentBits;
        if (index.isCrowded() && 2 * index.sizeBytes() <= budgetBytes / INDEX_SHARE) {
            changeLayout(() -> {
                index = index.doubled();
                while (sizeBytes() > budgetBytes) {
                    freeLastSegment();
                }
            });
        }
        if (segmentCount > 0 && ends[appending] + size <= segmentBytes) {
            return true;
        }
        boolean mayGrow = sizeBytes() + segmentBytes <= budgetBytes;
        if (mayGrow && 2L * liveBytes >= (long) segmentCount * segmentBytes) {
            memory[segmentCount] = new NativeBuffer(segmentBytes);
            changeLayout(() -> segments[segmentCount] = memory[segmentCount].bytes());
            appending = segmentCount++;
        } else {
            appending = nextSwept % segmentCount;
            nextSwept = appending + 1;
            sweep(appending, segmentBytes, !mayGrow);
        }
        return ends[appending] + size <= segmentBytes;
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
        segments[last] = null;
        memory[last].close();
        segmentCount--;
        appending = Math.min(appending, last - 1);
    }

    /** Moves the rows that stay to the start of their segment. */
    private void sweep(int number, int maxKeptBytes, boolean evictsUnread) {
        ByteBuffer segment = segments[number];
        int kept = 0;
        int next = 0;
        while (next < ends[number]) {
            int row = next;
            int size = sizeAt(segment, row);
            int hash = segment.getInt(row);
            int slot = index.slotOf(hash, locationOf(number, row));
            next += size;
            if (slot < 0) {
                continue;
            }
            long stamp = segment.getLong(row + STAMP);
            if (kept + size > maxKeptBytes
                    || evictsUnread && (stamp & WAS_READ) == 0
                    || !ownedBytes.containsKey(segment.getLong(row + OWNER))) {
                remove(slot);
            } else {
                segment.get(row, scratch, 0, size).put(kept, scratch, 0, size).putLong(kept + STAMP, stamp & ~WAS_READ);
                index.clear(slot);
                index.set(slot, hash, locationOf(number, kept));
                kept += size;
            }
        }
        ends[number] = kept;
    }

    private int locationOf(int segment, int offset) {
        return (segment + 1) << segmentBits | offset;
    }

    private ByteBuffer segmentOf(int location) {
        return segments[(location >>> segmentBits) - 1];
    }

    private int offsetOf(int location) {
        return location & (1 << segmentBits) - 1;
    }

    private static long sizeOf(int keyBytes, int valueBytes) {
        return ((long) HEADER_BYTES + keyBytes + valueBytes + 7) & ~7L;
    }

    private static int sizeAt(ByteBuffer segment, int row) {
        return (int) sizeOf(segment.getChar(row + KEY_LENGTH), segment.getChar(row + VALUE_LENGTH));
    }

    /** Returns the memory that is allocated. */
    synchronized long sizeBytes() {
        return index.sizeBytes() + ((long) segmentCount << segmentBits);
    }

    synchronized long hits() {
        return hits;
    }

    synchronized long misses() {
        return misses;
    }

    /** No store may be open. */
    @Override
    public synchronized void close() {
        index.close();
        for (int i = 0; i < segmentCount; i++) {
            memory[i].close();
        }
    }
}
