package io.quorate.tables.keys;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.wire.Catalog;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.VersionSupport;

/**
 * The revisions that handlers and events get. When a key moves to a new shard, others still remember the old shard's numbers. So an import lets
 * revisions continue at the wall clock's microseconds, as a restore does, and the revisions of events always follow that clock. A shard applies
 * fewer entries than that, so they are above those of every earlier shard.
 */
public final class Revisions {
    /** The microseconds of the year 2112. A later clock is ignored, so that revisions stay below 2^53. */
    private static final long LATEST_CLOCK_MILLIS = (1L << 52) / 1000;

    private Revisions() {}

    public static long of(LogEntry entry, StateTransaction transaction) {
        return Math.max(
                transaction.revisionOf(entry),
                stored(StoreKeys.REVISIONS, transaction) + entry.lsn().value());
    }

    public static void beforeImport(Catalog catalog, LogEntry entry, StateTransaction transaction) {
        int level = catalog.outboxes().isEmpty() ? VersionSupport.SERVICES : VersionSupport.MESSAGES;
        if (transaction.featureLevel() >= level) {
            long clock = transaction.wallClockMillis(entry);
            if (clock < LATEST_CLOCK_MILLIS && clock * 1000 > of(entry, transaction)) {
                usedUpTo(clock * 1000, entry, transaction);
            }
        }
    }

    /** Returns the revision for the events of a command that has this one. */
    public static long ofEvents(long revision, LogEntry entry, StateTransaction transaction) {
        if (transaction.featureLevel() < VersionSupport.SERVICES) {
            return revision;
        }
        long clock = transaction.wallClockMillis(entry);
        long rising = Math.max(revision, stored(StoreKeys.LAST_EVENT, transaction) + 1);
        return clock < LATEST_CLOCK_MILLIS ? Math.max(rising, clock * 1000) : rising;
    }

    public static void emitted(long revision, StateTransaction transaction) {
        if (transaction.featureLevel() >= VersionSupport.SERVICES) {
            transaction.put(
                    StoreKeys.LAST_EVENT, new TupleWriter().integer(revision).toBytes());
        }
    }

    /** Lets the revisions of later entries continue after one that is not below this entry's. */
    public static void usedUpTo(long revision, LogEntry entry, StateTransaction transaction) {
        long offset = revision - entry.lsn().value();
        transaction.put(StoreKeys.REVISIONS, new TupleWriter().integer(offset).toBytes());
    }

    private static long stored(Bytes key, StateTransaction transaction) {
        return transaction.get(key).map(row -> new TupleReader(row).integer()).orElse(0L);
    }
}
