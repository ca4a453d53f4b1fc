package io.quorate.server;

import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.Peer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives leadership away before a node stops, so that clients wait for a hand-over and not for an election. */
final class Drain {
    private static final Logger log = LoggerFactory.getLogger(Drain.class);
    /** Between two looks at who is left: others may stop, too. */
    private static final long LOOK_MILLIS = 250;

    private Drain() {}

    /**
     * Hands every shard that is led here to another voter that stays, all at once. Whoever stops all nodes need not wait for each:
     * where nobody stays, or no majority is left for an election, nothing is waited for.
     *
     * @param stays whether a node goes on serving: false if it is about to stop or does not answer; never fails
     * @param timeout for all of them together; a shard that is not handed over by then elects a leader when this node is gone
     * @return how many were handed over
     */
    static int run(
            Collection<ManagedShard> shards, Function<Peer, CompletableFuture<Boolean>> stays, Duration timeout) {
        List<HandOver> all = shards.stream()
                .filter(shard -> shard.status().leads())
                .map(shard -> new HandOver(shard, timeout))
                .filter(HandOver::hasSuccessors)
                .toList();
        long deadline = System.nanoTime() + timeout.toNanos();
        List<HandOver> left = all;
        try {
            while (!left.isEmpty() && deadline - System.nanoTime() > 0) {
                look(left, stays);
                await(left, deadline);
                left = left.stream()
                        .filter(handOver -> !handOver.done().isDone())
                        .toList();
            }
            if (!left.isEmpty()) {
                log.warn("not all shards were handed over within {} ms", timeout.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            log.warn("interrupted while shards were handed over; stopping at once");
        }
        return (int)
                all.stream().filter(handOver -> handOver.done().getNow(false)).count();
    }

    /** A node of many shards is asked once. */
    private static void look(List<HandOver> left, Function<Peer, CompletableFuture<Boolean>> stays) {
        Map<Peer, CompletableFuture<Boolean>> asked = new HashMap<>();
        left.forEach(handOver -> handOver.look(peer -> asked.computeIfAbsent(peer, stays)));
    }

    private static void await(List<HandOver> left, long deadline) throws InterruptedException {
        long millis = Math.min(LOOK_MILLIS, TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime()) + 1);
        try {
            CompletableFuture.allOf(left.stream().map(HandOver::done).toArray(CompletableFuture[]::new))
                    .get(millis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            log.debug("{} shards are not handed over yet", left.size());
        } catch (ExecutionException e) {
            throw new IllegalStateException("a hand-over does not fail, it answers false", e);
        }
    }
}
