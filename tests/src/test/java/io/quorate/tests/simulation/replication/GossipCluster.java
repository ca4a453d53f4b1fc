package io.quorate.tests.simulation.replication;

import io.quorate.gossip.conflict.KeyQueries;
import io.quorate.gossip.replication.Departure;
import io.quorate.gossip.replication.ReplicaSet;
import io.quorate.gossip.replication.ReplicationSettings;
import io.quorate.gossip.replication.WriteBatch;
import io.quorate.tests.simulation.RuleViolation;
import io.quorate.tests.simulation.Simulator;
import io.quorate.tests.simulation.VirtualNetwork;
import io.quorate.topology.Generation;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.ReplicaRoster;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.merge.AbsentReplicas;
import io.quorate.wal.merge.ConflictPolicy;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The replicas of one shard, removed ones included, and the checks that need to see all of them. */
final class GossipCluster {
    static final int HOSTS = 16;

    private record Acknowledged(Dot dot, List<Origin> holders) {}

    final Simulator simulator;
    final VirtualNetwork network;
    final ReplicationSettings settings;
    final ConflictPolicy policy;
    final WriteHistory history = new WriteHistory();
    final Map<Origin, GossipNode> nodes = new TreeMap<>();
    /** The temporary origins of replicas that went back to an image, or joined after one did. Only their writes may miss a frontier. */
    final Set<Origin> forgetful = new TreeSet<>();

    ReplicaSet replicas;
    long epochMillis = 1_000_000;

    private boolean graceEnded;
    private Generation metadata = Generation.FIRST;
    private final List<Acknowledged> acknowledged = new ArrayList<>();

    GossipCluster(Simulator simulator, int size, ReplicationSettings settings, String conflicts) {
        this.simulator = simulator;
        this.settings = settings;
        this.network = new VirtualNetwork(simulator, HOSTS);
        this.policy =
                ConflictPolicy.of(Map.of(ConflictPolicy.CONFLICTS, conflicts, ConflictPolicy.MAX_DRIFT_MS, "500"));
        this.replicas = ReplicaSet.founding(
                IntStream.range(0, size).mapToObj(host -> peer(host, 1)).toList());
        for (int host = 0; host < size; host++) {
            start(new Origin(peer(host, 1), 0), host);
        }
    }

    private static PeerId peer(int host, long disk) {
        return new PeerId(new NodeId("n" + host), new Incarnation(disk));
    }

    private GossipNode start(Origin origin, int host) {
        GossipNode node = new GossipNode(this, origin, host, replicas);
        nodes.put(origin, node);
        node.start();
        return node;
    }

    List<GossipNode> members() {
        return replicas.replicas().stream().map(nodes::get).toList();
    }

    /** Adds an empty replica on the first host that has none. Only that replica is told. */
    GossipNode add() {
        int host = IntStream.range(0, HOSTS)
                .filter(free -> members().stream().noneMatch(node -> node.host == free))
                .findFirst()
                .orElseThrow();
        PeerId peer = peer(host, simulator.between(1, 2));
        replicas = replicas.with(peer);
        simulator.trace(() -> "added: " + replicas);
        return start(new Origin(peer, replicas.version()), host);
    }

    /** Removes a replica without waiting for its writes. It keeps running, and only one other replica is told. */
    void remove(GossipNode node) {
        ReplicaSet smaller = replicas.without(node.origin);
        replicas = smaller;
        simulator.trace(() -> "removed: " + smaller);
        GossipNode told = simulator.pick(members());
        told.post(() -> told.core.configure(smaller));
    }

    /** The metadata is recovered and tells the members. Its lost side then returns, and goes on to change the set. */
    void recoverMetadata() {
        ReplicaSet lost =
                new ReplicaSet(replicas.version() + simulator.between(1, 5), List.of(simulator.pick(members()).origin));
        metadata = metadata.recovered();
        ReplicaSet recovered = new ReplicaSet(
                new ReplicaRoster(replicas.version(), Map.of())
                        .recoveredBy(metadata)
                        .version(),
                replicas.replicas());
        replicas = recovered;
        members().forEach(node -> node.post(() -> node.core.configure(recovered)));
        simulator.runFor(100);
        if (members().stream().allMatch(node -> node.stored.replicas().equals(Optional.of(recovered)))) {
            simulator.count(GossipMilestone.SET_OF_LOST_METADATA);
            GossipNode told = simulator.pick(members());
            told.post(() -> told.core.configure(lost));
        }
    }

    void written(WriteBatch batch) {
        for (GossipNode node : nodes.values()) {
            RuleViolation.check(
                    !node.onDisk().covers(batch.dot(0)),
                    GossipRule.DOTS_ARE_UNIQUE,
                    () -> batch + " is new, but " + node.origin + " has " + node.onDisk());
        }
        history.stored(batch);
    }

    void restored() {
        acknowledged.replaceAll(write -> stillHeld(write.dot(), write.holders()));
    }

