package io.quorate.statemachine.node;

import io.quorate.statemachine.cluster.admin.DiskRoom;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.topology.plan.ReplacementCandidate;
import io.quorate.wal.stripe.chunk.ChunkUse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** One observation of the cluster, from which the targets for a node's replicas are chosen. Blocking; owned by one thread. */
final class EvacuationSurvey {
    /**
     * A place that the node has in a shard.
     *
     * @param members those that the leader or the metadata lists
     * @param successors members that an interrupted replacement may have added
     */
    record Replica(ShardDescriptor shard, Peer leaving, List<Peer> members, List<Peer> successors) {}

    private final ClusterAdmin admin;
    private final NodeId node;
    private final DiskRoom room;
    private final Predicate<List<NodeId>> waitsFor;
    private final Map<NodeId, NodeRecord> nodes = new TreeMap<>();
    private final List<ShardRecord> shards = new ArrayList<>();
    private final Map<PeerId, NodeStatus> statusByPeer = new HashMap<>();
    private final Map<NodeId, Integer> load = new HashMap<>();
    private final Map<ShardId, Set<Peer>> confirmed = new HashMap<>();
    private final Map<ShardId, AdminException> unknown = new LinkedHashMap<>();

    /** @param waitsFor decides whether a shard waits for its targets when all of them are silent */
    EvacuationSurvey(ClusterAdmin admin, NodeId node, Predicate<List<NodeId>> waitsFor) {
        this.waitsFor = waitsFor;
        this.admin = admin;
        this.node = node;
        this.room = new DiskRoom(admin.calls());
        admin.calls().nodes(admin.calls().deadline()).forEach(record -> nodes.put(record.node(), record));
        shards.addAll(admin.calls().shards(admin.calls().deadline()));
        // Every later step needs the metadata shard, so it regains its redundancy first.
        shards.sort(Comparator.comparing(record -> !record.descriptor().shard().equals(MetadataShard.ID)));
        shards.forEach(record ->
                record.descriptor().peers().forEach(peer -> load.merge(peer.id().node(), 1, Integer::sum)));
        admin.typed().status().forEach(status -> statusByPeer.put(status.peer(), status));
        if (isRegistered()) {
            shards(ShardRecord.State.ACTIVE).forEach(this::confirmAbsence);
        }
    }

