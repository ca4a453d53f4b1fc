package io.quorate.failover.execute;

import io.quorate.failover.plan.ClusterInventory;
import io.quorate.failover.plan.ClusterInventory.ActiveShard;
import io.quorate.failover.plan.ClusterInventory.RegisteredNode;
import io.quorate.failover.plan.FailoverDecision;
import io.quorate.failover.plan.FailoverLedger;
import io.quorate.failover.plan.FailoverPolicy;
import io.quorate.statemachine.cluster.metadata.Document;
import io.quorate.statemachine.cluster.metadata.FailoverRecord;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.topology.Zones;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.stripe.chunk.ChunkUse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import tools.jackson.databind.node.ObjectNode;

/** One reading of the failover state, without the nodes and shards that are gone, and the changes to commit on top of it. Blocking. */
final class FailoverTransaction {
    private final MetadataShard metadata;
    private final Document<ObjectNode> stored;
    private final ClusterInventory cluster;
    private final Map<ShardId, Integer> declaredVoters = new HashMap<>();
    private final Map<String, FailoverDecision> history = new TreeMap<>();
    private final List<MetadataShard.Change> changes = new ArrayList<>();
    private FailoverDocument document;

    FailoverTransaction(MetadataShard metadata) {
        this.metadata = metadata;
        this.stored = metadata.document(FailoverRecord.KEY);
        this.cluster = inventory(metadata);
        this.document = stored.value().map(FailoverDocument::read).orElse(FailoverDocument.ABSENT);
        apply(ledger().prune(cluster, Instant.now()));
        for (NodeId gone : unknownNodes(policy())) {
            document = document.with(policy().withSpare(gone, false).withMaintenance(gone, false));
        }
    }

    private ClusterInventory inventory(MetadataShard metadata) {
        List<RegisteredNode> nodes = metadata.list(NodeRecord.PREFIX, NodeRecord.class).stream()
                .filter(NodeRecord::isRegistered)
                .map(node ->
                        new RegisteredNode(node.peer(), node.address(), node.zone(), node.chunks() == ChunkUse.NONE))
                .toList();
        List<ShardRecord> active = metadata.list(ShardRecord.PREFIX, ShardRecord.class).stream()
                .filter(shard -> shard.state() == ShardRecord.State.ACTIVE)
                .toList();
        active.stream()
                .filter(shard -> shard.declared().count() > 0)
                .forEach(shard -> declaredVoters.put(
                        shard.descriptor().shard(), shard.declared().count()));
        List<ActiveShard> shards = active.stream()
                .map(ShardRecord::descriptor)
                .map(shard -> new ActiveShard(
                        shard.shard(), shard.generation(), shard.consensus().isMultiMaster(), shard.peers()))
                .toList();
        return new ClusterInventory(nodes, shards);
    }

    FailoverPolicy policy() {
        return document.policy();
    }

    FailoverLedger ledger() {
        return document.ledger();
    }

    ClusterInventory cluster() {
        return cluster;
    }

    /** Returns how many voters each shard should have from which a repair or a replacement has taken one. */
    Map<ShardId, Integer> declaredVoters() {
        return declaredVoters;
    }

    private List<NodeId> nodeNames() {
        return cluster.nodes().stream().map(node -> node.peer().node()).toList();
    }

    private Set<NodeId> unknownNodes(FailoverPolicy policy) {
        Set<NodeId> named = new TreeSet<>(policy.spares());
        named.addAll(policy.maintenance());
        nodeNames().forEach(named::remove);
        return named;
    }

    void checkKnown(NodeId node) {
        if (!nodeNames().contains(node)) {
            throw new AdminException(
                    AdminError.UNKNOWN_NODE, "the cluster has no node " + node + "; it has " + nodeNames());
        }
    }

    /** A planner of an earlier release would drop the setting when it next writes the document. */
    private void checkCanRebalance() {
        if (metadata.featureLevel() < VersionSupport.EMBEDDING) {
            throw new AdminException(
                    AdminError.FEATURE_LEVEL,
                    "continual rebalancing needs feature level " + VersionSupport.EMBEDDING
                            + "; upgrade all nodes, then run 'quorate shards upgrade meta'");
        }
    }

    void setPolicy(FailoverPolicy policy) {
        unknownNodes(policy).forEach(this::checkKnown);
        if (policy.rebalance()) {
            checkCanRebalance();
        }
        Set<String> zones = new TreeSet<>();
        cluster.nodes().forEach(node -> zones.addAll(List.of(node.zone(), Zones.datacentreOf(node.zone()))));
        zones.remove("");
        for (String zone : policy.preferredZones()) {
            if (!zones.contains(zone) && !policy().preferredZones().contains(zone)) {
                throw new AdminException(
                        AdminError.REFUSED,
                        "no node is in zone " + zone + "; the zones are " + zones
                                + ", and 'quorate nodes zone' sets them");
            }
        }
        document = document.with(policy);
    }

    void apply(FailoverLedger.Update update) {
        document = document.with(update, history);
    }

    void setLedger(FailoverLedger ledger) {
        apply(new FailoverLedger.Update(ledger, List.of()));
    }

    /** Changes which chunks a node is given, and returns its earlier setting. */
    ChunkUse setChunkUse(PeerId peer, ChunkUse use) {
        Document<NodeRecord> before = metadata.document(NodeRecord.key(peer.node()), NodeRecord.class);
        NodeRecord node = before.value()
                .filter(record -> record.isRegistered() && record.peer().equals(peer))
                .orElseThrow(
                        () -> new AdminException(AdminError.UNKNOWN_NODE, peer + " is no longer part of the cluster"));
        changes.add(before.to(node.given(use)));
        return node.chunks();
    }

    /** @throws AdminException {@code CONFLICT} if a document has changed since it was read */
    void commit() {
        if (changes.isEmpty()
                && document.equals(stored.value().map(FailoverDocument::read).orElse(FailoverDocument.ABSENT))) {
            return;
        }
        changes.add(stored.to(document.write()));
        history.forEach(
                (key, decision) -> changes.add(metadata.document(key).to(FailoverJson.writeDecision(decision))));
        metadata.replaceAll(changes);
    }

    /** Returns the newest decisions, with the running replacements among them, oldest first. */
    List<FailoverDecision> history(int limit) {
        Map<Long, FailoverDecision> byId = new TreeMap<>();
        ledger().open().values().forEach(decision -> byId.put(decision.id(), decision));
        history.values().forEach(decision -> byId.put(decision.id(), decision));
        metadata.list(FailoverDocument.HISTORY, FailoverJson.Decision.class).stream()
                .map(FailoverJson.Decision::value)
                .forEach(decision -> byId.put(decision.id(), decision));
        return byId.values().stream().skip(Math.max(0, byId.size() - limit)).toList();
    }
}
