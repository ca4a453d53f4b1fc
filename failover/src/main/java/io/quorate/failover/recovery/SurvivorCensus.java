package io.quorate.failover.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.failover.recovery.plan.RecoveryPlan;
import io.quorate.failover.recovery.plan.ShardRecovery;
import io.quorate.failover.recovery.plan.ShardRecovery.Treatment;
import io.quorate.failover.recovery.plan.ShardRemains;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.recovery.MetadataRepair;
import io.quorate.statemachine.cluster.recovery.NodeInventory;
import io.quorate.statemachine.cluster.recovery.RecoveryProtocol;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.cluster.rpc.AdminRecipient;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.recovery.LogExtent;
import io.quorate.wal.recovery.SurvivingReplica;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the survivors without any leader, collects their inventories, and checks the list of lost nodes against them. Blocking. */
final class SurvivorCensus {
    private final ClusterCalls calls;
    private final Set<NodeId> named;
    private final Set<String> asked = new HashSet<>();
    private final Map<PeerId, String> addresses = new TreeMap<>();
    private final Map<PeerId, NodeInventory> inventories = new TreeMap<>();
    private final Set<PeerId> fenced = new TreeSet<>();
    private final Map<ShardId, ShardRemains> shards =
            new TreeMap<>(Comparator.comparing((ShardId shard) -> !shard.equals(ShardId.METADATA))
                    .thenComparing(ShardId::value));
    private NodeInventory.Records metadata = NodeInventory.Records.NONE;

    SurvivorCensus(ClusterCalls calls, Set<NodeId> named) {
        this.calls = calls;
        this.named = named;
        calls.cluster();
        for (JsonNode status : calls.everybody().nodes()) {
            asked.add(status.path("address").asText());
            if (!status.has("error")) {
                visit(status);
            } else if (status.has(AdminProtocol.DENIED)) {
                greet(status.path("address").asText()).ifPresent(this::visit);
            }
        }
        List<String> more;
        do {
            sort();
            more = known().filter(peer -> !fenced.contains(peer.id()))
                    .map(Peer::address)
                    .filter(asked::add)
                    .toList();
            more.forEach(address -> greet(address).ifPresent(this::visit));
        } while (!more.isEmpty());
    }

    private Optional<JsonNode> greet(String address) {
        try {
            return Optional.of(calls.call(address, "hello", ClusterCalls.none(), ClusterCalls.STEP));
        } catch (AdminException silent) {
            Attempts.rethrowIfDenied(silent);
            return Optional.empty(); // The plan is refused unless it is named as lost.
        }
    }

    private void visit(JsonNode hello) {
        if (!hello.path("cluster").isTextual() || hello.has("dismissed")) {
            return;
        }
        PeerId peer = PeerId.parse(hello.path("peer").asText());
        addresses.put(peer, hello.path("address").asText());
        try {
            NodeInventory inventory = NodeInventory.read(call(
                    peer,
                    RecoveryProtocol.INVENTORY,
                    ClusterCalls.none().put("dryRun", true).set("lost", RecoveryProtocol.texts(named))));
            inventories.put(peer, inventory);
            fenced.addAll(inventory.fenced());
        } catch (AdminException e) {
            if (named.contains(peer.node())) {
                throw alive(peer, "at " + addresses.get(peer));
            }
            throw new AdminException(
                    e.error(), "survivor " + peer.node() + " cannot say what it has: " + e.getMessage(), e);
        }
    }