    /** An interrupted change may have added the node without a record, so only a leader can say that it is not a member. */
    private void confirmAbsence(ShardDescriptor shard) {
        if (shard.consensus().isMultiMaster() || memberAmong(members(shard)).isPresent()) {
            return;
        }
        try {
            confirmed.put(shard.shard(), admin.members(shard.shard()).peers());
        } catch (AdminException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw e;
            }
            unknown.put(shard.shard(), e);
        }
    }

    /** Returns the shards of which the node may be a member, each with the reason why no leader could say. */
    Map<ShardId, AdminException> unknown() {
        return unknown;
    }

    boolean isRegistered() {
        return nodes.containsKey(node);
    }

    boolean isRegistered(PeerId peer) {
        return peerOn(peer.node()).filter(known -> known.id().equals(peer)).isPresent();
    }

    Optional<Peer> peerOn(NodeId other) {
        return Optional.ofNullable(nodes.get(other)).map(known -> known.as(Role.VOTER));
    }

    ChunkUse chunkUse() {
        return nodes.get(node).chunks();
    }

    /** Reads the metadata again, and returns whether the node is a member of a shard that was created since. */
    boolean missesShard() {
        List<ShardId> known =
                shards.stream().map(record -> record.descriptor().shard()).toList();
        return admin.calls().shards(admin.calls().deadline()).stream()
                .map(ShardRecord::descriptor)
                .anyMatch(shard -> !known.contains(shard.shard())
                        && memberAmong(shard.peers()).isPresent());
    }

    List<ShardDescriptor> shards(ShardRecord.State state) {
        return shards.stream()
                .filter(record -> record.state() == state)
                .map(ShardRecord::descriptor)
                .toList();
    }

    Optional<Peer> memberAmong(List<Peer> peers) {
        return peers.stream().filter(peer -> peer.id().node().equals(node)).findFirst();
    }

    List<Replica> replicas() {
        List<Replica> replicas = new ArrayList<>();
        for (ShardDescriptor shard : shards(ShardRecord.State.ACTIVE)) {
            List<Peer> members = members(shard);
            memberAmong(members)
                    .map(leaving ->
                            new Replica(shard, leaving, members, ShardMove.successors(admin, shard, members, node)))
                    .ifPresent(replicas::add);
        }
        return replicas;
    }

    /** Returns the shards that the node still serves although it has been removed from them. */
    List<ShardId> leftovers() {
        Optional<NodeStatus> status =
                Optional.ofNullable(statusByPeer.get(nodes.get(node).peer()));
        return shards(ShardRecord.State.ACTIVE).stream()
                .filter(shard ->
                        status.flatMap(its -> its.replica(shard.shard())).isPresent())
                .filter(shard -> memberAmong(members(shard)).isEmpty())
                .map(ShardDescriptor::shard)
                .filter(shard -> !unknown.containsKey(shard))
                .toList();
    }

    private List<Peer> members(ShardDescriptor shard) {
        Map<PeerId, Peer> members = new LinkedHashMap<>();
        shard.peers().forEach(peer -> members.put(peer.id(), peer));
        statusByPeer.values().stream()
                .flatMap(status -> status.replica(shard.shard()).stream())
                .filter(ReplicaStatus::leads)
                .flatMap(leader -> leader.peers().stream())
                .forEach(peer -> members.putIfAbsent(peer.id(), peer));
        confirmed.getOrDefault(shard.shard(), Set.of()).forEach(peer -> members.putIfAbsent(peer.id(), peer));
        return List.copyOf(members.values());
    }

    /**
     * Chooses the node that takes over a replica: the one that has begun to, or else the best candidate.
     *
     * @throws AdminException {@code NO_TARGET} if there is none
     */
    NodeRecord chooseTarget(Replica seen, Set<NodeId> spares, Set<NodeId> excluded) {
        // The shard may have had no leader during the survey, and only a leader knows of an interrupted replacement.
        List<Peer> members = new ArrayList<>(seen.members());
        if (!seen.shard().consensus().isMultiMaster()) {
            admin.members(seen.shard().shard()).peers().stream()
                    .filter(peer -> seen.members().stream()
                            .noneMatch(known -> known.id().equals(peer.id())))
                    .forEach(members::add);
        }
        NodeId target = ShardMove.successors(admin, seen.shard(), members, node).stream()
                .map(peer -> peer.id().node())
                .filter(other -> !other.equals(node) && answers(other))
                .findFirst()
                .orElseGet(() -> best(seen, members, spares, excluded));
        room.plan(seen.shard().shard(), nodes.get(target).as(seen.leaving().role()));
        load.merge(target, 1, Integer::sum);
        return nodes.get(target);
    }

    private NodeId best(Replica replica, List<Peer> members, Set<NodeId> spares, Set<NodeId> excluded) {
        Role role = replica.leaving().role();
        List<String> stayingZones = members.stream()
                .filter(peer -> peer.role().votes() && !peer.id().node().equals(node))
                .map(peer -> Optional.ofNullable(nodes.get(peer.id().node()))
                        .map(NodeRecord::zone)
                        .orElse(""))
                .toList();
        List<ReplacementCandidate> eligible = nodes.values().stream()
                .filter(other -> !excluded.contains(other.node()))
                .filter(other -> other.chunks() != ChunkUse.NONE || spares.contains(other.node()))
                .filter(other ->
                        members.stream().noneMatch(peer -> peer.id().node().equals(other.node())))
                .map(other -> new ReplacementCandidate(
                        other.node(), other.zone(), spares.contains(other.node()), load.getOrDefault(other.node(), 0)))
                .toList();
        List<NodeId> ranked = ReplacementCandidate.rank(eligible, stayingZones).stream()
                .filter(candidate -> !role.votes()
                        || candidate.keepsZonesApart(nodes.get(node).zone(), stayingZones))
                .map(ReplacementCandidate::node)
                .toList();
        awaitAny(ranked);
        List<String> objections = new ArrayList<>();
        for (NodeId candidate : ranked.stream().filter(this::answers).toList()) {
            Optional<String> objection =
                    room.objection(replica.shard().shard(), nodes.get(candidate).as(role));
            if (objection.isEmpty()) {
                return candidate;
            }
            objections.add(objection.get());
        }
        String cause = eligible.stream().map(ReplacementCandidate::node).noneMatch(this::answers)
                ? "every other node is a member already, down, drained or in maintenance"
                : "every available node would put more voters into one zone";
        throw new AdminException(
                AdminError.NO_TARGET,
                (objections.isEmpty()
                                ? cause + (ranked.isEmpty() ? "; " : "; start " + ranked.get(0) + ", or ")
                                : String.join("; ", objections) + "; free some space, or ")
                        + "add a node with 'quorate nodes add'");
    }

    /** Asks the nodes again if none of them answered, since they may have returned after the survey. */
    void awaitAny(List<NodeId> silent) {
        if (silent.isEmpty() || silent.stream().anyMatch(this::answers)) {
            return;
        }
        boolean waits = waitsFor.test(silent);
        if (waits) {
            admin.progress().accept("waiting for " + silent + " to take the shard");
        }
        Attempts.settled(
                waits ? admin.calls().deadline() : System.nanoTime(),
                "one of " + silent,
                () -> {
                    admin.typed().status().stream()
                            .filter(status -> silent.contains(status.node()))
                            .forEach(status -> statusByPeer.put(status.peer(), status));
                    return silent.stream().anyMatch(this::answers);
                },
                returned -> returned);
    }

    boolean answers(NodeId other) {
        return nodes.containsKey(other)
                && statusByPeer.containsKey(nodes.get(other).peer());
    }
}
