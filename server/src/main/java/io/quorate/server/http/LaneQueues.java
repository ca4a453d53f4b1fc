package io.quorate.server.http;

import io.quorate.wal.resource.HeapShares;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.eclipse.jetty.util.thread.SerializedExecutor;

/**
 * Shares a lane among shards, so that requests which wait for one shard leave room for the others. The lane has two resources: places
 * for requests, and a capacity that running requests use, which is threads or the bytes of bodies. A shard gets more of either only while
 * it holds less than is still free. A request without a place is refused; one without capacity waits, with no thread and its body
 * unread, for earlier requests of its own queue. Thread-safe.
 */
final class LaneQueues {
    static final int MAX_PER_QUEUE = 1024;
    /** Linearizable reads that run together share a round of consensus. {@link Dispatcher} bounds the bytes of their answers. */
    static final int MAX_RUNNING_READS = 256;
    /** These answers are converted before their bytes are counted, so only their number bounds their memory. */
    static final int MAX_RUNNING_JSON_READS = 32;

    static final int MAX_BODY_BYTES = 64 << 20;
    /** The number of places is enough of a bound for bodies up to this size. */
    private static final int SMALL_BODY_BYTES = 4096;

    /**
     * What a request needs.
     *
     * @param queue empty if it concerns no single shard, in which case it runs at once or is refused
     * @param weight how much of the capacity it uses while it runs
     * @param maxRunning how many requests of its queue may run at once
     */
    record Demand(String queue, int weight, int maxRunning) {
        static Demand of(HttpCall call, int bodyBytes) {
            HttpRoute route = call.route();
            String shard = call.text("shard").orElse("");
            if (route.lane() != Lane.KEYS) {
                boolean queued = route.lane() == Lane.METRICS || !shard.isEmpty();
                return new Demand(
                        queued ? route.method() + " " + route.path().replace("{shard}", shard) : "",
                        1,
                        Integer.MAX_VALUE);
            }
            if (RequestGuard.awaitsRoute(call)) {
                // The name may be another tenant's shard, so all such requests of a caller share one queue.
                shard = "in a route, by " + call.caller().name();
            }
            int weight = bodyBytes <= SMALL_BODY_BYTES ? 0 : bodyBytes;
            if (route.receivesEvents()) {
                // These wait for events, so neither other requests nor other callers may wait for them.
                String outbox = call.text("outbox").orElse("");
                return new Demand(
                        "receives from outbox " + outbox + " of " + shard + " by " + call.account(),
                        weight,
                        MAX_RUNNING_JSON_READS);
            } else if (route.changes()) {
                return new Demand("writes to shard " + shard, weight, MAX_PER_QUEUE);
            }
            boolean raw =
                    route.path().endsWith("/keys/{key...}") || route.path().endsWith("/query");
            // Eventual reads need no leader, so they must not wait for reads that do.
            boolean eventual =
                    call.text("consistency").filter("eventual"::equals).isPresent();
            return new Demand(
                    (eventual ? "eventual " : "") + (raw ? "reads" : "lists") + " of shard " + shard,
                    weight,
                    raw ? MAX_RUNNING_READS : MAX_RUNNING_JSON_READS);
        }
    }

    /** A request's place, which it must give back with {@link #leave}. */
    static final class Ticket {
        /** Completes when the request may run. The caller bounds the wait. */
        final CompletableFuture<Void> admitted = new CompletableFuture<>();

        private Demand demand;
        private boolean running;

        private Ticket(Demand demand) {
            this.demand = demand;
        }
    }

    /** The requests of one queue. It exists only while it has any. */
    private static final class Share {
        final Queue<Ticket> waiting = new ArrayDeque<>();
        int running;
        long weight;
    }

    /** The lane of metrics has a single queue, which may take all of it. */
    private final boolean shared;
    /** Keeps the stack flat when admitted requests end at once. */
    private final Executor admissions = new SerializedExecutor();

