package io.quorate.failover.recovery;

import io.quorate.statemachine.client.authority.ClusterFacts;
import io.quorate.statemachine.client.authority.ShardFact;
import io.quorate.statemachine.cluster.recovery.NodeInventory;
import io.quorate.statemachine.cluster.recovery.NodeKnowledge;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the survivors' address books, membership lists and facts say. It may be newer than any surviving replica. Pure. */
final class SharedKnowledge {

    /** The application of a shard of which only the name, the generation and the members are known. */
    private static final String UNKNOWN_APPLICATION = "unknown";

    private final Map<PeerId, String> survivors;
    private final Map<PeerId, String> addresses = new TreeMap<>();
    private final Set<PeerId> removed = new HashSet<>();
    private final ClusterFacts facts;

    SharedKnowledge(Collection<NodeReport> reports, NodeInventory.Records metadata) {
        survivors = reports.stream().collect(Collectors.toMap(NodeReport::peer, NodeReport::address));
        List<NodeKnowledge> all =
                reports.stream().map(report -> report.inventory().knowledge()).toList();
        facts = all.stream().map(NodeKnowledge::facts).reduce(ClusterFacts.NONE, ClusterFacts::merge);
        metadata.nodes().forEach(node -> addresses.put(node.peer(), node.address()));
        reports.stream().flatMap(NodeReport::contacts).forEach(peer -> addresses.put(peer.id(), peer.address()));
        addresses.putAll(survivors);
        removed.addAll(facts.removed());
        all.forEach(known -> removed.addAll(known.removed()));
        metadata.nodes().forEach(node -> removed.addAll(node.removed()));
    }

    boolean isRemoved(PeerId peer) {
        return removed.contains(peer);
    }

    /** Returns the peers that do not answer, were not removed, and have not been succeeded by a survivor of the same name. */
    Stream<PeerId> silent() {
        Set<NodeId> names = survivors.keySet().stream().map(PeerId::node).collect(Collectors.toSet());
        return Stream.concat(
                        addresses.keySet().stream(),
                        facts.shards().values().stream().flatMap(fact -> fact.current().keySet().stream()))
                .filter(peer -> !isRemoved(peer) && !names.contains(peer.node()));
    }

    /** Records need an address. A lost peer without one gets a survivor's, where calls that are meant for it are refused. */
    Peer locate(PeerId peer) {
        return new Peer(peer, addresses.getOrDefault(peer, Collections.min(survivors.values())), Role.VOTER);
    }

    Set<ShardId> shards() {
        return facts.shards().keySet();
    }

    /** Returns the highest generation that the metadata is known to have had. */
    Optional<Generation> metadataGeneration() {
        return Optional.ofNullable(facts.issued().get(ShardId.METADATA));
    }

    /**
     * Describes a generation that has a lost member, and is newer than every surviving replica and record.
     *
     * @param latest the newest of those
     */
    Optional<ShardDescriptor> missedGeneration(ClusterId cluster, ShardId name, Optional<ShardDescriptor> latest) {
        return facts.of(name)
                .filter(fact -> fact.stage() == ShardFact.Stage.ACTIVE
                        && !survivors.keySet().containsAll(fact.current().keySet()))
                .filter(fact -> latest.isEmpty() || latest.get().generation().compareTo(fact.generation()) < 0)
                .map(fact -> latest.filter(old -> old.generation()
                                .created()
                                .equals(fact.generation().created()))
                        .map(old -> new ShardDescriptor(
                                cluster,
                                name,
                                fact.generation(),
                                old.application(),
                                old.applyVersion(),
                                old.standby(),
                                membersOf(fact),
                                old.consensus()))
                        .orElseGet(() -> new ShardDescriptor(
                                cluster, name, fact.generation(), UNKNOWN_APPLICATION, membersOf(fact))));
    }

    private List<Peer> membersOf(ShardFact fact) {
        Map<NodeId, Peer> members = new TreeMap<>();
        fact.current().keySet().forEach(peer -> members.put(peer.node(), locate(peer)));
        return List.copyOf(members.values());
    }
}
