package io.quorate.statemachine.cluster.recovery;

import io.quorate.statemachine.cluster.metadata.DeclaredVoters;
import io.quorate.statemachine.cluster.metadata.Document;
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
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Brings the metadata, which may have lost its latest changes, in line with what the survivors serve. Runs on its leader. Blocking. */
public record MetadataRepair(MetadataShard metadata) {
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
        metadata.putIfAbsent(MetadataShard.CLUSTER_KEY, Map.of("id", metadata.cluster()));
    }

    /** A shard takes no new member unless the metadata can tell that member of every skipped entry. */
    private void adoptSkip(SkipRecord found) {
        Document<SkipRecord> before = metadata.document(found.key(), SkipRecord.class);
        if (before.value()
                .filter(known -> BY_PROGRESS.compare(known, found) >= 0)
                .isEmpty()) {
            put(before.to(found));
        }
    }

    private void adoptNode(Peer peer) {
        Document<NodeRecord> before = metadata.document(NodeRecord.key(peer.id().node()), NodeRecord.class);
        Optional<NodeRecord> known = before.value();
        if (known.filter(record -> record.removed().contains(peer.id())).isEmpty()) {
            put(before.to(known.map(record -> record.registered(peer.id(), peer.address()))
                    .orElseGet(() -> NodeRecord.of(peer.id(), peer.address()))));
        }
    }

    private void adoptShard(RecoveryProtocol.Served found) {
        ShardDescriptor shard = found.descriptor();
        Document<ShardRecord> before =
                metadata.document(ShardRecord.key(shard.shard().value()), ShardRecord.class);
        Optional<ShardRecord> known = before.value();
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
            Document<ReplicaRoster> stored = metadata.document(RosterJson.key(shard), ReplicaRoster.class);
            ReplicaRoster roster = found.roster().get();
            ReplicaRoster recovered = stored.value()
                    .filter(its -> its.version() >= roster.version())
                    .orElse(roster)
                    .recoveredBy(metadata.generation());
            if (!stored.value().equals(Optional.of(recovered))) {
                put(stored.to(recovered));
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
        put(before.to(record));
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
        for (Document<NodeRecord> node : metadata.documents(NodeRecord.PREFIX, NodeRecord.class)) {
            node.value().filter(it -> lost.contains(it.peer())).ifPresent(it -> put(node.to(it.remove())));
        }
    }

    private void recordLost(Peer peer) {
        Document<NodeRecord> before = metadata.document(NodeRecord.key(peer.id().node()), NodeRecord.class);
        NodeRecord known = before.value().orElseGet(() -> NodeRecord.of(peer.id(), peer.address()));
        put(before.to(known.remove(peer.id())));
    }

    private void put(MetadataShard.Change change) {
        if (!change.expected().equals(change.update())) {
            metadata.replace(change);
        }
    }
}
