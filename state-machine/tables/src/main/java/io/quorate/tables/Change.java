package io.quorate.tables;

import io.quorate.topology.api.Stable;
import java.util.Optional;

/**
 * An event of a {@linkplain Table#changes captured table}. A copy stays equal to the table if it stores each {@code after} in place of any row with
 * the same key, deletes the row of each {@link Kind#DELETE}, and begins again at a {@link Kind#RESET}.
 *
 * @param key the row's routing key, as text
 * @param before the row before an update or a deletion. An update lacks it if both rows together exceed 8 MiB
 * @param after the row after an insert or an update, or an existing row
 * @param <R> the row
 */
@Stable
public record Change<R extends Record>(String key, Kind kind, Optional<R> before, Optional<R> after) {
    /** What has happened. */
    public enum Kind {
        INSERT,
        UPDATE,
        DELETE,
        /** The row is in the table. Each row comes in this way when the capture begins, after a backfill, and on request. */
        EXISTING,
        /**
         * The copy may have rows that the table lacks, for example because a shard was restored. Delete all rows of the copy, and after that call
         * {@link TableClient#resendRows}.
         */
        RESET
    }
}
