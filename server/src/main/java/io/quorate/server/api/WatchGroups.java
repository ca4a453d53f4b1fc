package io.quorate.server.api;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * The groups of watches on a node that others can join. This object is also the lock of all groups, streams and results, because streams move
 * between groups. No socket is written under it.
 */
final class WatchGroups {
    /**
     * What the members of a group have in common.
     *
     * @param personal true if the handler has looked at its caller in the last read
     * @param caller the name with its claims, if the result is personal and the caller is not anonymous
     */
    record Key(WatchApi.Query query, boolean personal, Optional<String> caller) {
        Key {
            caller = caller.filter(_ -> personal);
        }
    }

    private final Executor senders;
    private final Map<Key, WatchGroup> groups = new HashMap<>();

    WatchGroups(Executor senders) {
        this.senders = senders;
    }

    Executor senders() {
        return senders;
    }

    /** Returns a future whose callbacks must not block. */
    static CompletableFuture<Void> after(long nanos) {
        return nanos <= 0
                ? CompletableFuture.completedFuture(null)
                : new CompletableFuture<Void>().completeOnTimeout(null, nanos, TimeUnit.NANOSECONDS);
    }

    /** Lists a group unless another has the key, and returns the one that is listed. */
    synchronized WatchGroup list(Key key, WatchGroup group) {
        return groups.computeIfAbsent(key, _ -> group);
    }

    synchronized void unlist(Key key, WatchGroup group) {
        groups.remove(key, group);
    }
}
