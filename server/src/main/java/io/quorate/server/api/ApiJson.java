package io.quorate.server.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpReply;
import io.quorate.statemachine.client.json.Json;
import io.quorate.wal.io.TextInput;
import io.quorate.wal.log.Bytes;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializerBase;
import tools.jackson.databind.type.LogicalType;

/** Writes responses, and reads requests strictly: an unknown, repeated or mistyped field is refused by name. */
final class ApiJson {
    private static final JsonMapper MAPPER = Json.mapper()
            .changeDefaultPropertyInclusion(
                    _ -> JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.NON_NULL))
            .changeDefaultNullHandling(_ -> JsonSetter.Value.forContentNulls(Nulls.FAIL))
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
            .addModule(new SimpleModule().addSerializer(new LowerCaseEnums()))
            .build();

    /** A number is not accepted as data, because its text would change: 1.10 would be stored as 1.1. */
    static final ObjectMapper DATA_MAPPER = MAPPER.rebuild()
            .withCoercionConfig(
                    LogicalType.Textual,
                    text -> text.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                            .setCoercion(CoercionInputShape.Float, CoercionAction.Fail)
                            .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail))
            .build();

    private static final Pattern JSON_TYPE = Pattern.compile("(?i)application/json\\s*(;.*)?");

    private ApiJson() {}

    static HttpReply ok(Object body) {
        return reply(200, body);
    }

    static HttpReply reply(int status, Object body) {
        try {
            return HttpReply.of(status, HttpReply.JSON, Bytes.utf8(MAPPER.writeValueAsString(body) + "\n"));
        } catch (JacksonException e) {
            throw new IllegalStateException("cannot write " + body.getClass().getSimpleName(), e);
        }
    }

    /** Reads the body into a record, in which absent fields are null. */
    static <T> T read(HttpCall call, Class<T> type) {
        return read(call, type, MAPPER);
    }

    /** As {@link #read(HttpCall, Class)}, for a body that holds keys and values. */
    static <T> T readData(HttpCall call, Class<T> type) {
        return read(call, type, DATA_MAPPER);
    }

    private static <T> T read(HttpCall call, Class<T> type, ObjectMapper mapper) {
        requireJson(call);
        return decode(call.body(), type, mapper);
    }

    static void requireJson(HttpCall call) {
        if (!JSON_TYPE.matcher(call.header("Content-Type").orElse("")).matches()) {
            throw new HttpProblem(415, "UNSUPPORTED_MEDIA_TYPE", "send the body with Content-Type: application/json");
        }
    }

    static <T> T decode(Bytes body, Class<T> type, ObjectMapper mapper) {
        String text = ByteEncoding.strictUtf8(body).orElseThrow(() -> HttpProblem.invalid("the body is not UTF-8"));
        String json = TextInput.withoutMarks(text);
        try (JsonParser parser = mapper.createParser(json)) {
            JsonLimits.check(parser);
            return mapper.readValue(json, type);
        } catch (UnrecognizedPropertyException e) {
            throw HttpProblem.invalid(
                    "unknown field '" + e.getPropertyName() + "'; the fields are " + e.getKnownPropertyIds());
        } catch (JacksonException e) {
            if (!e.getPath().isEmpty()) {
                throw HttpProblem.invalid("field '" + fieldOf(e) + "' has the wrong type or is out of range");
            }
            throw HttpProblem.invalid(
                    e instanceof DatabindException
                            ? "the body must be one JSON object"
                            : "the body is not valid JSON: " + Json.reason(e));
        }
    }

    private static String fieldOf(JacksonException failure) {
        return failure.getPath().stream()
                .map(JacksonException.Reference::getPropertyName)
                .filter(Objects::nonNull)
                .collect(Collectors.joining("."));
    }

    /** Jackson's own feature for this depends on the default locale. */
    private static final class LowerCaseEnums extends ToStringSerializerBase {
        LowerCaseEnums() {
            super(Enum.class);
        }

        @Override
        public String valueToString(Object value) {
            return ((Enum<?>) value).name().toLowerCase(Locale.ROOT);
        }
    }
}
