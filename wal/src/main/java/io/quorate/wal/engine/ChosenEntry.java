package io.quorate.wal.engine;

import io.quorate.wal.log.Bytes;
import java.util.Optional;

/**
 * A committed entry.
 *
 * @param epoch a function of the committed log alone, so that all replicas agree on it; it is part of the checksums of the shard's entries
 * @param index its position in the engine's log
 * @param payload what was proposed; empty for an entry of the engine's own, such as a no-op or a configuration
 * @param proposal present on the replica that proposed the payload, unless it has failed the proposal
 */
public record ChosenEntry(long epoch, long index, Bytes payload, Optional<Proposal> proposal) {
    /** An entry for which no proposal waits. */
    public ChosenEntry(long epoch, long index, Bytes payload) {
        this(epoch, index, payload, Optional.empty());
    }
}
