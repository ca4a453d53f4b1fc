package io.quorate.failover.recovery;

import io.quorate.failover.recovery.plan.RecoveryPlan;
import io.quorate.failover.recovery.plan.ShardRecovery;
import io.quorate.failover.recovery.plan.ShardRecovery.Treatment;
import io.quorate.failover.recovery.plan.ShardRemains;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.recovery.MetadataRepair;
import io.quorate.statemachine.cluster.recovery.NodeInventory;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.recovery.LogExtent;
import io.quorate.wal.recovery.SurvivingReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** All that the survivors know, and the plan that follows from it once the lost nodes are named. Pure. */
final class Survivors {

    /** What an operator is told before and after the metadata is rebuilt without a surviving replica. */
    static final String METADATA_LOST =
            "no survivor had the metadata, so its nodes, shards, members and skipped entries come from the survivors."
                    + " Its routes, zones, drain marks, failover settings and list of split shards cannot be rebuilt:"
                    + " apply your saved topology, and enable failover again. A possible loss or an ended archive"
                    + " that only lost nodes knew of, as from their last 10 s, is no longer reported."
                    + " A shard that only lost nodes had is no longer listed,"
                    + " nor is what they had set aside ('quorate salvage list --data-directory DIR')."
                    + " The feature level becomes the newest that the survivors have";

    private static final int METADATA_VOTERS = 3;

    private final ClusterId cluster;
    private final Map<PeerId, String> addresses = new TreeMap<>();
    private final Map<PeerId, NodeInventory> inventories = new TreeMap<>();
    private final Set<PeerId> fenced;
    private final Map<ShardId, ShardRemains> shards =
            new TreeMap<>(Comparator.comparing((ShardId shard) -> !shard.equals(ShardId.METADATA))
                    .thenComparing(ShardId::value));
    private final NodeInventory.Records metadata;
    private final SharedKnowledge knowledge;

    /** @param reports of all nodes that answer, including those that were declared lost */
    Survivors(ClusterId cluster, Collection<NodeReport> reports) {
        this.cluster = cluster;
        fenced = FencedPeers.of(reports.stream()
                .collect(Collectors.toMap(
                        NodeReport::peer, report -> report.inventory().fenced())));
        List<NodeReport> believed = reports.stream()
                .filter(report -> !fenced.contains(report.peer()))
                .toList();
        for (NodeReport report : believed) {
            addresses.put(report.peer(), report.address());
            inventories.put(report.peer(), report.inventory());
        }
        Map<ShardId, List<SurvivingReplica>> replicas = inventories.values().stream()
                .flatMap(node -> node.replicas().stream())
                .collect(Collectors.groupingBy(replica -> replica.shard().shard()));
        metadata = replicas.getOrDefault(ShardId.METADATA, List.of()).stream()
                .filter(SurvivingReplica::holdsData)
                .max(Comparator.comparing(
                                (SurvivingReplica replica) -> replica.shard().generation())
                        .thenComparing(SurvivingReplica::log, LogExtent.BY_RECENCY))
                .map(replica -> inventories.get(replica.peer()).metadata())
                .orElse(NodeInventory.Records.NONE);
        knowledge = new SharedKnowledge(believed, metadata);
        collectShards(replicas);
    }

    private void collectShards(Map<ShardId, List<SurvivingReplica>> replicas) {
        Map<ShardId, ShardRecord> records = metadata.shards().stream()
                .collect(Collectors.toMap(record -> record.descriptor().shard(), record -> record));
        Map<ShardId, ShardDescriptor> intended = inventories.values().stream()
                .flatMap(node -> node.intent().shards().stream())
                .collect(Collectors.toMap(
                        ShardDescriptor::shard,
                        shard -> shard,
                        BinaryOperator.maxBy(Comparator.comparing(ShardDescriptor::generation))));
        Set<ShardId> described = Stream.of(replicas.keySet(), records.keySet(), intended.keySet())
                .flatMap(Set::stream)
                .collect(Collectors.toSet());
        for (ShardId name : Stream.concat(described.stream(), knowledge.shards().stream())
                .distinct()
                .toList()) {
            Optional<ShardRecord> record = Optional.ofNullable(records.get(name));
            ShardRemains remains = new ShardRemains(
                    replicas.getOrDefault(name, List.of()),
                    record.map(ShardRecord::descriptor),
                    Optional.ofNullable(intended.get(name)));
            Optional<ShardDescriptor> latest =
                    described.contains(name) ? Optional.of(remains.latest()) : Optional.empty();
            Optional<ShardDescriptor> missed = knowledge.missedGeneration(cluster, name, latest);
            Optional<Generation> removed = record.filter(MetadataRepair::isRemoved)
                    .map(gone -> gone.descriptor().generation().created());
            if (missed.or(() -> latest)
                    .filter(shard ->
                            !removed.equals(Optional.of(shard.generation().created())))
                    .isPresent()) {
                shards.put(
                        name, new ShardRemains(remains.replicas(), missed.or(remains::recorded), remains.intended()));
            }
        }
    }

