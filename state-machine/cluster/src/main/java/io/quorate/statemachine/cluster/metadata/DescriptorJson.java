package io.quorate.statemachine.cluster.metadata;

import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Consensus;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.VersionRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The JSON forms of what operators and nodes say to one another. */
public final class DescriptorJson {
    private DescriptorJson() {}

    public static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    public static ObjectNode write(ShardDescriptor descriptor) {
        ObjectNode node = object();
        node.put("cluster", descriptor.cluster().toString());
        node.put("shard", descriptor.shard().value());
        node.put("generation", descriptor.generation().value());
        node.put("application", descriptor.application());
        node.put("applyVersion", descriptor.applyVersion());
        node.put("standby", descriptor.standby());
        node.putArray("peers");
        descriptor.peers().forEach(peer -> node.withArray("/peers").add(write(peer)));
        return putConsensus(node, descriptor.consensus());
    }

    /** Adds {@code consensus} and {@code consensusOptions}. Raft adds nothing, so its documents are those of earlier builds. */
    public static ObjectNode putConsensus(ObjectNode node, Consensus consensus) {
        if (!consensus.equals(Consensus.RAFT)) {
            node.put("consensus", consensus.engine());
        }
        if (!consensus.options().isEmpty()) {
            consensus.options().forEach(node.putObject("consensusOptions")::put);
        }
        return node;
    }

    /** Reads what {@link #putConsensus} added; an absent engine is Raft. */
    public static Consensus readConsensus(JsonNode node) {
        String engine = node.has("consensus") ? text(node, "consensus") : Consensus.RAFT.engine();
        JsonNode given = node.path("consensusOptions");
        if (!given.isMissingNode() && !given.isObject()) {
            throw new AdminException("INVALID", "field 'consensusOptions' is not an object: " + given);
        }
        Map<String, String> options = new TreeMap<>();
        given.propertyNames().forEach(name -> options.put(name, text(given, name)));
        return parse(() -> new Consensus(engine, options).checked());
    }

    public static ObjectNode write(Peer peer) {
        return object().put("id", peer.id().toString())
                .put("address", peer.address())
                .put("role", peer.role().name());
    }

    public static ShardDescriptor readDescriptor(JsonNode node) {
        List<Peer> peers = new ArrayList<>();
        node.path("peers").forEach(peer -> peers.add(readPeer(peer)));
        return parse(() -> new ShardDescriptor(
                ClusterId.parse(text(node, "cluster")),
                new ShardId(text(node, "shard")),
                new Generation(node.path("generation").asLong(0)),
                text(node, "application"),
                node.path("applyVersion").asInt(1),
                node.path("standby").asBoolean(false),
                peers,
                readConsensus(node)));
    }

    public static Peer readPeer(JsonNode node) {
        return parse(() ->
                new Peer(PeerId.parse(text(node, "id")), text(node, "address"), Role.valueOf(text(node, "role"))));
    }

    public static ObjectNode write(VersionRange range) {
        return object().put("oldest", range.oldest()).put("newest", range.newest());
    }

    public static VersionRange readRange(JsonNode node) {
        return parse(() -> new VersionRange(version(node, "oldest"), version(node, "newest")));
    }

    private static int version(JsonNode node, String field) {
        JsonNode version = node.path(field);
        if (!version.isIntegralNumber() || !version.canConvertToInt()) {
            throw new AdminException("INVALID", "field '" + field + "' is missing or no version: " + version);
        }
        return version.intValue();
    }

    /** A text that must be there. */
    public static String text(JsonNode node, String field) {
        return Optional.ofNullable(node.get(field))
                .filter(JsonNode::isString)
                .map(JsonNode::asString)
                .orElseThrow(() -> new AdminException("INVALID", "field '" + field + "' is missing or no text"));
    }

    /** Runs what refuses bad values, and names the refusal. */
    public static <T> T parse(java.util.function.Supplier<T> reader) {
        try {
            return reader.get();
        } catch (IllegalArgumentException | CorruptFormatException e) {
            throw new AdminException("INVALID", e.getMessage(), e);
        }
    }
}
