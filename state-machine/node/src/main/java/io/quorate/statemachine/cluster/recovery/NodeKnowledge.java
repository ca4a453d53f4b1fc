package io.quorate.statemachine.cluster.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.statemachine.authority.ClusterFacts;
import io.quorate.statemachine.authority.FactsCodec;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.SkipRecord;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.log.Bytes;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Set;

/**
 * What a node knows of the cluster beyond its own replicas. Release 0.2 does not report it.
 *
 * @param contacts the peers in its address book
 * @param removed the peers that its address book lists as removed
 * @param skips what its replicas were told about skipped entries
 * @param settling how long after its restart a running node that it does not know may still take to call it
 */
public record NodeKnowledge(
        List<Peer> contacts, Set<PeerId> removed, ClusterFacts facts, List<SkipRecord> skips, Duration settling) {

    public NodeKnowledge {
        contacts = List.copyOf(contacts);
        removed = Set.copyOf(removed);
        skips = List.copyOf(skips);
    }

    ObjectNode write() {
        ObjectNode node = DescriptorJson.object()
                .put(
                        "facts",
                        Base64.getEncoder()
                                .encodeToString(FactsCodec.encode(facts).toArray()))
                .put("settlingMillis", settling.toMillis());
        node.set("contacts", RecoveryProtocol.array(contacts, DescriptorJson::write));
        node.set("removed", RecoveryProtocol.texts(removed));
        return node.set("skips", RecoveryProtocol.array(skips, SkipRecord::write));
    }

    static NodeKnowledge read(JsonNode node) {
        return new NodeKnowledge(
                RecoveryProtocol.list(node.path("contacts"), DescriptorJson::readPeer),
                RecoveryProtocol.peerIds(node.path("removed")),
                FactsCodec.decode(
                        Bytes.wrap(Base64.getDecoder().decode(node.path("facts").asText()))),
                RecoveryProtocol.list(node.path("skips"), SkipRecord::read),
                Duration.ofMillis(node.path("settlingMillis").asLong()));
    }
}
