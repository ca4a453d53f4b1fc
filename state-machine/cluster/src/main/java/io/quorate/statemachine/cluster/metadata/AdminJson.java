package io.quorate.statemachine.cluster.metadata;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.node.POJONode;
import tools.jackson.databind.type.LogicalType;
import tools.jackson.databind.util.NameTransformer;

/**
 * Binds the records of the metadata and of the admin protocol to JSON.
 * Unknown fields are ignored. An absent or null field reads as zero, false, an empty
 * collection or an empty {@link Optional}; a field of any other type is required. An empty {@code Optional} is not written.
 */
public final class AdminJson {
    /** Marks a text that reads as empty if it is absent. */
    @Retention(RetentionPolicy.RUNTIME)
    @JacksonAnnotationsInside
    @JsonSetter(nulls = Nulls.AS_EMPTY)
    public @interface OrEmpty {}

    /** Marks an {@link Optional} that is written as null if it is empty. */
    @Retention(RetentionPolicy.RUNTIME)
    @JacksonAnnotationsInside
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public @interface OrNull {}

    /** Marks a field that is not written if it is zero, false or empty. */
    @Retention(RetentionPolicy.RUNTIME)
    @JacksonAnnotationsInside
    @JsonSetter(nulls = Nulls.AS_EMPTY)
    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    public @interface IfSet {}

    private static final ObjectMapper MAPPER = Json.mapper()
            .addModule(new ValueBindings().module().setDeserializerModifier(new UnwrappedFields()))
            .changeDefaultPropertyInclusion(
                    _ -> JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
            .withConfigOverride(
                    Optional.class,
                    type -> type.setIncludeAsProperty(JsonInclude.Value.construct(JsonInclude.Include.NON_EMPTY, null)))
            .withCoercionConfig(
                    LogicalType.Textual,
                    text -> List.of(CoercionInputShape.Integer, CoercionInputShape.Float, CoercionInputShape.Boolean)
                            .forEach(shape -> text.setCoercion(shape, CoercionAction.Fail)))
            .changeDefaultVisibility(visible -> visible.withIsGetterVisibility(JsonAutoDetect.Visibility.NONE))
            .enable(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
            .annotationIntrospector(new AbsentFields())
            .build();

    private AdminJson() {}

    /** Returns the JSON form of a record, or of a list of records. */
    public static <T extends JsonNode> T write(Object value) {
        return MAPPER.valueToTree(value);
    }

    /** Returns a handler's reply for {@link #encode}. A reply of the type {@link Bytes} is sent as it is, because Base64 is slow. */
    public static JsonNode reply(Object value) {
        return value instanceof Bytes ? new POJONode(value) : write(value);
    }

    /** Returns the bytes to send for a {@link #reply}. */
    public static Bytes encode(JsonNode reply) {
        return reply instanceof POJONode raw ? (Bytes) raw.getPojo() : Bytes.utf8(reply.toString());
    }

    /** Returns the tree that parsing the value's JSON gives, in which a small {@code long} is an integer node. */
    public static JsonNode asReceived(Object value) {
        try {
            return MAPPER.readTree(MAPPER.writeValueAsString(value));
        } catch (JacksonException e) {
            throw new IllegalStateException("cannot be written as JSON: " + value, e);
        }
    }

    /** @throws AdminException {@code INVALID}, naming the field, if the JSON does not fit the type */
    public static <T> T read(JsonNode json, Class<T> type) {
        try {
            return MAPPER.treeToValue(json.isMissingNode() || json.isNull() ? MAPPER.createObjectNode() : json, type);
        } catch (JacksonException e) {
            throw e.getCause() instanceof AdminException refusal
                    ? refusal
                    : new AdminException(AdminError.INVALID, describe(e), e);
        }
    }

    private static String describe(JacksonException failure) {
        if (failure.getCause() instanceof IllegalArgumentException refusal) {
            return refusal.getMessage();
        }
        if (failure.getPath().isEmpty()) {
            return "a JSON object is expected: " + failure.getOriginalMessage();
        }
        String field = failure.getPath().stream()
                .map(JacksonException.Reference::getPropertyName)
                .filter(Objects::nonNull)
                .collect(Collectors.joining("."));
        return "field '" + field + "' "
                + (failure instanceof MismatchedInputException mismatch && mismatch.getTargetType() != null
                        ? "is missing or " + ValueBindings.describeMismatch(mismatch.getTargetType())
                        : "is invalid: " + failure.getOriginalMessage());
    }

    private static final class AbsentFields extends JacksonAnnotationIntrospector {
        private static final long serialVersionUID = 1;

        @Override
        public NameTransformer findUnwrappingNameTransformer(MapperConfig<?> config, AnnotatedMember field) {
            // UnwrappedFields reads them.
            return config instanceof DeserializationConfig ? null : super.findUnwrappingNameTransformer(config, field);
        }

        @Override
        public JsonSetter.Value findSetterInfo(MapperConfig<?> config, Annotated field) {
            JavaType type = field.getType();
            boolean optional = field.hasAnnotation(JsonSetter.class)
                    || type.isPrimitive()
                    || type.isContainerType()
                    || type.hasRawClass(Optional.class)
                    || type.hasRawClass(Lsn.class);
            return JsonSetter.Value.construct(optional ? Nulls.AS_EMPTY : Nulls.FAIL, Nulls.FAIL);
        }
    }
}
