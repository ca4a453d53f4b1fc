package io.quorate.server.health;

import io.quorate.statemachine.client.authority.Ruling;
import io.quorate.statemachine.cluster.verdict.ClusterStatus;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.ShardDirectory;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.wal.log.Ordering;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the shards of a node how they are. Thread-safe. */
public final class HealthCheck {
    private static final Logger log = LoggerFactory.getLogger(HealthCheck.class);

    private final NodeId node;
    private final Supplier<CompletableFuture<Optional<ClusterStatus>>> survey;
    private volatile Optional<Watched> watched = Optional.empty();
    private volatile boolean draining;

    /** @param survey asks the other nodes without blocking; its result is empty if they cannot be asked */
    public HealthCheck(NodeId node, Supplier<CompletableFuture<Optional<ClusterStatus>>> survey) {
        this.node = Objects.requireNonNull(node, "node");
        this.survey = Objects.requireNonNull(survey, "survey");
    }

    /**
     * From now on the node has started.
     *
     * @param shards what it serves; empty while it is in no cluster
     * @param problem why it is out of service, if it is
     */
    public void watch(
            PeerId peer, Supplier<Optional<? extends ShardDirectory>> shards, Supplier<Optional<String>> problem) {
        watched = Optional.of(new Watched(peer, shards, problem));
    }

    /** From now on the node is about to stop. */
    public void drain() {
        draining = true;
    }

    /** Who the node is, once that is known. */
    public Optional<PeerId> peer() {
        return watched.map(Watched::peer);
    }

    /** What is served now. */
    public Collection<ManagedShard> shards() {
        return watched.flatMap(w -> w.shards().get())
                .<Collection<ManagedShard>>map(ShardDirectory::all)
                .orElse(List.of());
    }

    /** Asks all shards. */
    public NodeHealth look() {
        List<ShardHealth> answers = new ArrayList<>();
        Map<String, String> unreadable = new TreeMap<>();
        for (ManagedShard shard : shards()) {
            String name = shard.descriptor().shard().value();
            try {
                ShardHealth own = shard.ordering() == Ordering.PER_ORIGIN
                        ? ShardHealth.ofMultiMaster(name, shard.status())
                        : ShardHealth.of(name, shard.status());
                answers.add(refusalOf(shard).map(own::refused).orElse(own));
            } catch (RuntimeException e) {
                log.warn("[{}/{}] cannot tell its status", node, name, e);
                unreadable.put(name, "cannot tell its status: " + e.getMessage());
            }
        }
        answers.sort(Comparator.comparing(ShardHealth::shard));
        Optional<String> problem = watched.flatMap(w -> w.problem().get());
        NodePhase phase = problem.isPresent() ? NodePhase.OUT_OF_SERVICE : phase();
        return new NodeHealth(node, peer(), phase, answers, unreadable, problem);
    }

    /** Tells whether the node is ready apart from shards that are down. It asks other nodes only if a replica is not ready. */
    public CompletableFuture<Boolean> serves(NodeHealth now) {
        if (now.ready() || now.phase() != NodePhase.SERVING) {
            return CompletableFuture.completedFuture(now.ready());
        }
        return survey.get()
                .thenApply(cluster -> cluster.isPresent() && !draining && ServingRule.passes(now, cluster.get()));
    }

    /** A shard that is being removed does not count, or its removal would take all of its nodes out of a load balancer. */
    private Optional<String> refusalOf(ManagedShard shard) {
        return watched.flatMap(w -> w.shards().get())
                .map(shards ->
                        shards instanceof ShardHost host ? host.authority().rule(shard) : Ruling.SERVE)
                .filter(ruling -> ruling != Ruling.SERVE && ruling != Ruling.WAIT_FOR_DELETION)
                .map(ruling -> ruling.describe(shard.descriptor(), node));
    }

    private NodePhase phase() {
        if (draining) {
            return NodePhase.DRAINING;
        }
        if (watched.isEmpty()) {
            return NodePhase.STARTING;
        }
        return watched.get().shards().get().isPresent() ? NodePhase.SERVING : NodePhase.NOT_IN_A_CLUSTER;
    }

    private record Watched(
            PeerId peer, Supplier<Optional<? extends ShardDirectory>> shards, Supplier<Optional<String>> problem) {}
}
