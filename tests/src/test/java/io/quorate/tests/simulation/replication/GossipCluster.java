package io.quorate.tests.simulation.replication;

import io.quorate.gossip.replication.ReplicaSet;
import io.quorate.gossip.replication.ReplicationSettings;
import io.quorate.tests.simulation.RuleViolation;
import io.quorate.tests.simulation.Simulator;
import io.quorate.tests.simulation.VirtualNetwork;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.merge.ConflictPolicy;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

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
    ReplicaSet replicas;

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

    void acknowledged(Dot dot, WriteConcern concern, ReplicaSet counted) {
        List<Origin> holders = counted.replicas().stream()
                .filter(replica -> nodes.get(replica).onDisk().covers(dot))
                .toList();
        RuleViolation.check(
                holders.size() >= counted.required(concern),
                GossipRule.CONCERN_IS_MET,
                () -> dot + " meets " + concern + " of " + counted + ", but only " + holders + " have it");
        acknowledged.add(new Acknowledged(dot, holders));
    }

    void checkStable(VersionVector frontier, ReplicaSet counted) {
        for (Origin replica : counted.replicas()) {
            GossipNode node = nodes.get(replica);
            RuleViolation.check(
                    !node.hasJoined() || node.onDisk().covers(frontier),
                    GossipRule.STABLE_IS_EVERYWHERE,
                    () -> frontier + " is stable, but " + replica + " has " + node.onDisk());
        }
    }

    /** Ends all faults, waits until the replicas agree and have collected their logs, and checks the outcome. */
    void healAndCheck() {
        network.mendAll();
        network.set(VirtualNetwork.Conditions.reliable(3));
        for (GossipNode node : members()) {
            node.disk.setFull(false);
            node.disk.setHung(false);
            node.clockOffsetMillis = 0;
            node.maxLagMillis = 2;
            node.process.resume();
            node.start();
        }
        GossipNode told = members().get(0);
        told.post(() -> told.core.configure(replicas));
        simulator.runFor(200);
        for (int waited = 0; !isSettled(); waited += 50) {
            RuleViolation.check(waited < 20_000, GossipRule.PROGRESS, () -> members().stream()
                    .map(node -> "\n" + node.origin + " " + node.stored)
                    .toList()
                    .toString());
            simulator.runFor(50);
        }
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

    private boolean isSettled() {
        VersionVector all = members().get(0).state.applied;
        return members().stream()
                .allMatch(node -> node.hasJoined()
                        && node.core.replicas().equals(replicas)
                        && node.core.lastProposed() == all.get(node.origin)
                        && node.state.applied.equals(all)
                        && node.core.stable().equals(all)
                        && node.stored.floor().equals(all));
    }
}
