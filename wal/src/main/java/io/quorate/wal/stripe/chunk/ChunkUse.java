package io.quorate.wal.stripe.chunk;

import java.util.Arrays;
import java.util.Locale;

/** Which chunks a node is given. What it has is read and repaired whatever this says. */
public enum ChunkUse {
    /** Any. */
    NORMAL,
    /** None of new objects; a rebuild takes it before others that are as far from the object's zones. */
    SPARE,
    /** None, and a rebuild moves those that it has to others. */
    NONE;

    /** @throws IllegalArgumentException if it is not what {@link #toString} gives for one */
    public static ChunkUse parse(String text) {
        return Arrays.stream(values())
                .filter(use -> use.toString().equals(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("'" + text + "' is not normal, spare or none"));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
