package io.quorate.server.api;

import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpReply;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.Bytes;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A request that names a route, with the version of that route by which it is tried. It is sent again only after a refusal that had no
 * effect, so a write is never doubled.
 *
 * @param role what the caller needs on each shard that the request reaches
 */
record RoutedCall(ClusterGateway cluster, HttpCall call, AccessRole role, ShardId name, Route route) {
    static final String UNROUTED_KEY = "UNROUTED_KEY";
    static final String CROSS_SHARD = "CROSS_SHARD";
    static final String ROUTE_CHANGED = "SHARD_REPLACED";

    private static final long HAND_OVER_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long RETRY_MILLIS = 100;

    /** The refusals of a shard that may be handing its keys over. */
    private static final Set<String> HANDING_OVER = Set.of("STANDBY", "UNKNOWN_SHARD");

    /** The refusals that a newer route may cure. */
    private static final Set<String> OUTDATED = Set.of("WRONG_SHARD", UNROUTED_KEY, CROSS_SHARD, ROUTE_CHANGED);

    /** Answers a request by one version of its route. It must not block. */
    interface Attempt extends Function<RoutedCall, CompletableFuture<HttpReply>> {}

    ShardId shardOf(Bytes key) {
        return route.shardOf(key.toArray())
                .orElseThrow(() -> new HttpProblem(
                        409,
                        UNROUTED_KEY,
                        "route " + name + " sends this key to no shard; see 'quorate topology show'"));
    }

    void authorize(ShardId shard) {
        call.require(role, shard);
    }

    CompletableFuture<ShardTarget> reach(ShardId shard) {
        authorize(shard);
        return cluster.target(shard, call).thenApply(target -> target.through(route));
    }

    /** Tries the request, and waits for the end of a split that refuses it. */
    CompletableFuture<HttpReply> run(Attempt attempt) {
        return run(attempt, System.nanoTime() + HAND_OVER_NANOS);
    }

    private CompletableFuture<HttpReply> run(Attempt attempt, long deadlineNanos) {
        return CompletableFuture.completedFuture(this).thenCompose(attempt).exceptionallyCompose(failure -> {
            RuntimeException cause = ApiErrors.translate(failure);
            if (cause instanceof HttpProblem refusal
                    && !refusal.isIndeterminate()
                    && (HANDING_OVER.contains(refusal.code()) || OUTDATED.contains(refusal.code()))) {
                return retry(attempt, refusal, deadlineNanos);
            }
            return CompletableFuture.failedFuture(cause);
        });
    }

    /** The same route is tried again too, because a split that is aborted leaves it as it was. */
    private CompletableFuture<HttpReply> retry(Attempt attempt, HttpProblem refusal, long deadlineNanos) {
        boolean waits = HANDING_OVER.contains(refusal.code());
        if (System.nanoTime() - deadlineNanos >= 0) {
            throw new HttpProblem(
                    503, refusal.code(), "route " + name + " leads to no other shard yet: " + refusal.getMessage());
        }
        return new CompletableFuture<Boolean>()
                .completeOnTimeout(true, waits ? RETRY_MILLIS : 0, TimeUnit.MILLISECONDS)
                .thenComposeAsync(paused -> cluster.routes().fresh(name), call.executor())
                .thenComposeAsync(
                        found -> {
                            Route next = found.orElseThrow(
                                    () -> new HttpProblem(404, "UNKNOWN_SHARD", "route " + name + " was removed"));
                            if (!waits && next.equals(route)) {
                                throw refusal;
                            }
                            return new RoutedCall(cluster, call, role, name, next).run(attempt, deadlineNanos);
                        },
                        call.executor());
    }
}
