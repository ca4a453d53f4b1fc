package io.quorate.statemachine.service;

import io.quorate.statemachine.client.net.memory.BufferBudget;
import io.quorate.statemachine.client.net.memory.CallMemory;
import io.quorate.statemachine.store.hosted.ShardDirectory;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** What the streams of a node share: who serves, what is served, and how much may be in work. Thread-safe. */
final class ServedShards {
    /** The estimated memory of a request's objects, which it takes besides its bytes. */
    static final int REQUEST_BYTES = 512;

    private static final long BURST_NANOS = 100_000;
    private static final long CHECK_NANOS = 100_000_000;

    private final ServedNode identity;
    private final ShardDirectory directory;
    private final ShardLocator locator;
    private final StreamLimits limits;
    private final AtomicLong bytesInWork = new AtomicLong();
    /** The streams whose clients lag in reading their answers, and since when. */
    private final Map<CallMemory, Long> lagging = new ConcurrentHashMap<>();

    private final LongSupplier nanoTime;
    private volatile long checkedNanos;
    private volatile long answeredNanos = System.nanoTime() - BURST_NANOS;

    ServedShards(ServedNode identity, ShardDirectory directory, ShardLocator locator, StreamLimits limits) {
        this(identity, directory, locator, limits, System::nanoTime);
    }

    ServedShards(
            ServedNode identity,
            ShardDirectory directory,
            ShardLocator locator,
            StreamLimits limits,
            LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.checkedNanos = nanoTime.getAsLong();
        this.identity = Objects.requireNonNull(identity, "identity");
        this.directory = Objects.requireNonNull(directory, "directory");
        this.locator = Objects.requireNonNull(locator, "locator");
        this.limits = Objects.requireNonNull(limits, "limits");
    }

    ServedNode identity() {
        return identity;
    }

    ShardDirectory directory() {
        return directory;
    }

    ShardLocator locator() {
        return locator;
    }

    StreamLimits limits() {
        return limits;
    }

    /** Takes room for requests; false if all streams together hold too much, then nothing is taken. */
    boolean takeRoom(long bytes) {
        if (bytesInWork.addAndGet(bytes) <= limits.maxTotalBytes()) {
            return true;
        }
        bytesInWork.addAndGet(-bytes);
        resetLaggingStreams();
        return false;
    }

    /** Records whether a stream has answers that its transport cannot take yet. */
    void setLagging(CallMemory stream, boolean lags) {
        if (lags) {
            lagging.putIfAbsent(stream, nanoTime.getAsLong());
        } else {
            lagging.remove(stream);
        }
    }

    /** Without this, a few clients that never read would keep all the room. */
    private void resetLaggingStreams() {
        long now = nanoTime.getAsLong();
        if (now - checkedNanos < CHECK_NANOS) {
            return;
        }
        checkedNanos = now;
        lagging.forEach((stream, since) -> {
            if (now - since > BufferBudget.GRACE.toNanos()) {
                stream.reset("its client has had unread answers for over " + BufferBudget.GRACE.toSeconds()
                        + " s, and the node's " + limits.maxTotalBytes()
                        + " bytes for requests and results are in use");
            }
        });
    }

    void giveRoomBack(long bytes) {
        bytesInWork.addAndGet(-bytes);
    }

    long bytesInWork() {
        return bytesInWork.get();
    }

    /** Records an answer to a lone request. Returns true if another came just before, so the event loops should share the writing. */
    boolean answerInBurst() {
        long previous = answeredNanos;
        answeredNanos = System.nanoTime();
        return answeredNanos - previous < BURST_NANOS;
    }
}
