package com.example.trending;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.statemachine.app.Codec;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.util.Optional;

/** Encodes a type as JSON. It has a mapper of its own, so that Spring's settings cannot change the format of the log. */
record JsonCodec<T>(Class<T> type) implements Codec<T> {

    private static final ObjectMapper JSON = new ObjectMapper();

    @Override
    public Bytes encode(T value) {
        return Bytes.utf8(JSON.valueToTree(value).toString());
    }

    @Override
    public T decode(Bytes bytes) {
        try {
            return Optional.ofNullable(JSON.readValue(bytes.toArray(), type))
                    .orElseThrow(() -> new IOException("the value is null"));
        } catch (IOException e) {
            throw new IllegalArgumentException("not a " + type.getSimpleName(), e);
        }
    }
}
