package io.quorate.server.api;

import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpReply;
import io.quorate.server.http.HttpRoute;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.route.KnownRoute;
import io.quorate.statemachine.route.RouteReading;
import io.quorate.statemachine.route.RouteRetry;
import io.quorate.statemachine.route.RoutedRequest;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.RejectReason;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A request that names a route, with the version of that route by which it is tried.
 *
 * @param role what the caller needs on each shard that the request reaches
 */
record RoutedCall(ClusterGateway cluster, HttpCall call, AccessRole role, ShardId name, KnownRoute known) {
    static final String UNROUTED_KEY = "UNROUTED_KEY";
    static final String CROSS_SHARD = "CROSS_SHARD";
    static final String ROUTE_CHANGED = "SHARD_REPLACED";

    private static final long HAND_OVER_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The codes that {@link RouteRetry} judges. The node's own findings about a route count as a shard's refusal of the keys. */
    private static final Map<String, RejectReason> REASONS = Stream.concat(
                    Stream.of(RejectReason.values()).map(reason -> Map.entry(reason.name(), reason)),
                    Stream.of(UNROUTED_KEY, CROSS_SHARD, ROUTE_CHANGED)
                            .map(code -> Map.entry(code, RejectReason.WRONG_SHARD)))
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

    /** Answers a request by one version of its route. It must not block. */
    interface Attempt extends Function<RoutedCall, CompletableFuture<HttpReply>> {}

    Route route() {
        return known.route().orElseThrow();
    }

    ShardId shardOf(Bytes key) {
        return route().shardOf(key.toArray())
                .orElseThrow(() -> new HttpProblem(
                        409,
                        UNROUTED_KEY,
                        "route " + name + " sends this key to no shard; see 'quorate topology show'"));
    }

    void authorize(ShardId shard) {
        call.require(role, shard);
    }

    /** A limited caller has no role, and its permission covers all shards or none. */
    boolean mayReach(ShardId shard) {
        return call.caller().isLimited() || call.caller().has(role, shard);
    }

    CompletableFuture<ShardTarget> reach(ShardId shard) {
        authorize(shard);
        return cluster.target(shard, call).thenApply(target -> target.through(route()));
    }

    /**
     * Sends a request to the shard that owns all its keys. If there is none, a write with an idempotency key may still have committed
     * before a split divided them, and then gets that answer.
     */
    CompletableFuture<HttpReply> atAll(List<Bytes> keys, Function<ShardTarget, CompletableFuture<HttpReply>> send) {
        List<ShardId> shards = keys.stream().map(this::shardOf).distinct().toList();
        if (shards.size() == 1) {
            return reach(shards.get(0)).thenCompose(send);
        }
        shards.forEach(this::authorize);
        HttpProblem refusal = new HttpProblem(
                409,
                CROSS_SHARD,
                "one shard must own all keys of a request, but route " + name + " sends them to the shards "
                        + new TreeSet<>(shards));
        if (role != AccessRole.WRITER || call.header(HttpRoute.IDEMPOTENCY_KEY).isEmpty()) {
            throw refusal;
        }
        return reach(shards.get(0))
                .thenCompose(first ->
                        first.isGossip() ? CompletableFuture.failedFuture(refusal) : send.apply(first.onlyForRepeats()))
                .exceptionally(failure -> {
                    RuntimeException cause = ApiErrors.translate(failure);
                    throw retryAfter(cause, true) == RouteRetry.DIVIDED ? refusal : cause;
                });
    }

    /**
     * Reads a page of all shards that a range reaches.
     *
     * @param eventual whether the page may lack acknowledged writes
     */
    <T> CompletableFuture<RouteScan.Page<T>> page(
            RouteScan<T> scan,
            KvQuery.Range range,
            boolean eventual,
            BiFunction<ShardTarget, KvQuery.Range, CompletableFuture<RouteScan.Page<T>>> reader) {
        RouteScan.shardsOf(route(), range).keySet().forEach(this::authorize);
        return confirmed(range, eventual)
                .thenCompose(current -> scan.page(
                        route(),
                        range,
                        (id, part) -> reach(id)
                                .thenCompose(shard -> reader.apply(shard, part))
                                .thenApplyAsync(Function.identity(), call.executor())));
    }

    /** Returns the shards on which the caller has its role, for a question that any of them can answer. Those on this node come first. */
    List<ShardId> anyShard() {
        List<ShardId> allowed = new ArrayList<>(route().shards());
        allowed.removeIf(shard -> !mayReach(shard));
        if (allowed.isEmpty()) {
            authorize(route().shards().get(0));
        }
        Collections.shuffle(allowed, ThreadLocalRandom.current());
        Map<Boolean, List<ShardId>> hosted = allowed.stream().collect(Collectors.partitioningBy(cluster::hosts));
        return Stream.concat(hosted.get(true).stream(), hosted.get(false).stream())
                .toList();
    }

