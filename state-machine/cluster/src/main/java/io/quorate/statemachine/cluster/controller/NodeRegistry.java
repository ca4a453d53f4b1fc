package io.quorate.statemachine.cluster.controller;

import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.Document;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Zones;
import io.quorate.wal.log.VersionRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * The nodes of the cluster, in its metadata: carried out on the metadata shard's leader. Blocking.
 *
 * <p>A node is removed only while no shard has it. Whoever makes it a member writes its document, too, in the same transaction ({@link
 * #joining}); so either that comes first, and the removal sees it or fails on the document, or the removal does, and nobody makes it a
 * member any more.
 */
public final class NodeRegistry {
    private final MetadataShard metadata;

    public NodeRegistry(MetadataShard metadata) {
        this.metadata = metadata;
    }

    /**
     * Notes a node. An earlier life of the same node's disk is replaced, if it was at the same
     * address or removed. A life that was removed is refused, and so is a build that does not have the cluster's feature level, which
     * is that of the metadata shard's log.
     */
    public NodeRecord register(NodeOps.Register request) {
        PeerId peer = request.peer();
        String address = DescriptorJson.parse(() -> Peer.checkAddress(request.address()));
        VersionRange levels = request.featureLevels();
        if (!levels.contains(metadata.featureLevel())) {
            throw new AdminException(
                    "FEATURE_LEVEL",
                    peer.node() + " has feature levels " + levels + ", the cluster is at " + metadata.featureLevel()
                            + "; start it with a build that has it");
        }
        List<Document<NodeRecord>> all = metadata.documents(NodeRecord.PREFIX, NodeRecord.class);
        String key = NodeRecord.key(peer.node());
        Document<NodeRecord> before =
                all.stream().filter(node -> node.key().equals(key)).findAny().orElse(Document.absent(key));
        Optional<NodeRecord> known = before.value();
        known.ifPresent(record -> record.checkNotRemoved(peer));
        // A node that has moved may share its address with the record of one that is still down.
        if (known.filter(
                        record -> record.peer().equals(peer) && record.address().equals(address))
                .isEmpty()) {
            checkAddressFree(all, peer, address);
        }
        known.filter(NodeRecord::isRegistered).ifPresent(record -> checkNotTakenOver(record, peer, address));
        NodeRecord update =
                known.map(record -> record.registered(peer, address)).orElseGet(() -> NodeRecord.of(peer, address));
        metadata.replace(before.to(update));
        return update;
    }

    /** Says where a node stands: {@code {node, zone}}, with an empty zone for nowhere in particular. Answers with its record. */
    public NodeRecord place(NodeOps.Place request) {
        String zone = DescriptorJson.parse(() -> Zones.check(request.zone()));
        return change(request.node(), record -> record.in(zone));
    }

    /** Says which chunks a node is given. Answers with its record. */
    public NodeRecord use(NodeOps.Use request) {
        return change(request.node(), record -> record.given(request.chunks()));
    }

    private NodeRecord change(NodeId node, UnaryOperator<NodeRecord> change) {
        Document<NodeRecord> before = document(node);
        NodeRecord after =
                change.apply(before.value().filter(NodeRecord::isRegistered).orElseThrow(() -> unknown(node)));
        metadata.replace(before.to(after));
        return after;
    }

    private AdminException unknown(NodeId node) {
        return new AdminException(
                "UNKNOWN_NODE",
                "the cluster has no node " + node + "; it has " + registered().keySet());
    }

    private static void checkAddressFree(List<Document<NodeRecord>> all, PeerId peer, String address) {
        for (Document<NodeRecord> document : all) {
            NodeRecord other = document.value().orElseThrow();
            if (other.isRegistered()
                    && other.address().equals(address)
                    && !other.node().equals(peer.node())) {
                throw new AdminException(
                        "ADDRESS_IN_USE",
                        "address " + address + " is that of " + other.peer()
                                + "; if that node is permanently gone, remove it first with 'quorate nodes remove "
                                + other.node() + "'");
            }
        }
    }

    /** A wiped disk comes back at its old address; elsewhere, the name belongs to a node that may well be alive. */
    private static void checkNotTakenOver(NodeRecord known, PeerId peer, String address) {
        if (!known.peer().equals(peer) && !known.address().equals(address)) {
            throw new AdminException(
                    "NAME_TAKEN",
                    "the cluster has a node " + peer.node() + " already, " + known.peer() + " at " + known.address()
                            + "; give the one at " + address
                            + " another name and an empty data directory. If the other one is"
                            + " permanently gone, remove it first with 'quorate nodes remove " + peer.node() + "'");
        }
    }

    private Document<NodeRecord> document(NodeId node) {
        return metadata.document(NodeRecord.key(node), NodeRecord.class);
    }

    /** Nodes that are part of the cluster, by name. */
    Map<NodeId, NodeRecord> registered() {
        Map<NodeId, NodeRecord> registered = new TreeMap<>();
        metadata.list(NodeRecord.PREFIX, NodeRecord.class).stream()
                .filter(NodeRecord::isRegistered)
                .forEach(record -> registered.put(record.node(), record));
        return registered;
    }

    public NodeOps.Nodes list() {
        return new NodeOps.Nodes(List.copyOf(registered().values()));
    }

    /**
     * Changes to be made together with the one that makes these peers members of a shard.
     *
     * @throws AdminException {@code REMOVED_NODE} if one of them was removed from the cluster
     */
    List<MetadataShard.Change> joining(Collection<Peer> peers) {
        List<MetadataShard.Change> changes = new ArrayList<>();
        for (Peer peer : peers) {
            Document<NodeRecord> document = document(peer.id().node());
            document.value().ifPresent(record -> {
                record.checkNotRemoved(peer.id());
                changes.add(document.to(record.joins()));
            });
        }
        return changes;
    }

    /**
     * Removes a node: {@code {node, peer?, dryRun?}}, with the life of its disk that is meant. Answers with its record; repeating it is
     * a no-op.
     */
    public NodeRecord remove(NodeOps.Remove request) {
        NodeId node = request.node();
        Document<NodeRecord> before = document(node);
        NodeRecord known = before.value().orElseThrow(() -> unknown(node));
        PeerId meant = request.peer().orElse(known.peer());
        if (known.removed().contains(meant)) {
            return known;
        }
        if (!known.peer().equals(meant)) {
            throw new AdminException(
                    AdminProtocol.EARLIER_LIFE,
                    "node " + node + " is " + known.peer() + " by now, not " + meant + "; look again");
        }
        checkInNoShard(node);
        if (request.dryRun()) {
            return known;
        }
        NodeRecord removed = known.remove();
        metadata.replace(before.to(removed));
        return removed;
    }

    /** What is being removed needs nobody who is gone: see {@link ShardReconciler}. */
    private void checkInNoShard(NodeId node) {
        List<String> remedies = new ArrayList<>();
        List<String> shards = new ArrayList<>();
        for (ShardRecord record : metadata.list(ShardRecord.PREFIX, ShardRecord.class)) {
            String shard = record.descriptor().shard().value();
            boolean member = record.descriptor().peers().stream()
                    .anyMatch(peer -> peer.id().node().equals(node));
            if (member && record.state() == ShardRecord.State.ACTIVE) {
                shards.add(shard);
                remedies.add("'quorate peers remove " + shard + " " + node + "'");
            } else if (member && record.state() == ShardRecord.State.CREATING) {
                shards.add(shard);
                remedies.add("'quorate shards remove " + shard + "', which is being created");
            }
        }
        if (!shards.isEmpty()) {
            throw stillMember(node, shards, remedies);
        }
    }

    public static AdminException stillMember(NodeId node, List<String> shards, List<String> remedies) {
        return new AdminException(
                "STILL_MEMBER",
                "node " + node + " is a member of " + (shards.size() == 1 ? "shard " : "shards ")
                        + String.join(", ", shards) + "; take it out first: " + String.join(", ", remedies));
    }

    /** Says whether this incarnation of a node was removed, or at which address it is registered. */
    public NodeOps.Standing standing(PeerId peer) {
        Optional<NodeRecord> known = metadata.get(NodeRecord.key(peer.node()), NodeRecord.class);
        return new NodeOps.Standing(
                metadata.cluster(),
                known.filter(record -> record.removed().contains(peer)).map(record -> NodeRecord.textOfRemoved(peer)),
                known.filter(record -> record.isRegistered() && record.peer().equals(peer))
                        .map(NodeRecord::address));
    }
}
