package io.quorate.tests.simulation.planner;

import io.quorate.failover.detector.ReplicaVitals;
import io.quorate.failover.plan.ShardConfiguration;
import io.quorate.tests.simulation.Simulator;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A shard whose elections and changes of members are atomic. Replicas learn of them only while they reach the leader. */
final class ModelShard {
    final ShardId id;
    final boolean gossip;
    final int size;
    final Map<ModelNode, Role> members = new LinkedHashMap<>();
    /** What each node that has a replica last learned. */
    final Map<ModelNode, ReplicaVitals> replicas = new LinkedHashMap<>();
    /** For how much longer each newcomer receives its checkpoint, in milliseconds. */
    final Map<ModelNode, Integer> copying = new LinkedHashMap<>();
    /** Replicas that still vote, but apply nothing. */
    final Set<ModelNode> halted = new HashSet<>();

    /** While this is set, replicas keep reporting what they knew before. */
    boolean reportsAreLate;

    /** While this is set, no election ends. */
    boolean electing;

    int copyMillis = 5_000;
    /** Its last leader. In a gossip shard, it is the replica that newcomers copy. */
    ModelNode leader;

    private long epoch = 1;

    ModelShard(ShardId id, boolean gossip, List<ModelNode> voters) {
        this.id = id;
        this.gossip = gossip;
        this.size = voters.size();
        this.leader = voters.get(0);
        voters.forEach(node -> members.put(node, Role.VOTER));
    }

    List<ModelNode> voters() {
        return members.keySet().stream().filter(this::votes).toList();
    }

    boolean votes(ModelNode node) {
        return members.get(node) == Role.VOTER;
    }

    ShardConfiguration configuration() {
        return new ShardConfiguration(
                id,
                Generation.FIRST,
                members.keySet().stream()
                        .map(node -> new Peer(node.peer, node.address, members.get(node)))
                        .toList());
    }

    boolean hasQuorum(List<ModelNode> voters, Predicate<ModelNode> counts) {
        return voters.stream()
                        .filter(node -> !copying.containsKey(node))
                        .filter(counts)
                        .count()
                >= (gossip ? 1 : voters.size() / 2 + 1);
    }

    /** A leader with a hung disk keeps sending heartbeats, so no election deposes it. */
    boolean canLead(ModelNode node) {
        return !electing
                && votes(node)
                && !halted.contains(node)
                && !copying.containsKey(node)
                && hasQuorum(voters(), node::isLinkedTo);
    }

    boolean commits() {
        return canLead(leader)
                && leader.writes()
                && hasQuorum(voters(), node -> node.writes() && node.isLinkedTo(leader));
    }

    void lead(ModelNode node) {
        leader = node;
        epoch++;
    }

    void deleteReplica(ModelNode node) {
        replicas.remove(node);
        halted.remove(node);
    }

    void tick(Simulator simulator) {
        if (!canLead(leader) || gossip && !leader.writes()) {
            List<ModelNode> electable = voters().stream()
                    .filter(node -> canLead(node) && node.writes())
                    .toList();
            if (!electable.isEmpty() && simulator.chance(0.5)) {
                lead(simulator.pick(electable));
            }
        }
        copying.replaceAll((node, left) -> receives(node) ? left - ModelCluster.TICK_MILLIS : left);
        copying.values().removeIf(left -> left <= 0);
        if (reportsAreLate) {
            return;
        }
        List<Peer> peers = configuration().members();
        replicas.replaceAll((node, old) -> vitals(node, old.epoch(), Optional.empty(), old.members()));
        if (canLead(leader)) {
            // Gossip also spreads a removal to the replica that was removed.
            Stream.concat(members.keySet().stream(), gossip ? List.copyOf(replicas.keySet()).stream() : Stream.empty())
                    .filter(leader::isLinkedTo)
                    .forEach(node -> replicas.put(
                            node,
                            gossip
                                    ? vitals(node, 0, Optional.empty(), peers)
                                    : vitals(node, epoch, Optional.of(leader.peer), peers)));
        }
    }

    boolean receives(ModelNode node) {
        return commits() && node.writes() && node.isLinkedTo(leader);
    }

    private ReplicaVitals vitals(ModelNode node, long knownEpoch, Optional<PeerId> knownLeader, List<Peer> peers) {
        return new ReplicaVitals(
                id,
                Generation.FIRST,
                knownEpoch,
                knownLeader,
                peers,
                0,
                copying.containsKey(node),
                halted.contains(node),
                "");
    }
}
