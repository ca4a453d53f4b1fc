package io.quorate.wal.recovery;

import java.util.List;
import java.util.Optional;

/**
 * What can be read of a replica, damaged or not.
 *
 * @param damaged whether it is closed because of damage
 * @param start where a state can be built from; empty for a witness, and if its record of skipped entries is damaged
 */
public record ReadableLog(boolean damaged, Optional<Start> start, List<CombinedLog.Span> spans) {

    /** The position of the newest intact checkpoint; the index is -1 for the empty state. */
    public record Start(long epoch, long index) {}

    public ReadableLog {
        spans = List.copyOf(spans);
    }
}
