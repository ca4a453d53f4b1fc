package io.quorate.statemachine.cluster.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.RosterJson;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ReplicaRoster;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Brings the metadata, which may have lost its latest changes, in line with what the survivors serve. Runs on its leader. Blocking. */
public record MetadataRepair(MetadataShard metadata) {
    /**
     * Records the nodes and the shards. The metadata shard's own record comes last: until it has the new generation, the chunks of
     * unknown shards are not collected ({@link MetadataShard#groups}).
     */
    public void adopt(JsonNode arguments) {
        RecoveryProtocol.list(arguments.path("nodes"), DescriptorJson::readPeer).forEach(this::adoptNode);
        RecoveryProtocol.list(arguments.path("shards"), shard -> shard).stream()
                .sorted(Comparator.comparing(
                        shard -> shard.path("shard").asText().equals(MetadataShard.ID.value())))
                .forEachOrdered(this::adoptShard);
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

    private void adoptShard(JsonNode found) {
        ShardDescriptor shard = DescriptorJson.readDescriptor(found);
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
        if (found.has("roster")) {
            Optional<ObjectNode> stored = metadata.get(RosterJson.key(shard));
            ReplicaRoster roster = RosterJson.read(found.get("roster"));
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
                        Optional.empty());
        put(key, before, record.write());
    }

    /** Returns true if the shard was removed, or is being removed. */
    public static boolean isRemoved(ShardRecord record) {
        return record.state() == ShardRecord.State.REMOVING || record.state() == ShardRecord.State.REMOVED;
    }

    /** Removes nodes from the cluster, even if a shard without a survivor still names them. */
    public void remove(Set<PeerId> lost) {
        metadata.list(NodeRecord.PREFIX).forEach((key, document) -> {
            NodeRecord record = NodeRecord.read(document);
            if (lost.contains(record.peer())) {
                put(key, Optional.of(document), record.remove().write());
            }
        });
    }

    private void put(String key, Optional<ObjectNode> before, ObjectNode after) {
        if (!before.map(ObjectNode::toString).equals(Optional.of(after.toString()))) {
            metadata.replace(key, before, Optional.of(after));
        }
    }
}
