package io.quorate.statemachine.client.net.memory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * The memory that the buffers of many calls share. Only the other end of a call can empty its buffer, so waiting for memory could last
 * forever. An exceeded budget evicts buffers instead, in this order:
 *
 * <ol>
 *   <li>the oldest, if it is overdue or holds more than any message has;
 *   <li>the newest large one, so that large messages do not lock out small ones;
 *   <li>the newest.
 * </ol>
 *
 * <p>Only the first rule applies to the oldest buffer, so one message always completes, even if it is larger than the budget. Thread-safe.
 */
public final class BufferBudget {
    /** How long a buffer may keep memory that others need. */
    public static final Duration GRACE = Duration.ofSeconds(5);

    /** A buffer of up to this size is not counted, which keeps most messages away from the lock. */
    static final int UNCOUNTED_BYTES = 8 << 10;

    static final int LARGE_BYTES = 512 << 10;
    static final long MAX_BUFFER_BYTES = 80 << 20;

    private final long maxBytes;
    private final LongSupplier nanoTime;
    /** The counted buffers, oldest first. Guarded by this, as are all counts. */
    private final Set<Buffer> buffers = new LinkedHashSet<>();

    private long totalBytes;

    public BufferBudget(long maxBytes, LongSupplier nanoTime) {
        this.maxBytes = maxBytes;
        this.nanoTime = nanoTime;
    }

    public long maxBytes() {
        return maxBytes;
    }

    public synchronized long totalBytes() {
        return totalBytes;
    }

    /** @param onEviction frees the buffer's memory; it runs on the thread of another buffer that needs it */
    public Buffer open(Runnable onEviction) {
        return new Buffer(onEviction);
    }

    private synchronized List<Buffer> resize(Buffer buffer, long bytes) {
        if (buffer.closed) {
            return List.of();
        }
        if (bytes == 0) {
            buffers.remove(buffer);
        } else if (buffers.add(buffer)) {
            buffer.sinceNanos = nanoTime.getAsLong();
        }
        totalBytes += bytes - buffer.bytes;
        buffer.bytes = bytes;
        List<Buffer> evicted = new ArrayList<>();
        while (bytes > 0 && totalBytes > maxBytes) {
            Optional<Buffer> victim = victim();
            if (victim.isEmpty()) {
                break;
            }
            victim.get().close();
            evicted.add(victim.get());
        }
        return evicted;
    }

    private Optional<Buffer> victim() {
        Buffer oldest =
                buffers.stream().filter(buffer -> !buffer.inUse).findFirst().orElse(null);
        if (oldest == null) {
            return Optional.empty();
        }
        boolean overdue = buffers.size() > 1 && nanoTime.getAsLong() - oldest.sinceNanos > GRACE.toNanos();
        if (overdue || oldest.bytes > MAX_BUFFER_BYTES) {
            return Optional.of(oldest);
        }
        return buffers.stream()
                .skip(1)
                .filter(buffer -> !buffer.inUse)
                .reduce((older, newer) -> older.bytes > LARGE_BYTES && newer.bytes <= LARGE_BYTES ? older : newer);
    }

    /** The account of one buffer. Its age counts from when it was last empty. */
    public final class Buffer {
        private final Runnable onEviction;
        private long sinceNanos;
        private volatile long bytes;
        private volatile boolean closed;
        private volatile boolean inUse;

        private Buffer(Runnable onEviction) {
            this.onEviction = onEviction;
        }

        /** Sets the buffer's size. Returns false if it is closed or evicted, in which case the caller must free it. */
        public boolean resize(long sizeBytes) {
            long counted = sizeBytes <= UNCOUNTED_BYTES ? 0 : sizeBytes;
            if (counted != bytes) {
                for (Buffer evicted : BufferBudget.this.resize(this, counted)) {
                    if (evicted != this) {
                        evicted.onEviction.run();
                    }
                }
            }
            return !closed;
        }

        /** Keeps the buffer counted, but never evicts it: the node is working on its content, so that would free nothing. */
        public void markInUse() {
            inUse = true;
        }

        /** Gives the memory back permanently. */
        public void close() {
            synchronized (BufferBudget.this) {
                closed = true;
                buffers.remove(this);
                totalBytes -= bytes;
                bytes = 0;
            }
        }
    }
}
