package io.quorate.statemachine.store.replica;

import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.apply.SystemState;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.slot.EntryDetails;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Derives each entry's wall-clock time from its cluster time and the last reading of a leader's clock. A reading is an entry of kind
 * {@link EntryKind#SESSION_TOUCH} without a session, so standbys and archives get it, and readers of earlier releases ignore it.
 *
 * <pre>
 * payload of a reading                    u8 version 1, u64 wall-clock time
 * row "wall1" of {@link Keyspace#SYSTEM}  u64 wall-clock time less cluster time, u64 wall-clock time of the last entry
 * </pre>
 *
 * <p>Readings count from feature level 10, and a log without one has no row. An instance is owned by the thread that applies.
 */
public final class StoredWallClock {
    private static final Bytes KEY = Bytes.utf8("wall1");
    private static final int VERSION = 1;
    private static final int READING_BYTES = 1 + Long.BYTES;

    private final SystemState system;
    private boolean hasReading;
    private long offsetMillis;
    private long latestMillis;
    private boolean changed;

    StoredWallClock(StateStore store, SystemState system) {
        this.system = system;
        store.view(Keyspace.SYSTEM)
                .get(KEY)
                .filter(row -> !system.followed().isCopying())
                .ifPresent(row -> {
                    Decoder in = new Decoder("the wall clock's row", row);
                    hasReading = true;
                    offsetMillis = in.u64();
                    latestMillis = in.u64();
                });
    }

    /** Returns the record with which a leader logs its clock. */
    public static LogRecord reading(long wallMillis) {
        return LogRecord.sessionless(
                EntryKind.SESSION_TOUCH,
                new Encoder(READING_BYTES).u8(VERSION).u64(wallMillis).toBytes());
    }

    public static boolean isReading(LogRecord record) {
        return record.kind() == EntryKind.SESSION_TOUCH
                && record.writer() == 0
                && record.payload().length() == READING_BYTES
                && record.payload().at(0) == VERSION;
    }

    /** Returns the wall-clock time of the entry that is being applied. */
    long millisOf(LogEntry entry) {
        return Math.max(latestMillis, entry.timestampMillis() + offsetMillis);
    }

    /** Returns wall-clock time less cluster time at the last reading, if there was one. */
    OptionalLong offsetMillis() {
        return hasReading ? OptionalLong.of(offsetMillis) : OptionalLong.empty();
    }

    /** Returns the wall-clock time of the last entry, if there was a reading. */
    OptionalLong latestMillis() {
        return hasReading ? OptionalLong.of(latestMillis) : OptionalLong.empty();
    }

    /** Returns what dates the entries from this one on, until the next reading. */
    Optional<EntryDetails.Clock> from(Lsn lsn) {
        return hasReading ? Optional.of(new EntryDetails.Clock(lsn, offsetMillis, latestMillis)) : Optional.empty();
    }

    /** Takes note of an entry of any kind, after its effect. */
    void placed(LogEntry entry) {
        if (isReading(entry.record()) && system.versions().current().featureLevel() >= VersionSupport.OWNERSHIP) {
            if (!hasReading) { // Earlier entries were given their cluster time.
                latestMillis = entry.timestampMillis();
            }
            hasReading = true;
            offsetMillis = entry.payload().longAt(1) - entry.timestampMillis();
        }
        if (hasReading) {
            latestMillis = millisOf(entry);
            changed = true;
        }
    }

    void drain(StateBatch batch) {
        if (changed) {
            batch.put(
                    Keyspace.SYSTEM,
                    KEY,
                    new Encoder(2 * Long.BYTES)
                            .u64(offsetMillis)
                            .u64(latestMillis)
                            .toBytes());
            changed = false;
        }
    }
}
