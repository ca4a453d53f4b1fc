package io.quorate.statemachine.node.messages;

import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.route.RouteJson;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster's routes, read again while couriers ask for them. An outdated route is safe, because a receiver takes no message for a key that
 * it does not own. One thread uses an instance.
 */
final class KnownRoutes {
    private static final Logger log = LoggerFactory.getLogger(KnownRoutes.class);

    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long MIN_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** @param askedNanos when the read began */
    record Reading(Map<String, Route> routes, long askedNanos) {}

    private final Supplier<QuorateClient> client;
    private final Runnable onRead;
    private volatile Optional<Reading> last = Optional.empty();
    private CompletableFuture<?> reading = CompletableFuture.completedFuture(List.of());
    private long askedNanos = System.nanoTime() - MAX_AGE_NANOS;

    KnownRoutes(Supplier<QuorateClient> client, Runnable onRead) {
        this.client = client;
        this.onRead = onRead;
    }

    Optional<Reading> get() {
        readIfOlder(MAX_AGE_NANOS);
        return last;
    }

    void refresh() {
        readIfOlder(MIN_AGE_NANOS);
    }

    private void readIfOlder(long ageNanos) {
        long now = System.nanoTime();
        if (reading.isDone() && now - askedNanos >= ageNanos) {
            askedNanos = now;
            reading = KvClient.of(client.get().shard(ShardId.METADATA))
                    .scanAsync(KvQuery.prefix(Bytes.utf8(RouteJson.PREFIX)), Integer.MAX_VALUE)
                    .thenAccept(entries -> {
                        Map<String, Route> routes = new TreeMap<>();
                        entries.forEach(entry -> RouteJson.findIn(entry)
                                .ifPresent(route ->
                                        routes.put(entry.key().utf8().substring(RouteJson.PREFIX.length()), route)));
                        last = Optional.of(new Reading(routes, now));
                        onRead.run();
                    })
                    .whenComplete((done, failure) -> {
                        if (failure != null) {
                            log.debug("the routes cannot be read now, so messages go by the known ones", failure);
                        }
                    });
        }
    }
}
