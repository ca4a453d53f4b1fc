package io.quorate.statemachine.node.ops;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;

/** Converts the records of admin operations to JSON and back. Fields that a later build adds are ignored. */
public final class RecordJson {
    private static final ObjectMapper JSON =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private RecordJson() {}

    public static ObjectNode encode(Record message) {
        return JSON.valueToTree(message);
    }

    public static <T extends Record> T decode(JsonNode json, Class<T> type) {
        return DescriptorJson.parse(() -> JSON.convertValue(json, type));
    }
}
