package io.quorate.statemachine.cluster.rpc;

import io.quorate.statemachine.client.core.SeedPoll;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ClusterId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The one cluster that administrative calls go to. Once chosen it never changes. Thread-safe. */
public final class AdminBinding {
    /** Name of the error for a node of another cluster, and for seeds of several clusters. */
    public static final String WRONG_CLUSTER = "WRONG_CLUSTER";

    private static final String FIELD = "cluster";

    private final AtomicReference<Optional<ClusterId>> cluster = new AtomicReference<>(Optional.empty());
    /** The clusters of the foreign nodes, by the addresses at which they answered last. */
    private final Map<String, ClusterId> foreign = new ConcurrentHashMap<>();

    public Optional<ClusterId> cluster() {
        return cluster.get();
    }

    /** Binds to a cluster; refused if another one was chosen before. */
    public void bind(ClusterId wanted) {
        ClusterId bound = bindIfUnbound(wanted);
        if (!bound.equals(wanted)) {
            throw new AdminException(
                    AdminError.WRONG_CLUSTER, "the calls are bound to cluster " + bound + ", not to " + wanted);
        }
    }

    private ClusterId bindIfUnbound(ClusterId wanted) {
        return cluster.updateAndGet(before -> before.or(() -> Optional.of(wanted)))
                .orElseThrow();
    }

    /**
     * Chooses the cluster by the seeds' statuses, unless it is chosen. Blocks until {@link SeedPoll} is over or all seeds have failed.
     *
     * @return the questions that were asked, by seed, so that the caller need not repeat them
     * @throws AdminException {@code WRONG_CLUSTER} if the seeds belong to different clusters
     */
    Map<String, CompletableFuture<NodeStatus>> poll(
            List<String> seeds, Function<String, CompletableFuture<NodeStatus>> askStatus) {
        if (cluster().isPresent()) {
            return Map.of();
        }
        Map<String, CompletableFuture<NodeStatus>> asked = new LinkedHashMap<>();
        seeds.forEach(seed -> asked.computeIfAbsent(seed, askStatus));
        BlockingQueue<String> done = new LinkedBlockingQueue<>();
        asked.forEach((seed, question) -> question.whenComplete((status, failure) -> done.add(seed)));
        SeedPoll poll = new SeedPoll(seeds);
        int open = asked.size();
        while (open > 0 && !(done.isEmpty() && poll.isOver(System.nanoTime()))) {
            Optional<String> seed = next(done, poll.deadlineNanos());
            if (seed.isPresent()) {
                open--;
                count(poll, seed.get(), asked.get(seed.get()));
            }
        }
        if (poll.deadlineNanos().isPresent()) {
            bind(poll.cluster().orElseThrow(() -> new AdminException(AdminError.WRONG_CLUSTER, poll.describeMix())));
        }
        return asked;
    }

    private static Optional<String> next(BlockingQueue<String> done, OptionalLong deadlineNanos) {
        try {
            return Optional.ofNullable(
                    deadlineNanos.isEmpty()
                            ? done.take()
                            : done.poll(deadlineNanos.getAsLong() - System.nanoTime(), TimeUnit.NANOSECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AdminException(AdminError.INTERRUPTED, "interrupted while nodes were asked for their status", e);
        }
    }

    private static void count(SeedPoll poll, String seed, CompletableFuture<NodeStatus> question) {
        Optional<ClusterId> its = question.isCompletedExceptionally()
                ? Optional.empty()
                : question.join().cluster();
        if (its.isPresent()) {
            poll.answered(seed, its.get(), NodeWalk.addressesIn(question.join()), System.nanoTime());
        } else {
            poll.abstained(seed);
        }
    }

    /** The cluster that a node's status or a call's arguments name. */
    public static Optional<ClusterId> clusterIn(JsonNode json) {
        return Optional.ofNullable(json.path(FIELD).stringValue(null))
                .map(text -> DescriptorJson.parse(() -> ClusterId.parse(text)));
    }

    /** A copy of the arguments that names the cluster, so that a node of another one refuses the call. */
    ObjectNode addressed(ObjectNode arguments) {
        ObjectNode copy = DescriptorJson.object();
        copy.setAll(arguments);
        cluster().filter(bound -> !copy.has(FIELD)).ifPresent(bound -> copy.put(FIELD, bound.toString()));
        return copy;
    }

    /**
     * Returns a node's status or greeting, unless the node belongs to another cluster.
     *
     * @throws AdminException {@code WRONG_CLUSTER} if it does
     */
    <T> T checked(String address, Optional<ClusterId> its, T status) {
        Optional<ClusterId> bound = cluster();

        if (bound.isPresent() && its.isPresent() && !its.equals(bound)) {
            foreign.put(address, its.get());
            throw new AdminException(
                    AdminError.WRONG_CLUSTER, SeedPoll.describeForeign(address, its.get(), bound.get()));
        }
        return status;
    }

    /** The cluster of the foreign node that was last found at an address. */
    public Optional<ClusterId> foreignAt(String address) {
        return Optional.ofNullable(foreign.get(address));
    }
}
