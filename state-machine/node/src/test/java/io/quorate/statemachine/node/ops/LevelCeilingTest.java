package io.quorate.statemachine.node.ops;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.replica.StateCopy;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShippedEntries;
import io.quorate.wal.ship.ShippedState;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LevelCeilingTest {
    private static final int NEWEST = VersionSupport.FEATURE_LEVELS.newest();
    private static final ShardId ORDERS = new ShardId("orders");
    private static final LogHistory HISTORY = LogHistory.of(new UUID(1, 2));
    private static final LevelCeiling WITHOUT_METADATA = new LevelCeiling(NEWEST, () -> {
        throw new AdminException("METADATA_UNAVAILABLE", "no leader");
    });

    private static LevelCeiling inClusterAt(int level) {
        return new LevelCeiling(NEWEST, () -> level);
    }

    @ParameterizedTest(name = "cluster {0}, shard {1}, members {2}: {3}")
    @CsvSource({
        "1, 1, 12, 10",
        "9, 1, 12, 10",
        "10, 1, 12, 10",
        "10, 10, 12, 10",
        "11, 1, 12, 11",
        "12, 1, 12, 12",
        "12, 1, 11, 11",
        "10, 11, 12, 11",
        "12, 1, 13, 12",
        "12, 12, 13, 12",
        "13, 12, 13, 13"
    })
    void aShardRisesAboveLevelTenOnlyAsFarAsItsCluster(int cluster, int current, int supported, int reached) {
        assertThat(inClusterAt(cluster).defaultLevel(ORDERS, current, supported))
                .isEqualTo(reached);
    }

    @Test
    void levelsUpToTenDoNotDependOnTheMetadata() {
        for (int level = 1; level <= 10; level++) {
            assertThat(WITHOUT_METADATA.defaultLevel(ORDERS, 1, level)).isEqualTo(level);
            assertThat(WITHOUT_METADATA.objection(ORDERS, 1, level)).isEmpty();
        }
    }

    @Test
    void theClusterRisesAboveLevelTenOnlyToALevelThatIsNamed() {
        assertThat(WITHOUT_METADATA.defaultLevel(ShardId.METADATA, 1, NEWEST)).isEqualTo(10);
        assertThat(WITHOUT_METADATA.defaultLevel(ShardId.METADATA, 11, NEWEST)).isEqualTo(11);
        assertThat(WITHOUT_METADATA.objection(ShardId.METADATA, 10, NEWEST)).isEmpty();
    }

    @Test
    void aLevelAboveTheClustersIsRefusedWithTheCommandThatAllowsIt() {
        assertThat(inClusterAt(10).objection(ORDERS, 10, 11))
                .contains("shard orders would go to feature level 11, but its cluster is at 10;"
                        + " run 'quorate shards upgrade meta' there first");
        assertThat(inClusterAt(11).objection(ORDERS, 10, 11)).isEmpty();
        assertThat(inClusterAt(11).objection(ORDERS, 11, 12)).isPresent();
        assertThat(inClusterAt(12).objection(ORDERS, 12, 13)).isPresent();
    }

    @Test
    void aShardKeepsALevelThatItHasAlready() {
        assertThat(inClusterAt(10).objection(ORDERS, 11, 11)).isEmpty();
    }

    @Test
    void aLevelThatTheBuildLacksIsLeftToTheReplica() {
        assertThat(inClusterAt(10).objection(ORDERS, 10, NEWEST + 1)).isEmpty();
    }

    @Test
    void aStandbyTakesItsPrimarysLevelOnlyAfterItsOwnCluster() {
        for (LogRecord record : List.of(shippedRaise(11), shippedState(11))) {
            assertThat(reason(inClusterAt(10), record)).contains(RejectReason.INVALID);
            assertThat(reason(WITHOUT_METADATA, record)).contains(RejectReason.UNAVAILABLE);
            assertThat(reason(inClusterAt(11), record)).isEmpty();
        }
    }

    @Test
    void aStandbyTakesOtherRecordsWithoutTheMetadata() {
        LogRecord lookalike = shipped(EntryKind.USER, new LogVersions(11, 1).encode());
        for (LogRecord record : List.of(shippedRaise(10), shippedState(10), lookalike)) {
            assertThat(reason(WITHOUT_METADATA, record)).isEmpty();
        }
    }

    @Test
    void aDamagedRecordIsRefused() {
        assertThat(reason(inClusterAt(10), LogRecord.sessionless(EntryKind.SHIPPED, Bytes.utf8("damaged"))))
                .contains(RejectReason.INVALID);
    }

    private static Optional<RejectReason> reason(LevelCeiling ceiling, LogRecord record) {
        return ceiling.objectionToShipped(ORDERS, () -> 1, record).map(Rejected::reason);
    }

    private static LogRecord shippedRaise(int level) {
        return shipped(EntryKind.VERSIONS, new LogVersions(level, 1).encode());
    }

    private static LogRecord shipped(EntryKind kind, Bytes payload) {
        LogEntry entry = new LogEntry(new Lsn(1), 1, 0, LogRecord.sessionless(kind, payload));
        return LogRecord.sessionless(
                EntryKind.SHIPPED, new ShippedEntries(HISTORY, 0, List.of(entry)).encode(Compression.NONE));
    }

    private static LogRecord shippedState(int level) {
        List<ShippedState.Row> rows =
                StateCopy.firstRows(new LogVersions(level, 1)).changes(Keyspace.SYSTEM).entrySet().stream()
                        .map(row -> new ShippedState.Row(
                                row.getKey(), row.getValue().orElseThrow()))
                        .toList();
        ShippedState.Copy copy = new ShippedState.Copy(1, HISTORY, new Lsn(1), 0, 0);
        ShippedState.Range all = new ShippedState.Range(Keyspace.SYSTEM.ordinal(), Bytes.EMPTY, Optional.empty());
        return LogRecord.sessionless(
                EntryKind.STATE, new ShippedState(copy, 0, true, false, all, rows).encode(Compression.NONE));
    }
}
