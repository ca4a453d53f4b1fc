package io.quorate.server.api;

import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The routes that requests have named. A route serves for a second, and one in steady use is read again before that, so that its requests
 * do not wait. While the metadata cannot be read, the known route stays in use, which is safe because a shard that lost keys refuses
 * writes. Thread-safe; it never blocks.
 */
final class RouteTable {
    private static final long TIMEOUT_MILLIS = 1000;

    /** @param failing whether the metadata did not answer, in which case no request waits for it */
    private record Known(Route route, long atNanos, boolean failing) {}

    private final Function<ShardId, CompletableFuture<Optional<Route>>> reader;
    private final LongSupplier nanos;
    private final Map<ShardId, Known> known = new ConcurrentHashMap<>();

    /** Guarded by this. */
    private final Map<ShardId, CompletableFuture<Optional<Route>>> lookups = new HashMap<>();

    RouteTable(Function<ShardId, CompletableFuture<Optional<Route>>> reader, LongSupplier nanos) {
        this.reader = reader;
        this.nanos = nanos;
    }

    /** Returns the route as it was last read, and begins to read it again if that is due. */
    Optional<Route> peek(ShardId name) {
        Known last = known.get(name);
        if (last != null && age(last) >= RemoteShards.REFRESH_NANOS) {
            lookUp(name);
        }
        return Optional.ofNullable(last).map(Known::route);
    }

    /** Returns a route that was found before, and nothing for any other name. */
    CompletableFuture<Optional<Route>> recent(ShardId name) {
        Known last = known.get(name);
        if (last == null || last.failing() || age(last) < RemoteShards.VALID_NANOS) {
            return CompletableFuture.completedFuture(peek(name));
        }
        return lookUp(name)
                .copy()
                .orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .exceptionally(failure -> {
                    markFailing(name, last);
                    return Optional.of(last.route());
                });
    }

    /** Reads the route in a lookup that begins after this call, and fails if the metadata cannot be read. */
    CompletableFuture<Optional<Route>> fresh(ShardId name) {
        CompletableFuture<Optional<Route>> running;
        synchronized (this) {
            running = lookups.get(name);
        }
        return running == null ? lookUp(name) : running.thenCompose(earlier -> lookUp(name));
    }

    /** Like {@link #fresh}, but returns the known route if the metadata does not answer soon. */
    CompletableFuture<Optional<Route>> freshOrKnown(ShardId name) {
        return fresh(name)
                .copy()
                .orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .exceptionally(failure -> peek(name));
    }

    private long age(Known route) {
        return nanos.getAsLong() - route.atNanos();
    }

    private void markFailing(ShardId name, Known last) {
        known.replace(name, last, new Known(last.route(), nanos.getAsLong(), true));
    }

    private CompletableFuture<Optional<Route>> lookUp(ShardId name) {
        CompletableFuture<Optional<Route>> lookup = new CompletableFuture<>();
        synchronized (this) {
            CompletableFuture<Optional<Route>> running = lookups.putIfAbsent(name, lookup);
            if (running != null) {
                return running;
            }
        }
        CompletableFuture.completedFuture(name).thenCompose(reader).whenComplete((found, failure) -> {
            if (failure != null) {
                Optional.ofNullable(known.get(name)).ifPresent(last -> markFailing(name, last));
            } else if (found.isPresent()) {
                known.put(name, new Known(found.get(), nanos.getAsLong(), false));
            } else {
                known.remove(name);
            }
            synchronized (this) {
                lookups.remove(name);
            }
            if (failure == null) {
                lookup.complete(found);
            } else {
                lookup.completeExceptionally(failure);
            }
        });
        return lookup;
    }
}
