package io.quorate.server.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializerBase;
import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpReply;
import io.quorate.wal.log.Bytes;
import java.util.Locale;

/** Writes responses, and reads requests strictly: an unknown, repeated or mistyped field is refused by name. */
final class ApiJson {
    private static final ObjectMapper MAPPER = JsonMapper.builder()
            .defaultPropertyInclusion(
                    JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.NON_NULL))
            .defaultSetterInfo(JsonSetter.Value.forContentNulls(Nulls.FAIL))
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
            .addModule(new SimpleModule().addSerializer(new LowerCaseEnums()))
            .build();

    private ApiJson() {}

    static HttpReply ok(Object body) {
        return reply(200, body);
    }

    static HttpReply reply(int status, Object body) {
        try {
            return HttpReply.of(status, HttpReply.JSON, Bytes.utf8(MAPPER.writeValueAsString(body) + "\n"));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot write " + body.getClass().getSimpleName(), e);
        }
    }

    /** Reads the body into a record, in which absent fields are null. */
    static <T> T read(HttpCall call, Class<T> type) {
        if (!call.header("Content-Type").orElse("").matches("(?i)application/json\\s*(;.*)?")) {
            throw new HttpProblem(415, "UNSUPPORTED_MEDIA_TYPE", "send the body with Content-Type: application/json");
        }
        try {
            JsonNode json = MAPPER.readTree(call.body().utf8());
            if (!json.isObject()) {
                throw HttpProblem.invalid("the body must be a JSON object");
            }
            return MAPPER.treeToValue(json, type);
        } catch (UnrecognizedPropertyException e) {
            throw HttpProblem.invalid(
                    "unknown field '" + e.getPropertyName() + "'; the fields are " + e.getKnownPropertyIds());
        } catch (JsonMappingException e) {
            throw HttpProblem.invalid(
                    e.getPath().isEmpty()
                            ? "the body must be one JSON object"
                            : "field '" + e.getPath().get(0).getFieldName()
                                    + "' has the wrong type or is out of range");
        } catch (JsonProcessingException e) {
            throw HttpProblem.invalid("the body is not valid JSON: " + e.getOriginalMessage());
        }
    }

    /** Jackson's own feature for this depends on the default locale. */
    private static final class LowerCaseEnums extends ToStringSerializerBase {
        private static final long serialVersionUID = 1;

        LowerCaseEnums() {
            super(Enum.class);
        }

        @Override
        public String valueToString(Object value) {
            return ((Enum<?>) value).name().toLowerCase(Locale.ROOT);
        }
    }
}