    /** Returns the peers that a surviving replica, record or plan names. */
    private Stream<Peer> known() {
        return Stream.of(
                        shards.values().stream().flatMap(ShardRemains::named),
                        metadata.nodes().stream()
                                .filter(NodeRecord::isRegistered)
                                .map(node -> new Peer(node.peer(), node.address(), Role.VOTER)),
                        inventories.values().stream().flatMap(node -> node.intent().survivors().stream()))
                .flatMap(peers -> peers);
    }

    /** Returns the addresses at which there may be survivors, given further peers of which any node has heard. */
    Stream<String> candidates(Stream<Peer> contacts) {
        return Stream.concat(known(), contacts.filter(peer -> !knowledge.isRemoved(peer.id())))
                .filter(peer -> !isFenced(peer.id()))
                .map(Peer::address);
    }

    /** Returns the addresses of the known peers that have not answered, although they are not named as lost. */
    Stream<String> unheard(Set<NodeId> named) {
        return known().filter(peer -> !addresses.containsKey(peer.id())
                        && !named.contains(peer.id().node())
                        && !isFenced(peer.id()))
                .map(Peer::address);
    }

    boolean isFenced(PeerId peer) {
        return fenced.contains(peer);
    }

    /** Metadata that has kept its majority lists every node. */
    private boolean hasCurrentMetadata() {
        return shards.containsKey(ShardId.METADATA)
                && Set.of(Treatment.NONE, Treatment.DROP_LOST)
                        .contains(shards.get(ShardId.METADATA).decide(addresses).treatment());
    }

    /** Returns how long to wait before nodes that joined while the survivors were down can be expected to be known. */
    Duration settling() {
        return hasCurrentMetadata() || isUnfinished()
                ? Duration.ZERO
                : inventories.values().stream()
                        .map(node -> node.knowledge().settling())
                        .max(Comparator.naturalOrder())
                        .orElse(Duration.ZERO);
    }

    RecoveryPlan plan(Set<NodeId> named) {
        if (addresses.isEmpty()) {
            throw new AdminException(
                    AdminError.REFUSED,
                    "every node that answers was declared lost or removed; give the address of a survivor");
        }
        boolean listed = hasCurrentMetadata();
        Set<PeerId> silent = Stream.concat(
                        known().map(Peer::id),
                        knowledge.silent().filter(peer -> !listed || named.contains(peer.node())))
                .filter(peer -> !addresses.containsKey(peer))
                .collect(Collectors.toCollection(TreeSet::new));
        named.forEach(node -> checkLost(node, silent));
        List<PeerId> missing = silent.stream()
                .filter(peer -> !named.contains(peer.node()) && !fenced.contains(peer))
                .toList();
        if (!missing.isEmpty()) {
            throw new AdminException(
                    AdminError.UNACCOUNTED,
                    "no answer from " + missing
                            + ", which may have the latest writes; start those nodes, give their addresses, or name them as lost too");
        }
        List<ShardRecovery> decided = new ArrayList<>(List.of(decideMetadata()));
        shards.forEach((name, remains) -> {
            if (!name.equals(ShardId.METADATA)) {
                decided.add(withDamaged(remains.decide(addresses)));
            }
        });
        silent.addAll(fenced);
        return new RecoveryPlan(named, silent, addresses.keySet(), decided);
    }

    /** A damaged replica is closed and so no survivor, but most of its data can usually be read. */
    private ShardRecovery withDamaged(ShardRecovery plan) {
        List<NodeId> damaged = inventories.keySet().stream()
                .filter(peer -> inventories.get(peer).damaged().contains(plan.name())
                        && !plan.shard().isWitness(peer))
                .map(PeerId::node)
                .toList();
        return plan.treatment() == Treatment.NO_SURVIVOR && !damaged.isEmpty() ? plan.salvagedFrom(damaged) : plan;
    }

