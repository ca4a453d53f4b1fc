package io.quorate.statemachine.client.json;

import io.quorate.statemachine.client.net.library.Library;
import java.io.IOException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonFactoryBuilder;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The source of JSON mappers and factories. They have the defaults and limits of Jackson 2, which define the stored formats and
 * the answers: fields keep the order of their declaration, an enum is its name, and an unknown field is refused.
 */
public final class Json {
    public static final JsonMapper MAPPER;

    private static final int MAX_DEPTH = 1000;
    private static final int MAX_STRING_CHARS = 20_000_000;

    static {
        Library.JACKSON.checkForClient();
        MAPPER = mapper().build();
    }

    private Json() {}

    public static JsonMapper.Builder mapper() {
        return JsonMapper.builder(factory().build()).configureForJackson2();
    }

    public static JsonFactoryBuilder factory() {
        return JsonFactory.builder()
                .configureForJackson2()
                // A table of field names would keep those of every request. Without it, parse text: bytes that are
                // not UTF-8 would be replaced, and not refused.
                .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(MAX_DEPTH)
                        .maxStringLength(MAX_STRING_CHARS)
                        .build())
                .streamWriteConstraints(StreamWriteConstraints.builder()
                        .maxNestingDepth(MAX_DEPTH)
                        .build());
    }

    /** Returns why a text was refused, without Jackson's description of its source. */
    public static String reason(JacksonException refusal) {
        return refusal.getOriginalMessage().replaceFirst(" \\([^(]*\\[Source: .*", "");
    }

    /**
     * Parses a text. Jackson's own exceptions are unchecked, so a caller could overlook them.
     *
     * @throws IOException if the text is not JSON
     */
    public static JsonNode parse(String text) throws IOException {
        try {
            return MAPPER.readTree(text);
        } catch (JacksonException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** @throws IOException if the text is not JSON, or does not fit the type */
    public static <T> T parse(String text, Class<T> type) throws IOException {
        try {
            return MAPPER.readValue(text, type);
        } catch (JacksonException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
