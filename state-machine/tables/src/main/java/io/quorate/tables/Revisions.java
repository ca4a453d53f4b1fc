package io.quorate.tables;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.VersionSupport;

/**
 * The revisions that handlers and events get. When rows move to a new shard, receivers still remember the ids of the old shard's events. So
 * in a schema with an outbox, an import lets revisions continue at the wall clock's microseconds, as a restore does. A shard applies fewer
 * entries than that, so they are then above those of every earlier shard.
 */
final class Revisions {
    /** The microseconds of the year 2112. A later clock is ignored, so that revisions stay below 2^53. */
    private static final long LATEST_CLOCK_MILLIS = (1L << 52) / 1000;

    private Revisions() {}

    static long of(LogEntry entry, StateTransaction transaction) {
        return Math.max(
                transaction.revisionOf(entry), offset(transaction) + entry.lsn().value());
    }

    static void beforeImport(Layout layout, LogEntry entry, StateTransaction transaction) {
        if (transaction.featureLevel() >= VersionSupport.OUTCOMES
                && !layout.catalog().outboxes().isEmpty()) {
            long clock = transaction.wallClockMillis(entry);
            if (clock < LATEST_CLOCK_MILLIS && clock * 1000 > of(entry, transaction)) {
                usedUpTo(clock * 1000, entry, transaction);
            }
        }
    }

    /** Lets the revisions of later entries continue after one that is not below this entry's. */
    static void usedUpTo(long revision, LogEntry entry, StateTransaction transaction) {
        long offset = revision - entry.lsn().value();
        transaction.put(StoreKeys.REVISIONS, new TupleWriter().integer(offset).toBytes());
    }

    private static long offset(StateTransaction transaction) {
        return transaction
                .get(StoreKeys.REVISIONS)
                .map(row -> new TupleReader(row).integer())
                .orElse(0L);
    }
}
