package io.quorate.statemachine.cluster.metadata;

import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Consensus;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.VersionRange;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The JSON forms of engines and version ranges, which are read more strictly than {@link AdminJson} reads a record. */
public final class DescriptorJson {
    private DescriptorJson() {}

    public static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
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
    private static String text(JsonNode node, String field) {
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
