package io.quorate.statemachine.host;

import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import java.util.Objects;

/**
 * An application's answer to a query.
 *
 * @param applied LSN of the state that all reads of the query saw; a token for a later {@code Session} read
 * @param revision that of the same state; a token for a later {@code After} read
 */
@Stable
public record QueryResult(Lsn applied, Bytes value, long revision) {
    /** An answer from a state whose revision is its LSN. */
    public QueryResult(Lsn applied, Bytes value) {
        this(applied, value, Objects.requireNonNull(applied, "applied").value());
    }

    public QueryResult {
        Objects.requireNonNull(applied, "applied");
        Objects.requireNonNull(value, "value");
    }
}
