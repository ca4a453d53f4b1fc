package io.quorate.tests.simulation.planner;

import io.quorate.failover.plan.ClusterInventory;
import io.quorate.failover.plan.FailoverAction;
import io.quorate.failover.plan.FailoverDecision;
import io.quorate.failover.plan.FailoverLedger;
import io.quorate.failover.plan.FailoverPolicy;
import io.quorate.tests.simulation.RuleViolation;
import io.quorate.tests.simulation.Simulator;
import io.quorate.topology.Generation;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The nodes, shards and metadata of one run, and the checks of the {@link PlannerRule}s. */
final class ModelCluster {
    static final int TICK_MILLIS = 500;
    static final int REPLACE_AFTER_MILLIS = 30_000;

    /** Every detector has noticed a change after this long. */
    private static final int DETECTION_MILLIS = 20_000;

    private record Replica(ModelShard shard, ModelNode node) {}

    final Simulator simulator;
    /** The registered nodes. */
    final List<ModelNode> nodes = new ArrayList<>();

    final List<ModelShard> shards = new ArrayList<>();
    final List<FailoverAction> started = new ArrayList<>();
    final List<FailoverDecision> history = new ArrayList<>();

    FailoverPolicy policy =
            FailoverPolicy.DEFAULT.withEnabled(true).withReplaceAfter(Duration.ofMillis(REPLACE_AFTER_MILLIS));
    FailoverLedger ledger = FailoverLedger.EMPTY;

    private final Map<PeerId, ModelNode> everyNode = new HashMap<>();
    private final Map<Replica, Long> troubledAt = new HashMap<>();
    private final Map<Replica, Long> plainlyHealthyAt = new HashMap<>();
    private long faultAt = -DETECTION_MILLIS;

    /** Starts nodes n1, n2 and so on, with the metadata shard on the first three. */
    ModelCluster(Simulator simulator, int size) {
        this.simulator = simulator;
        IntStream.range(0, size).forEach(number -> addNode());
        addShard(ShardId.METADATA.value(), false, nodes.subList(0, 3));
        simulator.after(0, this::tick);
    }

    ModelNode addNode() {
        ModelNode node = new ModelNode(this, "n" + (everyNode.size() + 1));
        everyNode.put(node.peer, node);
        nodes.add(node);
        return node;
    }

    ModelShard addShard(String name, boolean gossip, List<ModelNode> voters) {
        ModelShard shard = new ModelShard(new ShardId(name), gossip, voters);
        shards.add(shard);
        return shard;
    }

    ModelNode node(PeerId peer) {
        return everyNode.get(peer);
    }

    ModelShard shard(ShardId id) {
        return shards.stream().filter(shard -> shard.id.equals(id)).findFirst().orElseThrow();
    }

    ModelShard meta() {
        return shards.get(0);
    }

    /** Returns how many shards other than the metadata shard a node leads. */
    long leads(ModelNode node) {
        return shards.stream()
                .skip(1)
                .filter(shard -> !shard.gossip && shard.leader == node)
                .count();
    }

    ClusterInventory inventory() {
        return new ClusterInventory(
                nodes.stream()
                        .map(node ->
                                new ClusterInventory.RegisteredNode(node.peer, node.address, node.zone, node.drained))
                        .toList(),
                shards.stream()
                        .map(shard -> new ClusterInventory.ActiveShard(
                                shard.id,
                                Generation.FIRST,
                                shard.gossip,
                                shard.configuration().members()))
                        .toList());
    }

    void apply(FailoverLedger.Update update) {
        ledger = update.ledger().prune(inventory(), Instant.EPOCH).ledger();
        history.addAll(update.ended());
    }

    void remove(ModelNode node) {
        RuleViolation.check(
                shards.stream().noneMatch(shard -> shard.members.containsKey(node)),
                PlannerRule.REMOVES_ONLY_THE_REPLACED,
                node::toString);
        nodes.remove(node);
        shards.forEach(shard -> shard.deleteReplica(node));
        apply(ledger.prune(inventory(), Instant.EPOCH));
    }

