package io.quorate.statemachine.cluster.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.topology.PeerId;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.StreamSupport;

/** The operations of a recovery, in the order of their use. Each may be repeated. */
public final class RecoveryProtocol {
    /** {@code {lost: [node]}}: answers with a {@link NodeInventory}. */
    public static final String INVENTORY = "recovery.inventory";

    /** {@code {lost: [peer id], intent}}: fences the lost peers, and stores a {@link RecoveryIntent}. */
    public static final String DECLARE = "recovery.declare";

    /** {@code {next, others: [address]}}: seals a first state. Answers with {@code lsn}, {@code index} and {@code unused}, unless it is in use. */
    public static final String SEAL = "recovery.seal";

    /** {@code {next, lsn, merged?, index?}}: notes whether the log was merged, sets aside the chunks of lost entries, and counts those {@code files}. */
    public static final String SET_ASIDE = "recovery.setAside";

    /** {@code {next}}: bootstraps the next generation on the sealed state. */
    public static final String BEGIN = "recovery.begin";

    /** {@code {nodes: [peer], shards: [descriptor with roster?], skips?}}: see {@link MetadataRepair#adopt}. */
    public static final String ADOPT = "recovery.adopt";

    /** {@code {lost: [peer id], nodes?: [peer]}}: removes the lost nodes from the metadata. */
    public static final String REMOVE = "recovery.remove";

    /** {@code {intent}}: takes the replaced replicas off the node, and forgets that intent. */
    public static final String FINISH = "recovery.finish";

    private RecoveryProtocol() {}

    public static <T> ArrayNode array(Collection<T> values, Function<T, JsonNode> writer) {
        return JsonNodeFactory.instance
                .arrayNode()
                .addAll(values.stream().map(writer).toList());
    }

    public static ArrayNode texts(Collection<?> values) {
        return array(values, value -> JsonNodeFactory.instance.textNode(value.toString()));
    }

    public static <T> List<T> list(JsonNode array, Function<JsonNode, T> reader) {
        return DescriptorJson.parse(() ->
                StreamSupport.stream(array.spliterator(), false).map(reader).toList());
    }

    public static Set<PeerId> peerIds(JsonNode array) {
        return Set.copyOf(list(array, id -> PeerId.parse(id.asText())));
    }
}
