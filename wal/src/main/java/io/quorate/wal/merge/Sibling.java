package io.quorate.wal.merge;

import io.quorate.wal.log.Bytes;
import java.util.Objects;

/**
 * One of the concurrent values of a key.
 *
 * @param value may be empty
 * @param dot the write that stored it
 * @param stamp the writer's hybrid logical clock; see {@link KeyState#timeMillis}
 */
public record Sibling(Bytes value, Dot dot, long stamp) {
    public Sibling {
        Objects.requireNonNull(value, "value");
        Objects.requireNonNull(dot, "dot");
    }
}
