package io.quorate.cli.text;

import io.quorate.wal.log.Bytes;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Strict UTF-8 decoding, which never substitutes a character. */
public final class Utf8 {
    private Utf8() {}

    /** The text; empty if the bytes are not valid UTF-8. */
    public static Optional<String> decode(Bytes bytes) {
        try {
            return Optional.of(
                    StandardCharsets.UTF_8.newDecoder().decode(bytes.buffer()).toString());
        } catch (CharacterCodingException e) {
            return Optional.empty();
        }
    }
}
