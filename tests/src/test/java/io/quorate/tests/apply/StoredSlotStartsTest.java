package io.quorate.tests.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.replica.EntryJournal;
import io.quorate.statemachine.store.replica.EntryVerdicts;
import io.quorate.statemachine.store.replica.LogBeginning;
import io.quorate.statemachine.store.replica.ReplicaStateMachine;
import io.quorate.statemachine.store.replica.StoredSlotStarts;
import io.quorate.tests.kit.MemoryStateStores;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.SlotCommand.Operation;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica keeps the checksum of entry 2, which creates the slot of a standby. */
class StoredSlotStartsTest {
    private static final LogRecord CREATE = record(new SlotCommand(Operation.CREATE, "dr", Lsn.ZERO, 0, "b:1", false));
    private static final int CHECKSUM = new LogEntry(new Lsn(2), 1, 1, CREATE).checksum();

    private StateStore store;
    private ReplicaStateMachine replica;

    @BeforeEach
    void open(@TempDir Path directory) {
        store = new MemoryStateStores().open(directory.resolve("live"), Optional.empty());
        replica = new ReplicaStateMachine(
                store,
                new KvApplication(),
                SessionLimits.FEATURE_LEVEL_1,
                LogBeginning.of(LogVersions.FIRST),
                EntryVerdicts.NONE,
                EntryJournal.NONE);
        commit(LogRecord.sessionless(EntryKind.VERSIONS, new LogVersions(VersionSupport.SLOTS, 1).encode()));
        commit(CREATE);
    }

    @Test
    void theRowHasVersionOneOfTheFormat() {
        Bytes row = store.view(Keyspace.SYSTEM).get(Bytes.utf8("attached1/dr")).orElseThrow();

        assertThat(HexFormat.of().formatHex(row.toArray())).isEqualTo("0000000000000002%08x", CHECKSUM);
    }

    @Test
    void theChecksumStaysUntilItsSlotIsDropped() {
        commit(CREATE);
        commit(record(SlotCommand.of(Operation.CREATE, "reader")));
        assertThat(List.of(checksumOf(2), checksumOf(3), checksumOf(4))).containsExactly(CHECKSUM, 0, 0);

        commit(record(SlotCommand.of(Operation.DROP, "dr")));
        assertThat(checksumOf(2)).isZero();
    }

    private static LogRecord record(SlotCommand command) {
        return LogRecord.sessionless(EntryKind.SLOT, command.encode());
    }

    private void commit(LogRecord record) {
        EntryBatch batch = new EntryBatch(new ClusterId(new UUID(1, 2)), Generation.FIRST, 1, List.of(record));
        replica.apply(1, store.position().index() + 1, batch);
        replica.commit();
    }

    private int checksumOf(long lsn) {
        return StoredSlotStarts.checksumOf(store.view(Keyspace.SYSTEM), new Lsn(lsn));
    }
}