    /**
     * Reads all shards. A shard that has lost a key refuses linearizable reads, so if all of them answer such a read, each key had exactly one
     * owner among them.
     */
    <T> CompletableFuture<List<T>> readAll(Function<ShardTarget, CompletableFuture<T>> reader) {
        route().shards().forEach(this::authorize);
        return confirmed(KvQuery.prefix(Bytes.EMPTY), false).thenCompose(current -> {
            List<CompletableFuture<T>> answers = route().shards().stream()
                    .map(shard -> reach(shard).thenCompose(reader))
                    .toList();
            return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                    .thenApply(
                            all -> answers.stream().map(CompletableFuture::join).toList());
        });
    }

    /** No shard would refuse a read that misses a range which was added to the route, so a route with gaps is read again. */
    private CompletableFuture<Route> confirmed(KvQuery.Range range, boolean eventual) {
        Route route = route();
        if (eventual || RouteScan.gaps(route, range).isEmpty()) {
            return CompletableFuture.completedFuture(route);
        }
        CompletableFuture<Route> newest =
                cluster.routes().fresh().thenApplyAsync(reading -> existing(requireRead(reading)), call.executor());
        return newest.thenApply(current -> {
            if (current != route && !RouteScan.agree(route, current, range)) {
                throw new HttpProblem(503, ROUTE_CHANGED, "route " + name + " has changed; repeat the request");
            }
            return current;
        });
    }

    /** Tries the request, and waits for the end of a split that refuses it. */
    CompletableFuture<HttpReply> run(Attempt attempt) {
        return new Request(attempt).send(known);
    }

    /** Translates between the problems of the API and the decisions of the retry loop. */
    private final class Request extends RoutedRequest<HttpReply> {
        private final Attempt attempt;

        Request(Attempt attempt) {
            super(cluster.routes(), name.value(), System.nanoTime() + HAND_OVER_NANOS);
            this.attempt = attempt;
        }

        @Override
        protected CompletableFuture<HttpReply> attempt(KnownRoute version) {
            existing(version);
            return CompletableFuture.completedFuture(
                            version == known ? RoutedCall.this : new RoutedCall(cluster, call, role, name, version))
                    .thenCompose(attempt);
        }

        @Override
        protected RouteRetry judge(KnownRoute version, HttpReply reply, Throwable failure) {
            if (failure == null) {
                return RouteRetry.NONE;
            }
            RuntimeException cause = ApiErrors.translate(failure);
            RouteRetry retry = retryAfter(cause, false);
            if (retry == RouteRetry.NONE) {
                throw cause;
            }
            return retry;
        }

        @Override
        protected boolean repeatsOnSameRoute() {
            return true;
        }

        @Override
        protected CompletableFuture<RouteReading> await(KnownRoute seen, long untilNanos, boolean repeats) {
            return super.await(seen, untilNanos, repeats).thenApplyAsync(Function.identity(), call.executor());
        }

        @Override
        protected CompletableFuture<HttpReply> giveUp(
                CompletableFuture<HttpReply> refusal, RouteRetry retry, RouteReading last) {
            HttpProblem problem = (HttpProblem) ApiErrors.translate(refusal.exceptionNow());
            if (retry == RouteRetry.AFTER_HAND_OVER) {
                throw new HttpProblem(
                        503, problem.code(), "route " + name + " leads to no other shard yet: " + problem.getMessage());
            }
            requireRead(last);
            throw problem;
        }
    }

    private static RouteRetry retryAfter(RuntimeException failure, boolean onlyAsRepeat) {
        return failure instanceof HttpProblem refusal
                        && !refusal.isIndeterminate()
                        && REASONS.containsKey(refusal.code())
                ? RouteRetry.after(REASONS.get(refusal.code()), onlyAsRepeat)
                : RouteRetry.NONE;
    }

    private KnownRoute requireRead(RouteReading reading) {
        reading.failure().ifPresent(failure -> {
            throw new HttpProblem(
                    503,
                    "METADATA_UNAVAILABLE",
                    "the answer depends on the newest version of route " + name + ", which cannot be read: "
                            + failure.getMessage());
        });
        return reading.get(name.value());
    }

    private Route existing(KnownRoute version) {
        return version.route()
                .orElseThrow(() -> new HttpProblem(404, "UNKNOWN_SHARD", "route " + name + " was removed"));
    }
}