    // Guarded by this.
    private final Map<String, Share> shares = new HashMap<>();
    private int freePlaces;
    private long freeCapacity;

    /** A write is in memory several times: as a body, a command, a record and an entry. So a small heap takes fewer bodies. */
    LaneQueues(Lane lane, HeapShares heap) {
        this.shared = lane != Lane.METRICS;
        this.freePlaces = lane.maxRunning + lane.maxWaiting;
        this.freeCapacity = lane == Lane.KEYS
                ? Math.min(MAX_BODY_BYTES, Math.max(heap.bytesOf(HeapShares.Share.HTTP_BODIES), 4L * lane.maxBodyBytes))
                : lane.maxRunning;
    }

    /** @throws HttpProblem if there is no place for the request */
    synchronized Ticket enter(Demand demand) {
        Share share = Objects.requireNonNullElseGet(shares.get(demand.queue()), Share::new);
        int held = share.running + share.waiting.size();
        if (isFair(demand) && held >= Math.min(MAX_PER_QUEUE, freePlaces)) {
            throw new HttpProblem(
                    503,
                    "BUSY",
                    "the node already has " + held + " unanswered requests of this kind: " + demand.queue());
        }
        boolean runs = share.waiting.isEmpty() && fits(share, demand);
        if (freePlaces == 0 || !runs && (share.running == 0 || demand.queue().isEmpty())) {
            throw full();
        }
        Ticket ticket = new Ticket(demand);
        freePlaces--;
        shares.put(demand.queue(), share);
        if (runs) {
            start(share, ticket);
            ticket.admitted.complete(null);
        } else {
            share.waiting.add(ticket);
        }
        return ticket;
    }

    /** Gives back the place of a request that has ended, whether it ran or not. */
    void leave(Ticket ticket) {
        admit(release(ticket));
    }

    /** Lowers a running request's demand, once the size of its chunked body is known. */
    void shrink(Ticket ticket, Demand actual) {
        admit(replace(ticket, actual));
    }

    private void admit(List<Ticket> started) {
        for (Ticket next : started) {
            admissions.execute(() -> next.admitted.complete(null));
        }
    }

    private synchronized List<Ticket> replace(Ticket ticket, Demand actual) {
        Share share = shares.get(ticket.demand.queue());
        account(share, ticket.demand, -1);
        ticket.demand = actual;
        account(share, actual, 1);
        return startWaiting(share);
    }

    private synchronized List<Ticket> release(Ticket ticket) {
        Share share = shares.get(ticket.demand.queue());
        freePlaces++;
        if (ticket.running) {
            account(share, ticket.demand, -1);
        } else {
            share.waiting.remove(ticket);
        }
        if (share.running == 0 && share.waiting.isEmpty()) {
            shares.remove(ticket.demand.queue());
        }
        return startWaiting(share);
    }

    private List<Ticket> startWaiting(Share share) {
        List<Ticket> admitted = new ArrayList<>();
        while (!share.waiting.isEmpty() && fits(share, share.waiting.element().demand)) {
            Ticket next = share.waiting.remove();
            start(share, next);
            admitted.add(next);
        }
        return admitted;
    }

    private boolean isFair(Demand demand) {
        return shared && !demand.queue().isEmpty();
    }

    private boolean fits(Share share, Demand demand) {
        return share.running < demand.maxRunning()
                && demand.weight() <= freeCapacity
                && (demand.weight() == 0 || !isFair(demand) || share.weight < freeCapacity);
    }

    private void start(Share share, Ticket ticket) {
        ticket.running = true;
        account(share, ticket.demand, 1);
    }

    private void account(Share share, Demand demand, int requests) {
        share.running += requests;
        share.weight += (long) requests * demand.weight();
        freeCapacity -= (long) requests * demand.weight();
    }

    static HttpProblem full() {
        return new HttpProblem(503, "BUSY", "the node is already working on as many requests of this kind as it may");
    }
}
