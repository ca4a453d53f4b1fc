package io.quorate.statemachine.cluster.controller;

import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Peer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Keeps the steps of many shards from each waiting for one silent node. They share a greeting, for which they wait briefly, and not at all
 * if the previous one went unanswered. A node that answers greetings but not calls gets one call at a time. Thread-safe.
 */
final class SilentNodes {
    /** An answered greeting or call vouches for its node for so long. */
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long FORGET_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final Function<Peer, CompletableFuture<?>> greet;
    private final Supplier<Duration> wait;
    private final LongSupplier nanoTime;
    private final Map<Peer, Node> nodes = new HashMap<>();

    /** Guarded by the outer object. */
    private static final class Node {
        CompletableFuture<?> greeting;
        long waitUntilNanos;
        long answeredNanos;
        long usedNanos;
        boolean timedOut;
        int calls;
    }

    /**
     * @param greet greets a node without blocking
     * @param wait for how long callers wait for a greeting
     */
    SilentNodes(Function<Peer, CompletableFuture<?>> greet, Supplier<Duration> wait, LongSupplier nanoTime) {
        this.greet = greet;
        this.wait = wait;
        this.nanoTime = nanoTime;
    }

    /** Makes a call, or fails without it if the node is silent. */
    <R> R call(Peer peer, Supplier<R> call) {
        Node node = awaitGreeting(peer);
        synchronized (this) {
            if (node.timedOut && node.calls > 0) {
                throw silence(peer);
            }
            node.calls++;
        }
        boolean timedOut = false;
        try {
            R answer = call.get();
            answered(node);
            return answer;
        } catch (AdminException e) {
            timedOut = e.kind() == AdminError.NO_ANSWER;
            throw e;
        } finally {
            synchronized (this) {
                node.calls--;
                node.timedOut = timedOut;
            }
        }
    }

    private Node awaitGreeting(Peer peer) {
        Node node;
        CompletableFuture<Boolean> ended;
        long leftNanos;
        synchronized (this) {
            node = greeted(peer);
            // After a refusal, the call itself fails at once, and with its own reason.
            ended = node.greeting.handle((answer, failure) -> !isTimeout(failure));
            leftNanos = node.waitUntilNanos - nanoTime.getAsLong();
        }
        boolean reacts = leftNanos > 0
                ? ended.completeOnTimeout(false, leftNanos, TimeUnit.NANOSECONDS)
                        .join()
                : ended.getNow(false);
        if (!reacts) {
            throw silence(peer);
        }
        return node;
    }

    private Node greeted(Peer peer) {
        long now = nanoTime.getAsLong();
        nodes.values().removeIf(node -> now - node.usedNanos > FORGET_NANOS);
        Node node = nodes.computeIfAbsent(peer, unknown -> new Node());
        node.usedNanos = now;
        boolean silent = node.greeting != null
                && node.greeting.handle((answer, failure) -> isTimeout(failure)).getNow(false);
        if (node.greeting == null || node.greeting.isDone() && (silent || now - node.answeredNanos > FRESH_NANOS)) {
            node.waitUntilNanos = silent ? now : now + wait.get().toNanos();
            node.greeting = greet.apply(peer).whenComplete((answer, failure) -> answered(node));
        }
        return node;
    }

    private synchronized void answered(Node node) {
        node.answeredNanos = nanoTime.getAsLong();
    }

    private static boolean isTimeout(Throwable failure) {
        return failure != null && AdminClient.isTimeout(failure);
    }

    private static AdminException silence(Peer peer) {
        return new AdminException(AdminError.UNREACHABLE, "node at " + peer.address() + " does not answer in time");
    }
}
