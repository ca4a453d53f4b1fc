package io.quorate.tests.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.replica.EntryJournal;
import io.quorate.statemachine.store.replica.EntryVerdicts;
import io.quorate.statemachine.store.replica.LogBeginning;
import io.quorate.statemachine.store.replica.ReplicaStateMachine;
import io.quorate.statemachine.store.replica.StoredOutcomes;
import io.quorate.tests.kit.MemoryStateStores;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.slot.EntryOutcomes;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.SlotCommand.Operation;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica records which entries had no effect, for as long as a slot holds them. Entry 2 creates the slot. */
class StoredOutcomesTest {
    private static final Bytes KEY = Bytes.utf8("k");
    private static final LogRecord PUT =
            LogRecord.sessionless(EntryKind.USER, KvCommand.put(KEY, KEY).encode());
    private static final LogRecord REFUSED = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("not a command"));
    private static final LogRecord FAILED = LogRecord.sessionless(
            EntryKind.USER,
            KvCommand.transaction()
                    .ifPresent(Bytes.utf8("never"))
                    .delete(KEY)
                    .build()
                    .encode());

    private StateStore store;
    private ReplicaStateMachine replica;

    @BeforeEach
    void open(@TempDir Path directory) {
        store = new MemoryStateStores().open(directory.resolve("live"), Optional.empty());
        restart();
        commit(List.of(LogRecord.sessionless(EntryKind.VERSIONS, new LogVersions(VersionSupport.SLOTS, 1).encode())));
        change(Operation.CREATE, 0);
    }

    private void restart() {
        replica = new ReplicaStateMachine(
                store,
                new KvApplication(),
                SessionLimits.FEATURE_LEVEL_1,
                LogBeginning.of(LogVersions.FIRST),
                EntryVerdicts.NONE,
                EntryJournal.NONE);
    }

    private void commit(List<LogRecord> records) {
        EntryBatch batch = new EntryBatch(new ClusterId(new UUID(1, 2)), Generation.FIRST, 1, records);
        replica.apply(1, store.position().index() + 1, batch);
        replica.commit();
    }

    private void change(Operation operation, long lsn) {
        SlotCommand command = new SlotCommand(operation, "reader", new Lsn(lsn), 0);
        commit(List.of(LogRecord.sessionless(EntryKind.SLOT, command.encode())));
    }

    private EntryOutcomes outcomes() {
        return StoredOutcomes.between(
                store.view(Keyspace.SYSTEM), new Lsn(1), store.position().lsn());
    }

    private Map<String, String> rows() {
        Map<String, String> rows = new TreeMap<>();
        HexFormat hex = HexFormat.of();
        store.view(Keyspace.SYSTEM).scan(Bytes.utf8("outcomes"), Optional.of(Bytes.utf8("outcomet")), (key, value) -> {
            rows.put(hex.formatHex(key.toArray()), hex.formatHex(value.toArray()));
            return true;
        });
        return rows;
    }

    @Test
    void failedAndRefusedEntriesAreRecordedAcrossARestartInVersionOneOfTheFormat() {
        commit(List.of(PUT, FAILED));
        restart();
        commit(List.of(REFUSED, PUT));

        assertThat(outcomes()).isEqualTo(new EntryOutcomes(new Lsn(3), Set.of(new Lsn(4), new Lsn(5))));
        assertThat(rows())
                .isEqualTo(Map.of(
                        "6f7574636f6d657331", "00000000000000030000000000000006",
                        "6f7574636f6d6573312f0000000000000000", "30"));
    }

    @Test
    void rowsAreDeletedOnceNoSlotHoldsTheirEntries() {
        commit(Collections.nCopies(3000, FAILED));
        assertThat(outcomes().withoutEffect()).hasSize(3000);

        change(Operation.CONFIRM, 3000);

        assertThat(outcomes()).isEqualTo(new EntryOutcomes(new Lsn(3001), Set.of(new Lsn(3001), new Lsn(3002))));
        assertThat(rows()).as("the range and the last block").hasSize(2);
        change(Operation.DROP, 0);
        commit(List.of(FAILED));
        assertThat(rows()).isEmpty();
    }

    @Test
    void entriesThatAnEarlierBuildAppliedAreUnknown() {
        commit(List.of(FAILED));
        Position at = store.position();
        store.write(new StateBatch(), new Position(new Lsn(5), at.term(), at.index() + 1, at.clusterTimeMillis()));
        restart();
        assertThat(outcomes()).isEqualTo(EntryOutcomes.unknownUpTo(new Lsn(5)));

        commit(List.of(PUT, FAILED));

        assertThat(outcomes()).isEqualTo(new EntryOutcomes(new Lsn(6), Set.of(new Lsn(7))));
    }
}
