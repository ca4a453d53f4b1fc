package com.example.trending;

import io.quorate.statemachine.app.Codec;
import io.quorate.wal.log.Bytes;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Encodes a type as JSON. It has a mapper of its own, so that Spring's settings cannot change the format of the log. */
record JsonCodec<T>(Class<T> type) implements Codec<T> {

    // Stored values must always be read in the same way, and these defaults are those that wrote them.
    private static final JsonMapper JSON =
            JsonMapper.builderWithJackson2Defaults().build();

    @Override
    public Bytes encode(T value) {
        return Bytes.utf8(JSON.valueToTree(value).toString());
    }

    @Override
    public T decode(Bytes bytes) {
        try {
            return Optional.ofNullable(JSON.readValue(bytes.toArray(), type))
                    .orElseThrow(() -> new IllegalArgumentException("not a " + type.getSimpleName() + ", but null"));
        } catch (JacksonException e) {
            throw new IllegalArgumentException("not a " + type.getSimpleName(), e);
        }
    }
}
