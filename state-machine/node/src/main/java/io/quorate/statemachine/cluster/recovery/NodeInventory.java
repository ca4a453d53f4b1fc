package io.quorate.statemachine.cluster.recovery;

import static io.quorate.statemachine.cluster.recovery.RecoveryProtocol.array;
import static io.quorate.statemachine.cluster.recovery.RecoveryProtocol.list;
import static io.quorate.statemachine.cluster.recovery.RecoveryProtocol.peerIds;
import static io.quorate.statemachine.cluster.recovery.RecoveryProtocol.texts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.RosterJson;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.topology.quorum.VoterSets;
import io.quorate.wal.engine.ReplicaRoster;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.recovery.LogExtent;
import io.quorate.wal.recovery.SurvivingReplica;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What one node knows without any leader.
 *
 * @param metadata as its own log of the metadata shard has it, which may be out of date
 * @param fenced the peers that recoveries have declared lost
 * @param reachable the peers that the caller takes for lost, but that answer this node
 */
public record NodeInventory(
        List<SurvivingReplica> replicas,
        Map<ShardId, ReplicaRoster> rosters,
        Records metadata,
        Set<PeerId> fenced,
        Set<PeerId> reachable,
        RecoveryIntent intent,
        Optional<NodeKnowledge> knowledge) {
    /** The metadata's documents. */
    public record Records(List<NodeRecord> nodes, List<ShardRecord> shards) {
        public static final Records NONE = new Records(List.of(), List.of());
    }

    public ObjectNode write() {
        ObjectNode node = DescriptorJson.object();
        node.set("replicas", array(replicas, NodeInventory::writeReplica));
        rosters.forEach(
                (shard, roster) -> node.withObjectProperty("rosters").set(shard.value(), RosterJson.write(roster)));
        node.set("nodes", array(metadata.nodes(), NodeRecord::write));
        node.set("shards", array(metadata.shards(), ShardRecord::write));
        node.set("fenced", texts(fenced));
        node.set("reachable", texts(reachable));
        knowledge.ifPresent(known -> node.set("knowledge", known.write()));
        return node.set("intent", intent.write());
    }

    public static NodeInventory read(JsonNode node) {
        return new NodeInventory(
                list(node.path("replicas"), NodeInventory::readReplica),
                node.path("rosters").properties().stream()
                        .collect(Collectors.toMap(
                                field -> new ShardId(field.getKey()), field -> RosterJson.read(field.getValue()))),
                new Records(
                        list(node.path("nodes"), NodeRecord::read),
                        list(node.path("shards"), shard -> ShardRecord.read((ObjectNode) shard))),
                peerIds(node.path("fenced")),
                peerIds(node.path("reachable")),
                RecoveryIntent.read(node.path("intent")),
                Optional.ofNullable(node.get("knowledge")).map(NodeKnowledge::read));
    }

    private static JsonNode writeReplica(SurvivingReplica replica) {
        ObjectNode node = DescriptorJson.object()
                .put("peer", replica.peer().toString())
                .put("open", replica.open())
                .put("first", replica.log().first())
                .put("last", replica.log().last())
                .put("lastEpoch", replica.log().lastEpoch())
                .put("committed", replica.log().committed())
                .put("appliedIndex", replica.appliedIndex())
                .put("appliedLsn", replica.appliedLsn().value());
        node.set("shard", DescriptorJson.write(replica.shard()));
        node.set("members", array(replica.members(), DescriptorJson::write));
        replica.voters().ifPresent(voters -> {
            node.set("voters", texts(voters.current()));
            node.set("previousVoters", texts(voters.previous()));
        });
        return node.set("slots", texts(replica.slots()));
    }

    private static SurvivingReplica readReplica(JsonNode node) {
        return new SurvivingReplica(
                PeerId.parse(node.path("peer").asText()),
                DescriptorJson.readDescriptor(node.path("shard")),
                node.path("open").asBoolean(),
                list(node.path("members"), DescriptorJson::readPeer),
                Optional.ofNullable(node.get("voters"))
                        .map(voters -> new VoterSets<>(peerIds(voters), peerIds(node.path("previousVoters")))),
                new LogExtent(
                        node.path("first").asLong(),
                        node.path("last").asLong(),
                        node.path("lastEpoch").asLong(),
                        node.path("committed").asLong()),
                node.path("appliedIndex").asLong(),
                new Lsn(node.path("appliedLsn").asLong()),
                list(node.path("slots"), JsonNode::asText));
    }
}