    private ShardRecovery decideMetadata() {
        Optional<ShardRecovery> found = Optional.ofNullable(shards.get(ShardId.METADATA))
                .map(remains -> remains.decide(addresses))
                .filter(shard -> shard.treatment() != Treatment.NO_SURVIVOR);
        if (found.filter(shard -> shard.treatment() == Treatment.BLOCKED).isPresent()) {
            throw new AdminException(
                    AdminError.REFUSED,
                    "the metadata shard cannot be recovered: "
                            + found.get().warnings().get(0));
        }
        if (found.isPresent()
                && inventories.values().stream()
                        .noneMatch(node -> node.intent().beginsEmpty(found.get().shard()))) {
            return found.get();
        }
        return new ShardRecovery(
                Treatment.REBUILD,
                found.map(ShardRecovery::shard).orElseGet(this::newMetadata),
                List.of(),
                List.of(METADATA_LOST));
    }

    /** Returns true if the plan rebuilds the metadata without a surviving replica. */
    static boolean losesMetadata(RecoveryPlan plan) {
        return plan.shards().stream().anyMatch(shard -> shard.warnings().contains(METADATA_LOST));
    }

    private ShardDescriptor newMetadata() {
        if (registered().isEmpty()) {
            throw new AdminException(
                    AdminError.NO_METADATA,
                    "none of the survivors " + addresses.keySet()
                            + " has the metadata shard; give the address of one that has");
        }
        // Without facts, the lost peers bound the number of earlier recoveries.
        Generation last = knowledge
                .metadataGeneration()
                .orElseGet(() -> Stream.iterate(Generation.FIRST, Generation::recovered)
                        .skip(fenced.size())
                        .findFirst()
                        .orElseThrow());
        if (shards.containsKey(ShardId.METADATA)) {
            last = Collections.max(
                    List.of(last, shards.get(ShardId.METADATA).latest().generation()));
        }
        return new ShardDescriptor(
                cluster,
                ShardId.METADATA,
                last.recovered(),
                MetadataShard.APPLICATION,
                registered().stream().limit(METADATA_VOTERS).toList());
    }

    /** A node may answer under a lost node's name if it has another data directory. */
    private void checkLost(NodeId node, Set<PeerId> silent) {
        inventories.forEach((survivor, inventory) -> inventory.reachable().stream()
                .filter(silent::contains)
                .findFirst()
                .ifPresent(peer -> {
                    throw alive(peer, "survivor " + survivor.node());
                }));
        if (silent.stream().anyMatch(peer -> peer.node().equals(node))) {
            return;
        }
        addresses.forEach((peer, address) -> {
            if (peer.node().equals(node) && !isResumed(node)) {
                throw alive(peer, "at " + address);
            }
        });
        if (fenced.stream().noneMatch(peer -> peer.node().equals(node))) {
            throw new AdminException(
                    AdminError.UNKNOWN_NODE,
                    "the survivors know no node " + node + "; they know "
                            + Stream.of(known().map(Peer::id), knowledge.silent(), addresses.keySet().stream())
                                    .flatMap(peers -> peers.map(PeerId::node))
                                    .distinct()
                                    .sorted()
                                    .toList());
        }
    }

    private boolean isResumed(NodeId node) {
        return fenced.stream().anyMatch(peer -> peer.node().equals(node)) && isUnfinished();
    }

    private boolean isUnfinished() {
        return inventories.values().stream()
                .anyMatch(inventory -> !inventory.intent().survivors().isEmpty());
    }

    static AdminException alive(PeerId peer, String where) {
        return new AdminException(
                AdminError.ALIVE,
                "node " + peer.node() + " is not lost: it answers " + where + ". Leave it out, or stop it permanently");
    }

    /** Returns the survivors in the order of their ids. */
    List<Peer> all() {
        return addresses.entrySet().stream()
                .map(node -> new Peer(node.getKey(), node.getValue(), Role.VOTER))
                .toList();
    }

    String addressOf(PeerId survivor) {
        return addresses.get(survivor);
    }

    NodeInventory inventoryOf(PeerId survivor) {
        return inventories.get(survivor);
    }

    ShardRemains remainsOf(ShardId shard) {
        return shards.getOrDefault(shard, new ShardRemains(List.of(), Optional.empty(), Optional.empty()));
    }

    NodeInventory.Records metadata() {
        return metadata;
    }

    /** Returns the survivors that belong in the metadata, one for each name. One without a replica may still hold chunks. */
    List<Peer> registered() {
        Map<NodeId, Peer> nodes = new TreeMap<>();
        for (Peer node : all()) {
            if (!inventoryOf(node.id()).replicas().isEmpty()) {
                nodes.put(node.id().node(), node);
            } else if (!knowledge.isRemoved(node.id())) {
                nodes.putIfAbsent(node.id().node(), node);
            }
        }
        return List.copyOf(nodes.values());
    }

    Peer locate(PeerId peer) {
        return known().filter(named -> named.id().equals(peer)).findFirst().orElseGet(() -> knowledge.locate(peer));
    }
}