    void isolate(ModelNode node, boolean isolated) {
        for (ModelNode other : nodes) {
            if (isolated) {
                node.blocked.add(other);
                other.blocked.add(node);
            } else {
                node.blocked.remove(other);
                other.blocked.remove(node);
            }
        }
    }

    void noteFault() {
        faultAt = simulator.now();
    }

    boolean hadRecentFault() {
        return simulator.now() - faultAt < DETECTION_MILLIS;
    }

    private void tick() {
        shards.forEach(shard -> shard.tick(simulator));
        for (ModelNode node : List.copyOf(nodes)) {
            if (node.runs() && nodes.contains(node)) {
                node.tick(nodes.stream().collect(Collectors.toMap(each -> each.peer, each -> each.address)));
            }
        }
        for (ModelShard shard : shards) {
            RuleViolation.check(
                    Math.abs(shard.voters().size() - shard.size)
                            <= (ledger.open().containsKey(shard.id) ? 1 : 0),
                    PlannerRule.KEEPS_ITS_SIZE,
                    () -> shard.id + " has " + shard.members);
            shard.members.keySet().forEach(node -> watch(new Replica(shard, node)));
        }
        simulator.after(TICK_MILLIS, this::tick);
    }

    /** A replica is plainly healthy once all nodes have had time to see that nothing is wrong with it. */
    private void watch(Replica replica) {
        ModelNode node = replica.node;
        if (!node.writes()
                || replica.shard.halted.contains(node)
                || nodes.stream().anyMatch(other -> other.up && !other.reaches(node))) {
            troubledAt.put(replica, simulator.now());
        } else if (simulator.now() - troubledAt.getOrDefault(replica, 0L) >= DETECTION_MILLIS) {
            plainlyHealthyAt.put(replica, simulator.now());
        }
    }

    void checkLost(ModelShard shard, ModelNode node) {
        long since = simulator.now() - plainlyHealthyAt.getOrDefault(new Replica(shard, node), 0L);
        RuleViolation.check(
                since >= REPLACE_AFTER_MILLIS
                        && policy.isActive()
                        && !policy.maintenance().contains(node.peer.node()),
                PlannerRule.REPLACES_ONLY_THE_LOST,
                () -> node + " of " + shard.id + " was healthy " + since + " ms ago, under " + policy);
    }

    boolean isRedundant() {
        return ledger.open().isEmpty()
                && shards.stream()
                        .allMatch(shard -> shard.members.size() == shard.size
                                && shard.members.keySet().stream()
                                        .allMatch(node ->
                                                node.writes() && shard.votes(node) && !shard.halted.contains(node)));
    }

    /** Runs until all shards are redundant, no stale replica is left, and every running node is given chunks. */
    void converge() {
        BooleanSupplier converged = () -> isRedundant()
                && ledger.stale().isEmpty()
                && nodes.stream().noneMatch(node -> node.up && node.drained)
                && shards.stream().allMatch(shard -> shard.replicas.keySet().equals(shard.members.keySet()));
        RuleViolation.check(
                simulator.runUntil(converged, 1_200_000),
                PlannerRule.CONVERGES,
                () -> shards.stream()
                                .map(shard -> shard.id + " " + shard.members + " on " + shard.replicas.keySet())
                                .toList()
                        + ", " + meta().leader.holds + ", " + ledger);
    }

    /** Runs until nothing has been started for 90 seconds. */
    void settle() {
        int limit = started.size() + 3 * shards.size() + nodes.size();
        for (int before = -1; before < started.size(); simulator.runFor(90_000)) {
            before = started.size();
            RuleViolation.check(
                    before <= limit,
                    PlannerRule.DOES_NOT_OSCILLATE,
                    () -> started.get(limit).summary());
        }
    }
}
