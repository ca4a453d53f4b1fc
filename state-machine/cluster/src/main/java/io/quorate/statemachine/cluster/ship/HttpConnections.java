package io.quorate.statemachine.cluster.ship;

import io.quorate.wal.retry.Backoff;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The HTTP client that links to standbys share, and how long they wait for an answer. The JDK hides its sockets, so only a request's
 * timeout can show that one has fallen silent. The first timeout is therefore short, and it grows for a standby that is merely slow.
 * Thread-safe.
 */
final class HttpConnections {
    private static final Backoff ANSWER = Backoff.inNanos(Duration.ofSeconds(3), Duration.ofSeconds(15));

    /** After this long without a timeout, the next one is short again. */
    private static final long MEMORY_NANOS = Duration.ofMinutes(10).toNanos();

    private final Supplier<HttpClient> clients;
    private final LongSupplier nanos;
    private HttpClient client;
    private int timeouts;
    private long timedOutAt;

    HttpConnections(Supplier<HttpClient> clients, LongSupplier nanos) {
        this.clients = clients;
        this.nanos = nanos;
        this.client = clients.get();
    }

    synchronized HttpClient client() {
        return client;
    }

    synchronized Duration answerTimeout() {
        if (nanos.getAsLong() - timedOutAt > MEMORY_NANOS) {
            timeouts = 0;
        }
        return Duration.ofNanos(ANSWER.pause(timeouts));
    }

    /** Replaces the client, because the other connections in its pool may be silent too. Its threads end when it is collected. */
    synchronized void timedOut(HttpClient used) {
        if (used == client) {
            client = clients.get();
            timeouts++;
            timedOutAt = nanos.getAsLong();
        }
    }
}
