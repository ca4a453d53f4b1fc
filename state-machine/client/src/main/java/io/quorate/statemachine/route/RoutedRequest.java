package io.quorate.statemachine.route;

import io.quorate.wal.log.ReadUnavailableException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A request through a route, over all its attempts. After a refusal it waits as {@link RouteRetry} says, reads the route again, and is sent
 * by the new version. Only a refusal that had no effect is repeated, so a write is never doubled. Routers and the HTTP API share this loop.
 */
public abstract class RoutedRequest<T> {
    private final RouteCache routes;
    private final String name;
    private final long deadlineNanos;

    /** @param deadlineNanos until when it waits for the end of a hand-over */
    protected RoutedRequest(RouteCache routes, String name, long deadlineNanos) {
        this.routes = routes;
        this.name = name;
        this.deadlineNanos = deadlineNanos;
    }

    /** Makes one attempt. Its result is {@linkplain #judge judged}, whereas an exception that this throws is final. */
    protected abstract CompletableFuture<T> attempt(KnownRoute route);

    /** Returns what follows an attempt, which has a value or a failure. An exception that this throws ends the request. */
    protected abstract RouteRetry judge(KnownRoute route, T value, Throwable failure);

    /** Returns true to try an unchanged route again during a hand-over. An aborted split leaves the route as it was, and needs no metadata. */
    protected boolean repeatsOnSameRoute() {
        return false;
    }

    /** Returns the answer when no other route has come. */
    protected CompletableFuture<T> giveUp(CompletableFuture<T> refusal, RouteRetry retry, RouteReading last) {
        return refusal;
    }

    /**
     * Waits as {@link RouteCache#another} does. A subclass may limit the waiting requests, or choose the thread on which they go on.
     *
     * @param repeats whether the request is sent again on any route, so that metadata which hangs must not hold it up
     */
    protected CompletableFuture<RouteReading> await(KnownRoute seen, long untilNanos, boolean repeats) {
        CompletableFuture<RouteReading> next = routes.another(name, seen, untilNanos);
        return repeats
                ? next.completeOnTimeout(routes.known(), RouteCache.TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                : next;
    }

    protected final long deadlineNanos() {
        return deadlineNanos;
    }

    /** Sends the request by a version of its route. */
    public final CompletableFuture<T> send(KnownRoute route) {
        CompletableFuture<T> answer;
        try {
            answer = attempt(route);
        } catch (ReadUnavailableException e) {
            return CompletableFuture.failedFuture(e);
        }
        return answer.handle((value, failure) -> {
                    RouteRetry retry = judge(route, value, failure);
                    return retry == RouteRetry.NONE ? answer : sendAgain(route, answer, retry);
                })
                .thenCompose(Function.identity());
    }

    /** Sends the request after one read of the route, because no shard would say that this version is outdated. */
    final CompletableFuture<T> sendAfterRead(KnownRoute doubted) {
        return await(doubted, routes.nowNanos(), false).thenCompose(reading -> send(reading.get(name)));
    }

    private CompletableFuture<T> sendAgain(KnownRoute refused, CompletableFuture<T> refusal, RouteRetry retry) {
        long now = routes.nowNanos();
        boolean waits = retry == RouteRetry.AFTER_HAND_OVER;
        boolean repeats = waits && repeatsOnSameRoute() && !routes.isStopped();
        if (repeats && deadlineNanos - now <= 0) {
            return giveUp(refusal, retry, routes.known());
        }
        long untilNanos = repeats ? now + RouteCache.POLL_NANOS : waits ? deadlineNanos : now;
        return await(refused, untilNanos, repeats).thenCompose(reading -> {
            KnownRoute next = reading.get(name);
            return repeats || next.version() != refused.version() ? send(next) : giveUp(refusal, retry, reading);
        });
    }
}
