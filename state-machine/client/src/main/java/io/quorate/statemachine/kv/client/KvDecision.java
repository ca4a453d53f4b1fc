package io.quorate.statemachine.kv.client;

import io.quorate.statemachine.kv.KvResult;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Lsn;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * What became of a conditional write.
 *
 * @param lsn at which it was decided
 * @param failure the first condition that did not hold, with what its key held; empty if all did and everything was written
 * @param missing voters that a concern above MAJORITY waited for in vain; it is decided all the same
 * @param version that of what it wrote, as {@link KvWritten#version}
 */
@Stable
public record KvDecision(Lsn lsn, Optional<KvResult.Failed> failure, Set<String> missing, long version) {
    public KvDecision {
        Objects.requireNonNull(lsn, "lsn");
        Objects.requireNonNull(failure, "failure");
        missing = Set.copyOf(missing);
    }

    /** Returns the write, unless a condition failed. */
    public Optional<KvWritten> written() {
        return done()
                ? Optional.of(new KvWritten(Optional.of(lsn), missing, Optional.empty(), Optional.of(version)))
                : Optional.empty();
    }

    /** True if the conditions held and everything was written. */
    public boolean done() {
        return failure.isEmpty();
    }
}
