package io.quorate.failover.backup;

import java.util.function.LongConsumer;

/** Hears how a backup, a check or a restore progresses. The texts are for people, and may be reworded. */
public interface BackupListener {
    /** Ignores everything. */
    BackupListener NONE = new BackupListener() {};

    /** A step begins. */
    default void step(String description) {}

    /** A step of a known size begins. */
    default void step(String description, long sizeBytes) {
        step(description);
    }

    /**
     * Returns a receiver for the number of bytes that the current step has handled so far.
     *
     * @param verb what the step does with the bytes, such as "copied"
     */
    default LongConsumer bytes(String verb) {
        return total -> {};
    }

    /** Reports each of the result's {@linkplain BackupResult#warnings warnings} as it arises. */
    default void warning(String text) {}
}
