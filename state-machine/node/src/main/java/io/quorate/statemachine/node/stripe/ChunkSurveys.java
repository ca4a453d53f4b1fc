package io.quorate.statemachine.node.stripe;

import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.SlotStatus;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.slot.Slot;
import io.quorate.wal.stripe.chunk.ChunkNodes;
import io.quorate.wal.stripe.store.StripedStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the chunks of the shards that a node leads: once a minute, after a change of leaders or nodes, and for a status unless the last
 * survey is recent. It does not wait for the keeper, which may be rebuilding another shard for minutes. Thread-safe.
 */
public final class ChunkSurveys {
    private static final Logger log = LoggerFactory.getLogger(ChunkSurveys.class);

    /** A survey is reused for this many times its own duration, within the next two limits, so that large catalogues cost little. */
    private static final int REUSE_FACTOR = 20;

    private static final long MIN_REUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long MAX_REUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** How long a status waits for a survey that has begun; the longer time holds if there is no earlier result. */
    private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final long FIRST_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Surveys of several shards share this many threads. */
    private static final int MAX_RUNNING = 4;

    private final ChunkNodes nodes;
    private final BooleanSupplier refreshNodes;
    private final Consumer<ManagedShard> lacksChunks;
    private final Executor executor;

    /** Guarded by this. Each has at most one survey waiting or running, which bounds the executor's queue. */
    private final Map<ManagedShard, Watched> watched = new HashMap<>();

    /** A result holds only for the leadership and the incarnations of the nodes under which its survey began. */
    private record Premises(long epoch, Set<PeerId> peers) {}

    private record Result(Premises premises, ChunkHealth health, long endedNanos, long reuseNanos) {}

    private final class Watched {
        private final ManagedShard shard;
        private volatile Optional<Result> last = Optional.empty();
        private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);
        private long beganNanos;
        private volatile Premises wanted;

        Watched(ManagedShard shard) {
            this.shard = shard;
        }

        Optional<Result> under(Premises premises) {
            return last.filter(result -> result.premises().equals(premises));
        }

        synchronized void refresh(Premises premises, ToLongFunction<Result> maxAgeNanos) {
            wanted = premises;
            long now = System.nanoTime();
            if (running.isDone()
                    && under(premises)
                            .filter(result -> now - result.endedNanos() < maxAgeNanos.applyAsLong(result))
                            .isEmpty()) {
                beganNanos = now;
                running = CompletableFuture.runAsync(this::surveyUntilCurrent, executor);
            }
        }

        synchronized CompletableFuture<Void> awaited(Premises premises) {
            long wait = under(premises).isPresent() ? WAIT_NANOS : FIRST_WAIT_NANOS;
            return running.exceptionally(bug -> null)
                    .completeOnTimeout(null, beganNanos + wait - System.nanoTime(), TimeUnit.NANOSECONDS);
        }

        private void surveyUntilCurrent() {
            Premises premises = wanted;
            survey(premises);
            if (!wanted.equals(premises)) {
                survey(wanted);
            }
        }

        private void survey(Premises premises) {
            long began = System.nanoTime();
            Optional<Result> before = under(premises);
            try {
                StripedStore store = new StripedStore(new ShardObjects(shard), nodes);
                ChunkHealth health = ChunkHealth.of(store.survey(), node -> false);
                // A node that seems silent may be new, may have moved, or may have been removed.
                if (health.shortfalls().stream().anyMatch(one -> !one.silent().isEmpty())
                        && refreshNodes.getAsBoolean()) {
                    Set<NodeId> registered = nodes.all();
                    health = ChunkHealth.of(store.survey(), node -> !registered.contains(node));
                }
                long now = System.nanoTime();
                boolean whole = health.shortfalls().isEmpty();
                long reuse = Math.min(MAX_REUSE_NANOS, (now - began) * (whole ? REUSE_FACTOR : 1));
                last = Optional.of(new Result(premises, health, now, Math.max(MIN_REUSE_NANOS, reuse)));
                if (health.goneSeats()
                        > before.map(result -> result.health().goneSeats()).orElse(0)) {
                    lacksChunks.accept(shard);
                }
            } catch (IOException | RuntimeException e) {
                last = Optional.empty();
                log.info(
                        "[{}] its chunks cannot be surveyed now: {}",
                        shard.descriptor().shard(),
                        e.toString());
            }
        }
    }

    /**
     * @param refreshNodes reads the cluster's nodes again, and returns whether that succeeded
     * @param lacksChunks is told of each shard that has more chunks to rebuild than at its last survey
     */
    public ChunkSurveys(
            ChunkNodes nodes, BooleanSupplier refreshNodes, Consumer<ManagedShard> lacksChunks, ThreadOwner threads) {
        this.nodes = nodes;
        this.refreshNodes = refreshNodes;
        this.lacksChunks = lacksChunks;
        this.executor = threads.pool("stripe-survey", MAX_RUNNING, Stop.FINISH);
    }

    /** Starts the surveys that are due. The arguments are those of {@link #findings}. */
    public void poll(Collection<ManagedShard> shards, Supplier<Set<PeerId>> peers) {
        watch(shards, peers).forEach((one, premises) -> one.refresh(premises, result -> MAX_REUSE_NANOS));
    }

    /**
     * Returns the findings about striped objects. It blocks for two seconds at most.
     *
     * @param shards includes all replicas on this node that have objects
     * @param peers gives the incarnations of the nodes as this node knows them
     */
    public List<ClusterFinding> findings(Collection<ManagedShard> shards, Supplier<Set<PeerId>> peers) {
        Map<Watched, Premises> led = watch(shards, peers);
        led.forEach((one, premises) -> one.refresh(premises, Result::reuseNanos));
        List<ClusterFinding> findings = new ArrayList<>();
        led.forEach((one, premises) -> {
            one.awaited(premises).join();
            ShardId name = one.shard.descriptor().shard();
            List<Slot> slots = one.shard.slots().stream().map(SlotStatus::slot).toList();
            findings.addAll(one.under(premises)
                    .map(result -> result.health().findings(name, one.shard.objects(), slots))
                    .orElseGet(() -> List.of(ChunkHealth.unverified(name))));
        });
        return findings;
    }

    private synchronized Map<Watched, Premises> watch(Collection<ManagedShard> shards, Supplier<Set<PeerId>> peers) {
        Set<ManagedShard> owners = shards.stream()
                .filter(shard -> !shard.objects().published().isEmpty()
                        && shard.status().leads()
                        && !shard.shipping().standing().standby())
                .collect(Collectors.toSet());
        watched.keySet().retainAll(owners);
        Map<Watched, Premises> led = new HashMap<>();
        for (ManagedShard shard : owners) {
            led.put(
                    watched.computeIfAbsent(shard, Watched::new),
                    new Premises(shard.status().epoch(), peers.get()));
        }
        return led;
    }
}
