package io.quorate.failover.procedure;

import io.quorate.statemachine.cluster.rpc.Attempts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** When the metadata leader last heard from each caller that runs an operation. It is not stored. Thread-safe. */
final class CallerPresence {
    private static final long SILENCE_NANOS = Duration.ofSeconds(4).toNanos();

    /** By the operation's id. A new leader counts from its first look. */
    private final Map<String, Long> heardNanos = new ConcurrentHashMap<>();

    void heard(String id) {
        heardNanos.put(id, System.nanoTime());
    }

    /** Forgets all operations but these, and begins to count for those that are new. */
    void watch(List<Intent> running) {
        List<String> ids =
                running.stream().filter(Intent::needsCaller).map(Intent::id).toList();
        heardNanos.keySet().retainAll(ids);
        ids.forEach(this::lastHeard);
    }

    private long lastHeard(String id) {
        return heardNanos.computeIfAbsent(id, first -> System.nanoTime());
    }

    boolean isGone(Intent intent) {
        return intent.needsCaller() && System.nanoTime() - lastHeard(intent.id()) > SILENCE_NANOS;
    }

    /** Waits until the caller is heard again, or has been silent for too long. Returns whether it is gone. */
    boolean awaitVerdict(Intent intent) {
        long since = lastHeard(intent.id());
        while (!isGone(intent)) {
            if (lastHeard(intent.id()) - since > 0) {
                return false;
            }
            Attempts.rest(Duration.ofMillis(50), "the caller of operation " + intent.id());
        }
        return true;
    }

    /** Returns the status, which says so if the operation waits for its caller. */
    OperationStatus statusOf(Intent intent) {
        return isGone(intent) ? intent.awaitingCaller().status() : intent.status();
    }
}
