package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.store.KeyGaps;
import io.quorate.wal.log.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Millions of keys outside the heap, which are added in any order and then taken in ascending order. Keys are sorted in short runs as they are
 * added, and the runs are merged as they are taken, so no call takes long. A key may be added twice. Not thread-safe.
 */
final class SortedKeys implements AutoCloseable {
    private static final int MIN_RUN_BYTES = 1 << 10;
    /** A run holds any key that fits into the row cache, and its offsets fit into 16 bits. */
    private static final int RUN_BYTES = 63 << 10;

    private static final long INDEX_MASK = 0xffff;

    /** The keys follow each other from the start of the buffer, and the offsets of their ends lie backwards from its end. */
    private static final class Run implements Comparable<Run> {
        private final Optional<NativeBuffer> memory;
        private final ByteBuffer bytes;
        private int count;
        private int taken;
        private Bytes head = Bytes.EMPTY;
        private long headRank;

        /** A list has at most one small run, which may last for a single write, and so is on the heap. */
        Run(int sizeBytes) {
            this.memory = sizeBytes < RUN_BYTES ? Optional.empty() : Optional.of(new NativeBuffer(sizeBytes));
            this.bytes = memory.map(NativeBuffer::bytes).orElseGet(() -> ByteBuffer.allocate(sizeBytes));
        }

        private int startOf(int index) {
            return index == 0 ? 0 : bytes.getChar(bytes.capacity() - index * Character.BYTES);
        }

        boolean fits(Bytes key) {
            return startOf(count) + key.length() + (count + 1) * Character.BYTES <= bytes.capacity();
        }

        void add(Bytes key) {
            int start = startOf(count);
            bytes.put(start, key.toArray());
            count++;
            bytes.putChar(bytes.capacity() - count * Character.BYTES, (char) (start + key.length()));
        }

        Bytes key(int index) {
            byte[] key = new byte[startOf(index + 1) - startOf(index)];
            bytes.get(startOf(index), key);
            return Bytes.wrap(key);
        }

        Bytes[] keys() {
            Bytes[] keys = new Bytes[count];
            Arrays.setAll(keys, this::key);
            return keys;
        }

        /** Sorts numbers that have a key's rank above its index, and compares whole keys only where those are equal. */
        void sort(int sharedBytes) {
            Bytes[] unsorted = keys();
            long[] order = new long[count];
            Arrays.setAll(order, i -> rankOf(unsorted[i], sharedBytes) & ~INDEX_MASK | i);
            Arrays.sort(order);
            Bytes[] keys = new Bytes[count];
            int tie = 0;
            for (int i = 0; i < keys.length; i++) {
                keys[i] = unsorted[(int) (order[i] & INDEX_MASK)];
                if (i + 1 == keys.length || (order[i] | INDEX_MASK) != (order[i + 1] | INDEX_MASK)) {
                    if (tie < i) {
                        Arrays.sort(keys, tie, i + 1);
                    }
                    tie = i + 1;
                }
            }
            count = 0;
            for (Bytes key : keys) {
                add(key);
            }
        }

        void readHead(int sharedBytes) {
            head = key(taken);
            headRank = rankOf(head, sharedBytes);
        }

        /** Returns the index of the first key that is not taken and not less than this one. The run must be sorted. */
        int firstFrom(Bytes from) {
            int low = taken;
            int high = count;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (key(middle).compareTo(from) < 0) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        }

        @Override
        public int compareTo(Run other) {
            return headRank == other.headRank ? head.compareTo(other.head) : Long.compare(headRank, other.headRank);
        }
    }

    /** By their least key that was not taken. */
    private final Queue<Run> sorted = new PriorityQueue<>();

    private Optional<Run> open = Optional.empty();
    private long sizeBytes;

    /** All keys begin with this. */
    private Bytes shared = Bytes.EMPTY;

    /** Returns the eight bytes after the shared ones as a number. Keys with different ranks are in the order of those. */
    private static long rankOf(Bytes key, int sharedBytes) {
        long bits = 0;
        for (int at = sharedBytes; at < sharedBytes + Long.BYTES; at++) {
            bits = bits << Byte.SIZE | (at < key.length() ? key.at(at) & 0xff : 0);
        }
        return bits ^ Long.MIN_VALUE;
    }

    void add(Bytes key) {
        if (isEmpty()) {
            shared = Bytes.wrap(key.toArray());
        } else if (!key.startsWith(shared)) {
            shared = shared.slice(0, Arrays.mismatch(shared.toArray(), key.toArray()));
            sorted.forEach(run -> run.readHead(shared.length())); // This leaves their order as it is.
        }
        while (open.isEmpty() || !open.get().fits(key)) {
            makeRoom();
        }
        open.get().add(key);
    }

    /** A short list takes little memory, so the first run begins small and grows. */
    private void makeRoom() {
        int capacity = open.map(run -> run.bytes.capacity()).orElse(0);
        if (capacity == RUN_BYTES) {
            endRun();
        }
        Run larger = new Run(Math.clamp(sorted.isEmpty() ? 4L * capacity : RUN_BYTES, MIN_RUN_BYTES, RUN_BYTES));
        sizeBytes += larger.bytes.capacity();
        open.ifPresent(small -> {
            Arrays.stream(small.keys()).forEach(larger::add);
            free(small);
        });
        open = Optional.of(larger);
    }

    private void endRun() {
        open.ifPresent(run -> {
            run.sort(shared.length());
            run.readHead(shared.length());
            sorted.add(run);
        });
        open = Optional.empty();
    }

    private void free(Run run) {
        sizeBytes -= run.bytes.capacity();
        run.memory.ifPresent(NativeBuffer::close);
    }

    /** Removes and returns the least keys, in ascending order. */
    List<Bytes> take(int limit) {
        endRun();
        List<Bytes> keys = new ArrayList<>(limit);
        while (keys.size() < limit && !sorted.isEmpty()) {
            Run least = sorted.remove();
            keys.add(least.head);
            if (++least.taken < least.count) {
                least.readHead(shared.length());
                sorted.add(least);
            } else {
                free(least);
            }
        }
        return keys;
    }

    /** Visits the keys of a range in no particular order, and keeps them. The end may be {@link KeyGaps#END}. */
    void forEachIn(Bytes from, Bytes end, Consumer<Bytes> visitor) {
        for (Run run : sorted) {
            for (int i = run.firstFrom(from); i < run.count && KeyGaps.isBefore(run.key(i), end); i++) {
                visitor.accept(run.key(i));
            }
        }
        open.stream()
                .flatMap(run -> Arrays.stream(run.keys()))
                .filter(key -> key.compareTo(from) >= 0 && KeyGaps.isBefore(key, end))
                .forEach(visitor);
    }

    boolean isEmpty() {
        return sizeBytes == 0;
    }

    /** Returns the memory that is allocated. */
    long sizeBytes() {
        return sizeBytes;
    }

    /** Removes all keys. The list can still be used. */
    @Override
    public void close() {
        sorted.forEach(this::free);
        sorted.clear();
        open.ifPresent(this::free);
        open = Optional.empty();
    }
}