    private void sort() {
        addresses.keySet().removeAll(fenced);
        inventories.keySet().removeAll(fenced);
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
        Map<ShardId, ShardRecord> records = metadata.shards().stream()
                .collect(Collectors.toMap(record -> record.descriptor().shard(), record -> record));
        Map<ShardId, ShardDescriptor> intended = inventories.values().stream()
                .flatMap(node -> node.intent().shards().stream())
                .collect(Collectors.toMap(
                        ShardDescriptor::shard,
                        shard -> shard,
                        BinaryOperator.maxBy(Comparator.comparing(ShardDescriptor::generation))));
        shards.clear();
        Stream.of(replicas.keySet(), records.keySet(), intended.keySet())
                .flatMap(Set::stream)
                .distinct()
                .forEach(name -> {
                    Optional<ShardRecord> record = Optional.ofNullable(records.get(name));
                    ShardRemains remains = new ShardRemains(
                            replicas.getOrDefault(name, List.of()),
                            record.map(ShardRecord::descriptor),
                            Optional.ofNullable(intended.get(name)));
                    if (record.filter(MetadataRepair::isRemoved)
                            .filter(removed -> removed.descriptor()
                                    .generation()
                                    .created()
                                    .equals(remains.latest().generation().created()))
                            .isEmpty()) {
                        shards.put(name, remains);
                    }
                });
    }

    /** Returns every peer that belongs to the cluster, as far as any survivor knows. */
    private Stream<Peer> known() {
        return Stream.of(
                        shards.values().stream().flatMap(ShardRemains::named),
                        metadata.nodes().stream()
                                .filter(NodeRecord::isRegistered)
                                .map(node -> new Peer(node.peer(), node.address(), Role.VOTER)),
                        inventories.values().stream().flatMap(node -> node.intent().survivors().stream()))
                .flatMap(peers -> peers);
    }

    RecoveryPlan plan() {
        Set<PeerId> silent = known().map(Peer::id)
                .filter(peer -> !addresses.containsKey(peer))
                .collect(Collectors.toCollection(TreeSet::new));
        named.forEach(node -> checkLost(node, silent));
        List<PeerId> missing = silent.stream()
                .filter(peer -> !named.contains(peer.node()) && !fenced.contains(peer))
                .toList();
        if (!missing.isEmpty()) {
            throw new AdminException(
                    "UNACCOUNTED",
                    "no answer from " + missing
                            + ", which may have the latest writes; start those nodes, or name them as lost too");
        }
        if (!shards.containsKey(ShardId.METADATA)) {
            throw noMetadata();
        }
        List<ShardRecovery> decided =
                shards.values().stream().map(shard -> shard.decide(addresses)).toList();
        if (decided.get(0).treatment() == Treatment.NO_SURVIVOR) {
            throw noMetadata();
        }
        if (decided.get(0).treatment() == Treatment.BLOCKED) {
            throw new AdminException(
                    "REFUSED",
                    "the metadata shard cannot be recovered: "
                            + decided.get(0).warnings().get(0));
        }
        silent.addAll(fenced);
        return new RecoveryPlan(named, silent, addresses.keySet(), decided);
    }

    private AdminException noMetadata() {
        return new AdminException(
                "NO_METADATA",
                "none of the survivors " + addresses.keySet()
                        + " has the metadata shard; give the address of one that has. If there is"
                        + " none, copy the data into a new cluster");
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
                    "UNKNOWN_NODE",
                    "the survivors know no node " + node + "; they know "
                            + known().map(peer -> peer.id().node())
                                    .distinct()
                                    .sorted()
                                    .toList());
        }
    }

    private boolean isResumed(NodeId node) {
        return fenced.stream().anyMatch(peer -> peer.node().equals(node))
                && inventories.values().stream()
                        .anyMatch(inventory -> !inventory.intent().survivors().isEmpty());
    }

    private static AdminException alive(PeerId peer, String where) {
        return new AdminException(
                "ALIVE",
                "node " + peer.node() + " is not lost: it answers " + where + ". Leave it out, or stop it permanently");
    }

    /** Returns the survivors in the order of their ids. */
    List<Peer> survivors() {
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
        return shards.get(shard);
    }

    NodeInventory.Records metadata() {
        return metadata;
    }

    JsonNode call(PeerId survivor, String operation, ObjectNode arguments) {
        return call(survivor, operation, arguments, ClusterCalls.remaining(calls.deadline()));
    }

    JsonNode call(PeerId survivor, String operation, ObjectNode arguments, Duration timeout) {
        return calls.call(
                addresses.get(survivor),
                operation,
                AdminRecipient.name(survivor.node(), arguments).put("peer", survivor.toString()),
                timeout);
    }
}
