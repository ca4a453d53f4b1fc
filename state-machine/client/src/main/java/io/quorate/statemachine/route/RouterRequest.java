package io.quorate.statemachine.route;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A request of a {@link Router}. Nothing else limits the requests that wait for another route, so each needs room in its router. */
abstract class RouterRequest<T> extends RoutedRequest<T> {
    private static final long SHORTEST_NANOS = 1_000_000;

    private final Router router;
    private final int bytes;

    /** @param bytes what the request keeps while it waits */
    RouterRequest(Router router, int bytes, long deadlineNanos) {
        super(router.routes(), router.name(), deadlineNanos);
        this.router = router;
        this.bytes = bytes;
    }

    Duration timeLeft() {
        return Duration.ofNanos(Math.max(SHORTEST_NANOS, deadlineNanos() - System.nanoTime()));
    }

    /** Without room, the request goes on at once with the known route. */
    @Override
    protected CompletableFuture<RouteReading> await(KnownRoute seen, long untilNanos, boolean repeats) {
        WaitingRoom room = router.room();
        return room.enter(bytes)
                ? super.await(seen, untilNanos, repeats).whenComplete((_, _) -> room.leave(bytes))
                : CompletableFuture.completedFuture(router.routes().known());
    }
}
