package io.quorate.statemachine.rocksdb;

import io.quorate.wal.log.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.StampedLock;
import java.util.function.LongPredicate;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * A bounded map outside the heap, from an owner, a key and a sequence number to a value. It may drop any row that RocksDB also has. All stores of a
 * factory share one, and {@link RowWrites} keeps it true. Thread-safe.
 */
final class RowCache implements AutoCloseable {
    static final int MIN_BYTES = 4 << 10;

    private static final long MAX_STRIPE_BYTES = 16 << 20;
    private static final long ODD_CONSTANT = 0x9E3779B97F4A7C15L;

    /** This part of the memory is for the lists of dirty keys. */
    private static final int KEY_SHARE = 16;

    private final RowStripe[] stripes;
    private final DirtyBudget dirty;
    private final boolean verifies;
    private final AtomicLong owners = new AtomicLong();
    private final StampedLock layout = new StampedLock();
    /** Keeps the compiler from removing the loads of {@link #touch}. */
    @SuppressWarnings("UnusedVariable")
    private int touched;

    /** @param verifies as {@link RowCaching#VERIFY}; no row is deferred then */
    RowCache(long bytes, boolean verifies) {
        if (bytes < MIN_BYTES) {
            throw new IllegalArgumentException("a row cache of " + bytes + " bytes is smaller than " + MIN_BYTES);
        }
        this.verifies = verifies;
        long rowBytes = bytes - bytes / KEY_SHARE;
        this.dirty = new DirtyBudget(verifies ? 0 : rowBytes, bytes - rowBytes);
        this.stripes = new RowStripe[Math.toIntExact((rowBytes - 1) / MAX_STRIPE_BYTES + 1)];
        Arrays.setAll(stripes, any -> new RowStripe((int) (rowBytes / stripes.length), layout.asWriteLock()));
    }

    boolean verifies() {
        return verifies;
    }

    DirtyBudget dirtyBudget() {
        return dirty;
    }

    /** Returns an owner that has never had a row. */
    RowOwner newOwner() {
        return new RowOwner(owners.incrementAndGet());
    }

    /** As {@link RowStripe#get}. */
    Optional<Bytes> get(RowOwner owner, Bytes key, long sequence) {
        long hash = hash(owner, key);
        return stripeOf(hash).get(owner, (int) hash, key, sequence);
    }

    /** As {@link RowStripe#deferred}. */
    Optional<Bytes> deferred(RowOwner owner, Bytes key, long sequence) {
        long hash = hash(owner, key);
        return stripeOf(hash).deferred(owner, (int) hash, key, sequence);
    }

    /** Returns the keys whose latest values the cache lacks. */
    List<Bytes> missing(RowOwner owner, List<Bytes> keys) {
        touch(owner, keys, 0);
        return keys.stream()
                .filter(key -> {
                    long hash = hash(owner, key);
                    return !stripeOf(hash).contains(owner, (int) hash, key);
                })
                .toList();
    }

    /** Returns the keys of an owner's rows, a few at a time. A row that is added or resized meanwhile may be left out. */
    Iterable<List<Bytes>> keysOf(RowOwner owner) {
        return () -> IntStream.range(0, stripes.length * RowSegments.MAX_SEGMENTS)
                .mapToObj(i -> stripes[i / RowSegments.MAX_SEGMENTS].keysIn(i % RowSegments.MAX_SEGMENTS, owner))
                .iterator();
    }

    /**
     * Loads the rows of some keys into the processor's cache, all buckets first. The waits for memory then overlap, which they cannot in
     * {@link #get}, where each load depends on the one before and a lock ends them. It changes nothing.
     *
     * @param valueBytes a guess at the size of each value
     */
    void touch(RowOwner owner, List<Bytes> keys, int valueBytes) {
        RowStripe[] holders = new RowStripe[keys.size()];
        int[] places = new int[keys.size()];
        for (int i = 0; i < places.length; i++) {
            long hash = hash(owner, keys.get(i));
            holders[i] = stripeOf(hash);
            places[i] = (int) hash;
        }
        long stamp = layout.tryReadLock();
        if (stamp == 0) {
            return;
        }
        try {
            int sum = 0;
            for (int i = 0; i < places.length; i++) {
                sum += holders[i].touchBucket(places[i]);
            }
            for (int i = 0; i < places.length; i++) {
                places[i] = holders[i].guessLocation(places[i]);
            }
            for (int i = 0; i < places.length; i++) {
                sum += holders[i].touchRow(
                        places[i], CachedRow.HEADER_BYTES + keys.get(i).length() + valueBytes);
            }
            touched = sum;
        } finally {
            layout.unlockRead(stamp);
        }
    }

    /** As {@link RowStripe#fill}. */
    boolean fill(RowOwner owner, Bytes key, Bytes value, long sequence, LongPredicate isCurrent) {
        long hash = hash(owner, key);
        return stripeOf(hash).fill(owner, (int) hash, key, value, sequence, isCurrent);
    }

    /** As {@link RowStripe#change}. */
    boolean change(RowChanges write, Bytes key, Optional<Bytes> value) {
        long hash = hash(write.owner(), key);
        return stripeOf(hash).change(write, (int) hash, key, value);
    }

    /** As {@link RowStripe#settle}. */
    int settle(RowOwner owner, Bytes key, long sequence, boolean deleted) {
        long hash = hash(owner, key);
        return stripeOf(hash).settle(owner, (int) hash, key, sequence, deleted);
    }

    /** Lets other rows take the place of this owner's, even of its dirty ones. */
    void forget(RowOwner owner) {
        for (RowStripe stripe : stripes) {
            stripe.forget(owner);
        }
    }

    private RowStripe stripeOf(long hash) {
        return stripes[(int) ((hash >>> Integer.SIZE) * stripes.length >>> Integer.SIZE)];
    }

    private static long hash(RowOwner owner, Bytes key) {
        return hash(owner.id(), key);
    }

    /** {@link Bytes#hashCode} has too few distinct values for millions of numeric keys. */
    static long hash(long seed, Bytes key) {
        long hash = mix(seed << Short.SIZE ^ key.length());
        int at = 0;
        for (; at + Long.BYTES <= key.length(); at += Long.BYTES) {
            hash = mix(hash ^ key.longAt(at));
        }
        long rest = 0;
        for (; at < key.length(); at++) {
            rest = rest << Byte.SIZE | key.at(at) & 0xff;
        }
        return mix(mix(hash ^ rest));
    }

    private static long mix(long bits) {
        long product = bits * ODD_CONSTANT;
        return product ^ product >>> Integer.SIZE;
    }

    long usedBytes() {
        return sum(RowStripe::sizeBytes) + dirty.keyBytes();
    }

    long liveBytes() {
        return sum(RowStripe::liveBytes);
    }

    long bytesOf(RowOwner owner) {
        return sum(stripe -> stripe.bytesOf(owner));
    }

    long hits() {
        return sum(RowStripe::hits);
    }

    long misses() {
        return sum(RowStripe::misses);
    }

    private long sum(ToLongFunction<RowStripe> figure) {
        return Arrays.stream(stripes).mapToLong(figure).sum();
    }

    @Override
    public void close() {
        Arrays.stream(stripes).forEach(RowStripe::close);
    }
}
