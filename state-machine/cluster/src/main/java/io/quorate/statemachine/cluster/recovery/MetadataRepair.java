package io.quorate.statemachine.cluster.recovery;

import io.quorate.statemachine.cluster.metadata.DeclaredVoters;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.RosterJson;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.metadata.SkipRecord;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ReplicaRoster;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ObjectNode;

/** Brings the metadata, which may have lost its latest changes, in line with what the survivors serve. Runs on its leader. Blocking. */
public record MetadataRepair(MetadataShard metadata) {
    private static final String CLUSTER_KEY = "cluster";
    private static final Comparator<SkipRecord> BY_PROGRESS = Comparator.comparing(
                    (SkipRecord skip) -> skip.state() == SkipRecord.State.DECIDED)
            .thenComparingInt(SkipRecord::attempt)
            .thenComparing(SkipRecord::state);
    /**
     * Records the nodes and the shards. The metadata shard's own record comes last: until it has the new generation, the chunks of
     * unknown shards are not collected ({@link MetadataShard#groups}).
     */
    public void adopt(RecoveryProtocol.Adoption request) {
        request.nodes().forEach(this::adoptNode);
        request.shards().stream()
                .sorted(Comparator.comparing(shard -> shard.descriptor().shard().equals(MetadataShard.ID)))
                .forEachOrdered(this::adoptShard);
        request.skips().forEach(this::adoptSkip);
        if (metadata.get(CLUSTER_KEY).isEmpty()) {
            put(
                    CLUSTER_KEY,
                    Optional.empty(),
                    DescriptorJson.object().put("id", metadata.cluster().toString()));
        }
    }

    /** A shard takes no new member unless the metadata can tell that member of every skipped entry. */
    private void adoptSkip(SkipRecord found) {
        Optional<ObjectNode> before = metadata.get(found.key());
        if (before.filter(known -> BY_PROGRESS.compare(SkipRecord.read(known), found) >= 0)
                .isEmpty()) {
            put(found.key(), before, found.write());
        }
    }

    private void adoptNode(Peer peer) {
        String key = NodeRecord.key(peer.id().node());
        Optional<ObjectNode> before = metadata.get(key);
        Optional<NodeRecord> known = before.map(NodeRecord::read);
        if (known.filter(record -> record.removed().contains(peer.id())).isEmpty()) {
            put(
                    key,
                    before,
                    known.map(record -> record.registered(peer.id(), peer.address()))
                            .orElseGet(() -> NodeRecord.of(peer.id(), peer.address()))
                            .write());
        }
    }

    private void adoptShard(RecoveryProtocol.Served found) {
        ShardDescriptor shard = found.descriptor();
        String key = ShardRecord.key(shard.shard().value());
        Optional<ObjectNode> before = metadata.get(key);
        Optional<ShardRecord> known = before.map(ShardRecord::read);
        Optional<ShardRecord> same = known.filter(record -> record.descriptor()
                .generation()
                .created()
                .equals(shard.generation().created()));
        int age = known.map(record -> record.descriptor().generation().compareTo(shard.generation()))
                .orElse(-1);
        if (age > 0 || same.filter(MetadataRepair::isRemoved).isPresent()) {
            return;
        }
        if (found.roster().isPresent()) {
            Optional<ObjectNode> stored = metadata.get(RosterJson.key(shard));
            ReplicaRoster roster = found.roster().get();
            ReplicaRoster recovered = stored.map(RosterJson::read)
                    .filter(its -> its.version() >= roster.version())
                    .orElse(roster)
                    .recoveredBy(metadata.generation());
            if (!stored.map(RosterJson::read).equals(Optional.of(recovered))) {
                put(RosterJson.key(shard), stored, RosterJson.write(recovered));
            }
        }
        ShardRecord record = age == 0
                ? known.orElseThrow()
                        .with(ShardRecord.State.ACTIVE, known.get().done())
                        .withMembers(shard.peers())
                : new ShardRecord(
                        shard,
                        ShardRecord.State.ACTIVE,
                        shard.peers().stream().map(peer -> peer.id().node()).collect(Collectors.toSet()),
                        same.filter(ShardRecord::split).isPresent(),
                        Optional.empty(),
                        found.declared().orElse(DeclaredVoters.NONE));
        put(key, before, record.write());
    }

    /** Returns true if the shard was removed, or is being removed. */
    public static boolean isRemoved(ShardRecord record) {
        return record.state() == ShardRecord.State.REMOVING || record.state() == ShardRecord.State.REMOVED;
    }

    /**
     * Removes nodes from the cluster, even if a shard without a survivor still names them.
     *
     * @param located the lost peers with their addresses; the metadata may have no record of them
     */
    public void remove(Set<PeerId> lost, List<Peer> located) {
        located.forEach(this::recordLost);
        metadata.list(NodeRecord.PREFIX).forEach((key, document) -> {
            NodeRecord record = NodeRecord.read(document);
            if (lost.contains(record.peer())) {
                put(key, Optional.of(document), record.remove().write());
            }
        });
    }

    private void recordLost(Peer peer) {
        String key = NodeRecord.key(peer.id().node());
        Optional<ObjectNode> before = metadata.get(key);
        NodeRecord known = before.map(NodeRecord::read).orElseGet(() -> NodeRecord.of(peer.id(), peer.address()));
        put(key, before, known.remove(peer.id()).write());
    }

    private void put(String key, Optional<ObjectNode> before, ObjectNode after) {
        if (!before.map(ObjectNode::toString).equals(Optional.of(after.toString()))) {
            metadata.replace(key, before, Optional.of(after));
        }
    }
}