    private Acknowledged stillHeld(Dot dot, List<Origin> holders) {
        return new Acknowledged(
                dot,
                holders.stream()
                        .filter(holder -> nodes.get(holder).onDisk().covers(dot))
                        .toList());
    }

    void acknowledged(Dot dot, WriteConcern concern, ReplicaSet counted) {
        List<Origin> holders = counted.replicas().stream()
                .filter(replica -> nodes.get(replica).everOnDisk().covers(dot))
                .toList();
        RuleViolation.check(
                holders.size() >= counted.required(concern),
                GossipRule.CONCERN_IS_MET,
                () -> dot + " meets " + concern + " of " + counted + ", but only " + holders + " have it");
        acknowledged.add(stillHeld(dot, holders));
    }

    void checkStable(VersionVector frontier, ReplicaSet counted) {
        for (Origin replica : counted.replicas()) {
            GossipNode node = nodes.get(replica);
            RuleViolation.check(
                    !node.hasJoined() || node.everOnDisk().join(node.withheld).covers(frontier),
                    GossipRule.STABLE_IS_EVERYWHERE,
                    () -> frontier + " is stable, but " + replica + " has " + node.onDisk());
        }
    }

    /** Ends all faults, waits until the replicas agree and have collected their logs, and checks the outcome. */
    void healAndCheck() {
        network.mendAll();
        network.set(VirtualNetwork.Conditions.reliable(3));

        List<GossipNode> returning = nodes.values().stream()
                .filter(node -> !replicas.contains(node.origin) && node.process.isUp())
                .toList();
        for (GossipNode node :
                Stream.concat(members().stream(), returning.stream()).toList()) {
            node.disk.setFull(false);
            node.disk.setHung(false);
            node.clockOffsetMillis = 0;
            node.maxLagMillis = 2;
            node.process.resume();
            node.start();
        }
        simulator.runUntil(() -> members().stream().allMatch(node -> node.process.isUp()), 1_000);
        GossipNode told = members().get(0);
        told.post(() -> told.core.configure(replicas));
        returning.forEach(node -> node.post(() -> node.core.configure(replicas)));
        simulator.runFor(200);
        await(
                GossipRule.PROGRESS,
                () -> members().stream()
                        .allMatch(node -> node.hasJoined() && node.onDisk().equals(told.onDisk())));
        await(GossipRule.REMOVED_PASSES_ON, () -> returning.stream().allMatch(this::hasDeparted));
        endGrace();
        await(GossipRule.PROGRESS, this::isSettled);
        VersionVector survivors = told.state.applied;
        for (Acknowledged write : acknowledged) {
            RuleViolation.check(
                    survivors.covers(write.dot()) || write.holders().stream().noneMatch(replicas::contains),
                    GossipRule.ACKNOWLEDGED_SURVIVES,
                    () -> write + " is not in " + survivors);
        }
        if (history.hasWritesOutside(survivors)) {
            simulator.count(GossipMilestone.WRITE_OF_A_REMOVED_REPLICA_FENCED);
        }
        history.check(policy, members().stream().map(node -> node.state).toList());
    }

    private void await(GossipRule rule, BooleanSupplier condition) {
        for (int waited = 0; !condition.getAsBoolean(); waited += 50) {
            RuleViolation.check(
                    waited < 20_000,
                    rule,
                    () -> nodes.values().stream()
                            .map(node -> "\n" + node.origin + " " + node.core.departure() + " " + node.stored)
                            .toList()
                            .toString());
            simulator.runFor(50);
        }
    }

    /** A replica may keep writes if they are not in its log, or if the members may never have known it or have forgotten it. */
    private boolean hasDeparted(GossipNode removed) {
        if (removed.core.departure() == Departure.Stage.COMPLETE) {
            return members().stream().anyMatch(node -> node.everOnDisk().covers(removed.onDisk()));
        }
        boolean known = removed.origin.joined() == 0
                && members().stream().anyMatch(node -> node.origin.joined() == 0 && node.restoredMillis == 0);
        return removed.core.departure() == Departure.Stage.IMPOSSIBLE
                && !(known && !graceEnded && members().get(0).onDisk().covers(removed.stored.floor()));
    }

    /** Moves all clocks past the time for which removed replicas are awaited. */
    void endGrace() {
        epochMillis += 2 * AbsentReplicas.GRACE.toMillis();
        graceEnded = true;
    }

    private boolean isSettled() {
        VersionVector all = members().get(0).state.applied;
        return members().stream()
                .allMatch(node -> node.hasJoined()
                        && node.core.replicas().equals(replicas)
                        && node.core.lastProposed() == all.get(node.core.writer())
                        && !KeyQueries.awaitsRepair(node.state.store)
                        && node.state.applied.equals(all)
                        && node.core.stable().equals(all)
                        && node.stored.floor().equals(all));
    }
}
