package io.quorate.server.http;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Tracks the requests that a stopping node still has to answer, and the streams that it has to end. Thread-safe. */
final class AcceptedRequests {
    private final Set<HttpStream> streams = ConcurrentHashMap.newKeySet();
    private final AtomicInteger unanswered = new AtomicInteger();
    private final CountDownLatch drained = new CountDownLatch(1);
    private volatile boolean stopping;

    boolean isStopping() {
        return stopping;
    }

    /** @throws HttpProblem if the node is stopping */
    void requireServing() {
        if (stopping) {
            throw new HttpProblem(503, "NOT_SERVING", "this node is stopping; send the request to another node");
        }
    }

    /** Counts a request. Calling {@link #requireServing} afterwards ensures that a stop either waits for it or refuses it. */
    void enter() {
        unanswered.incrementAndGet();
    }

    void leave() {
        if (unanswered.decrementAndGet() == 0 && stopping && unanswered.get() == 0) {
            drained.countDown();
        }
    }

    void add(HttpStream stream) {
        streams.add(stream);
        stream.closed().thenRun(() -> streams.remove(stream));
        if (stopping) {
            stream.close();
        }
    }

    void stop() {
        stopping = true;
        streams.forEach(HttpStream::close);
    }

    /** After {@link #stop}, returns whether all requests were answered in time. */
    boolean await(Duration timeout) throws InterruptedException {
        return unanswered.get() == 0 || drained.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }
}
