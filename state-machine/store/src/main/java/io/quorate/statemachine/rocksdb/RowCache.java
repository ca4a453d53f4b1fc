package io.quorate.statemachine.rocksdb;

import io.quorate.wal.log.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.StampedLock;
import java.util.function.LongPredicate;
import java.util.function.ToLongFunction;

/**
 * A bounded map outside the heap, from an owner and a key to a value and a sequence number. It may drop any row at any time. All stores of a
 * factory share one, and {@link PointReads} keeps it true. Thread-safe.
 */
final class RowCache implements AutoCloseable {
    static final int MIN_BYTES = 4 << 10;

    private static final long MAX_STRIPE_BYTES = 16 << 20;
    private static final long ODD_CONSTANT = 0x9E3779B97F4A7C15L;

    private final RowStripe[] stripes;
    private final boolean verifies;
    private final AtomicLong owners = new AtomicLong();
    private final StampedLock layout = new StampedLock();
    /** Keeps the compiler from removing the loads of {@link #touch}. */
    @SuppressWarnings("UnusedVariable")
    private int touched;

    /** @param verifies as {@link RowCaching#VERIFY} */
    RowCache(long bytes, boolean verifies) {
        if (bytes < MIN_BYTES) {
            throw new IllegalArgumentException("a row cache of " + bytes + " bytes is smaller than " + MIN_BYTES);
        }
        this.verifies = verifies;
        this.stripes = new RowStripe[Math.toIntExact((bytes - 1) / MAX_STRIPE_BYTES + 1)];
        Arrays.setAll(stripes, any -> new RowStripe((int) (bytes / stripes.length), layout.asWriteLock()));
    }

    boolean verifies() {
        return verifies;
    }

    /** Returns an owner that has never had a row. */
    long newOwner() {
        return owners.incrementAndGet();
    }

    /** As {@link RowStripe#get}. */
    Optional<Bytes> get(long owner, Bytes key, long oldest, long newest) {
        long hash = hash(owner, key);
        return stripeOf(hash).get(owner, (int) hash, key, oldest, newest);
    }

    /**
     * Loads the rows of some keys into the processor's cache, all buckets first. The waits for memory then overlap, which they cannot in
     * {@link #get}, where each load depends on the one before and a lock ends them. It changes nothing.
     *
     * @param valueBytes a guess at the size of each value
     */
    void touch(long owner, List<Bytes> keys, int valueBytes) {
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
                        places[i], RowStripe.HEADER_BYTES + keys.get(i).length() + valueBytes);
            }
            touched = sum;
        } finally {
            layout.unlockRead(stamp);
        }
    }

    /** As {@link RowStripe#fill}. */
    void fill(long owner, Bytes key, Bytes value, long sequence, LongPredicate isCurrent) {
        long hash = hash(owner, key);
        stripeOf(hash).fill(owner, (int) hash, key, value, sequence, isCurrent);
    }

    /** As {@link RowStripe#change}. */
    void change(long owner, Bytes key, Optional<Bytes> value, long sequence) {
        long hash = hash(owner, key);
        stripeOf(hash).change(owner, (int) hash, key, value, sequence);
    }

    /** Lets other rows take the place of this owner's. */
    void forget(long owner) {
        for (RowStripe stripe : stripes) {
            stripe.forget(owner);
        }
    }

    private RowStripe stripeOf(long hash) {
        return stripes[(int) ((hash >>> Integer.SIZE) * stripes.length >>> Integer.SIZE)];
    }

    /** {@link Bytes#hashCode} has too few distinct values for millions of numeric keys. */
    private static long hash(long owner, Bytes key) {
        long hash = mix(owner << Short.SIZE ^ key.length());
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
        return sum(RowStripe::sizeBytes);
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
