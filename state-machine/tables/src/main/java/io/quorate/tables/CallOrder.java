package io.quorate.tables;

import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Holds back a client's commands while an earlier one for the same key has yet to be sent. After that, the shard's handle keeps their order.
 * Thread-safe.
 */
final class CallOrder {
    /** For each key, what its next command must wait for. It has no completed futures for long. */
    private final Map<Bytes, CompletableFuture<?>> last = new ConcurrentHashMap<>();

    boolean holdsBack(List<Bytes> keys) {
        return !last.isEmpty() && keys.stream().anyMatch(last::containsKey);
    }

    /** Returns a future that completes, never exceptionally, when the commands that hold these keys now have released them. */
    CompletableFuture<Void> released(List<Bytes> keys) {
        return CompletableFuture.allOf(
                keys.stream().map(last::get).filter(Objects::nonNull).toArray(CompletableFuture<?>[]::new));
    }

    /** Holds back later commands for the keys until a future completes, which must not be before {@link #released} does. */
    void hold(List<Bytes> keys, CompletableFuture<?> until) {
        CompletableFuture<?> quiet = until.handle((result, failure) -> null);
        keys.forEach(key -> last.put(key, quiet));
        quiet.thenRun(() -> keys.forEach(key -> last.remove(key, quiet)));
    }
}
