package io.quorate.tests.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.replica.EntryJournal;
import io.quorate.statemachine.store.replica.EntryVerdicts;
import io.quorate.statemachine.store.replica.LogBeginning;
import io.quorate.statemachine.store.replica.ReplicaStateMachine;
import io.quorate.statemachine.store.replica.StoreEntryApplier;
import io.quorate.statemachine.store.replica.StoredWallClock;
import io.quorate.tests.kit.ApplicationCheck;
import io.quorate.tests.kit.MemoryStateStores;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShippedEntries;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The wall-clock time that an application sees is a function of the entries, however they reach it. */
class WallClockApplyTest {
    private static final UUID GROUP = new UUID(1, 2);
    private static final Bytes ROW = Bytes.utf8("wall1");
    private static final LogRecord COMMAND = LogRecord.sessionless(EntryKind.USER, Bytes.EMPTY);

    /** The clock is 900 ahead, then goes back by 500, and then jumps forward. */
    private static final List<LogEntry> LOG = List.of(
            entry(1, 90, COMMAND),
            entry(2, 100, StoredWallClock.reading(1000)),
            entry(3, 100, COMMAND),
            entry(4, 200, COMMAND),
            entry(5, 300, StoredWallClock.reading(700)),
            entry(6, 300, COMMAND),
            entry(7, 800, COMMAND),
            entry(8, 810, StoredWallClock.reading(9000)),
            entry(9, 815, COMMAND));

    private static final List<Long> TIMES = List.of(90L, 1000L, 1100L, 1100L, 1200L, 9005L);

    @TempDir
    Path directory;

    private final List<Long> seen = new ArrayList<>();
    private final List<Long> ahead = new ArrayList<>();

    private final class Dating implements Application {
        @Override
        public String name() {
            return "dating";
        }

        @Override
        public boolean usesWallClock() {
            return true;
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction state) {
            seen.add(state.wallClockMillis(entry));
            ahead.add(state.wallClockMillis(entry) - entry.timestampMillis());
            return ApplyResult.of(Bytes.utf8(Long.toString(state.wallClockMillis(entry))));
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return query;
        }
    }

    private static LogEntry entry(long lsn, long millis, LogRecord record) {
        return new LogEntry(new Lsn(lsn), 1, millis, record);
    }

    private StateStore store() {
        return new MemoryStateStores().open(directory, Optional.empty());
    }

    /** Applies a record on a replica that has just been opened. */
    private ReplicaStateMachine commit(StateStore store, int level, boolean standby, long millis, LogRecord record) {
        ReplicaStateMachine replica = new ReplicaStateMachine(
                store,
                new Dating(),
                SessionLimits.FEATURE_LEVEL_1,
                new LogBeginning(new LogVersions(level, 1), GROUP, standby),
                EntryVerdicts.NONE,
                EntryJournal.NONE);
        replica.apply(
                1,
                store.position().index() + 1,
                new EntryBatch(new ClusterId(GROUP), Generation.FIRST, millis, List.of(record)));
        replica.commit();
        return replica;
    }

    private static String hex(Bytes bytes) {
        return HexFormat.of().formatHex(bytes.toArray());
    }

    @Test
    void itFollowsTheReadingsOverRestartsAndStandsStillRatherThanGoBack() {
        StateStore store = store();
        LOG.forEach(entry -> commit(store, VersionSupport.OWNERSHIP, false, entry.timestampMillis(), entry.record()));

        assertThat(seen).isEqualTo(TIMES);
        assertThat(hex(LOG.get(1).payload())).isEqualTo("0100000000000003e8");
        assertThat(store.view(Keyspace.SYSTEM).get(ROW).map(WallClockApplyTest::hex))
                .contains("0000000000001ffe000000000000232d");
    }

    @Test
    void aReplicaKnowsTheTimeAtWhichItsDatesStandStill() {
        StateStore store = store();
        int level = VersionSupport.OWNERSHIP;
        assertThat(commit(store, level, false, 90, COMMAND).wallClockMillis()).isEmpty();
        commit(store, level, false, 100, StoredWallClock.reading(9000));
        assertThat(commit(store, level, false, 200, StoredWallClock.reading(1000))
                        .wallClockMillis())
                .hasValue(9000);
    }

    @Test
    void aStandbySeesTheTimesOfItsPrimary() {
        Bytes shipped = new ShippedEntries(LogHistory.of(GROUP), 0, LOG).encode(Compression.NONE);
        commit(store(), VersionSupport.OWNERSHIP, true, 77_777, LogRecord.sessionless(EntryKind.SHIPPED, shipped));

        assertThat(seen).isEqualTo(TIMES);
    }

    @Test
    void anApplierOfEntriesSeesThemToo() {
        StateStore store = store();
        LogVersions versions = new LogVersions(VersionSupport.OWNERSHIP, 1);
        LOG.forEach(entry -> new StoreEntryApplier(store, new Dating(), SessionLimits.FEATURE_LEVEL_1, versions)
                .apply(List.of(entry)));

        assertThat(seen).isEqualTo(TIMES);
    }

    @Test
    void belowLevelTenAReadingChangesNothing() {
        StateStore store = store();
        LOG.forEach(entry -> commit(store, VersionSupport.EMBEDDING, false, entry.timestampMillis(), entry.record()));

        assertThat(ahead).containsOnly(0L);
        assertThat(store.view(Keyspace.SYSTEM).get(ROW)).isEmpty();
    }

    @Test
    void theKitSuppliesARepeatableTimeThatIsNotClusterTime() {
        ApplicationCheck.of(Dating::new, random -> Bytes.EMPTY)
                .histories(1, 40)
                .otherJvms(0)
                .check();

        assertThat(ahead).anyMatch(millis -> millis > 0);
    }
}
