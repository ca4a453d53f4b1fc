package io.quorate.tests.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.rocksdb.RocksDbMemory;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.replica.EntryJournal;
import io.quorate.statemachine.store.replica.EntryVerdicts;
import io.quorate.statemachine.store.replica.LogBeginning;
import io.quorate.statemachine.store.replica.ReplicaStateMachine;
import io.quorate.statemachine.store.replica.StateCopy;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.wal.apply.BatchSequencer;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.WriterId;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShippedState.Copy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A state that travels in parts arrives whole, whatever broke off before and however parts share consensus entries. */
class StateCopyTest {
    private static final int PART_BYTES = 200;
    private static final LogHistory HISTORY = LogHistory.of(new UUID(1, 2));

    @TempDir
    Path directory;

    private final RocksDbStateStoreFactory stores = new RocksDbStateStoreFactory(RocksDbMemory.lan());
    private long index;

    private static Bytes noise(Random random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    private static Map<Bytes, Bytes> rows(StateStore store, Keyspace keyspace) {
        Map<Bytes, Bytes> rows = new TreeMap<>();
        store.view(keyspace).scan(Bytes.EMPTY, Optional.empty(), (key, value) -> {
            rows.put(key, value);
            return true;
        });
        return rows;
    }

    private static List<LogRecord> parts(StateStore store, long id) {
        List<LogRecord> parts = new ArrayList<>();
        try (StateSnapshot snapshot = store.snapshot()) {
            Copy copy = new Copy(
                    id, HISTORY, store.position().lsn(), store.position().clusterTimeMillis(), 0);
            StateCopy.cut(snapshot, copy, PART_BYTES, part -> {
                parts.add(LogRecord.sessionless(EntryKind.STATE, part.encode(Compression.LZ4)));
                return true;
            });
        }
        return parts;
    }

    /** A writer whose answers take more than a part. */
    private static void leaveALargeSession(StateStore primary) {
        ReplicaStateMachine replica = new ReplicaStateMachine(
                primary,
                new KvApplication(),
                SessionLimits.FEATURE_LEVEL_1,
                LogBeginning.of(LogVersions.FIRST),
                EntryVerdicts.NONE,
                EntryJournal.NONE);
        Bytes key = Bytes.utf8("large");
        Bytes wrong =
                KvCommand.compareAndSet(key, Optional.empty(), Optional.empty()).encode();
        long writer = 41;
        List<LogRecord> records = List.of(
                LogRecord.sessionless(EntryKind.SESSION_OPEN, BatchSequencer.sessionOpenPayload(60_000)),
                LogRecord.of(
                        EntryKind.USER,
                        new WriterId(writer),
                        1,
                        0,
                        KvCommand.put(key, Bytes.wrap(new byte[900])).encode()),
                LogRecord.of(EntryKind.USER, new WriterId(writer), 2, 0, wrong));
        replica.apply(1, 9, new EntryBatch(new ClusterId(new UUID(3, 4)), Generation.FIRST, 150, records));
        replica.commit();
    }

    private void apply(ReplicaStateMachine standby, List<LogRecord> records, Random random) {
        for (int at = 0; at < records.size(); ) {
            int next = Math.min(records.size(), at + 1 + random.nextInt(4));
            EntryBatch batch =
                    new EntryBatch(new ClusterId(new UUID(3, 4)), Generation.FIRST, 999_999, records.subList(at, next));
            assertThat(standby.apply(1, ++index, batch)).allMatch(Committed.class::isInstance);
            at = random.nextInt(5) == 0 ? at : next; // some come twice
        }
    }

    @Test
    void aStateArrivesWholeAlsoBehindOneThatBrokeOff() throws IOException {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            Path here = Files.createDirectory(directory.resolve("seed" + seed));
            index = 0;
            try (StateStore primary = stores.open(here.resolve("p"), Optional.empty());
                    StateStore copy = stores.open(here.resolve("s"), Optional.empty())) {
                StateBatch first = new StateBatch();
                for (int i = 0; i < 60; i++) {
                    int length = random.nextInt(10) == 0 ? 1000 + random.nextInt(1000) : random.nextInt(50);
                    first.put(Keyspace.USER, noise(random, 1 + random.nextInt(2)), noise(random, length));
                }
                primary.write(first, new Position(new Lsn(40), 1, 7, 100));
                leaveALargeSession(primary);
                ReplicaStateMachine standby = new ReplicaStateMachine(
                        copy,
                        new KvApplication(),
                        SessionLimits.FEATURE_LEVEL_1,
                        new LogBeginning(LogVersions.FIRST, new UUID(5, 6), true),
                        EntryVerdicts.NONE,
                        EntryJournal.NONE);
                List<LogRecord> broken = parts(primary, 1);
                apply(standby, broken.subList(0, random.nextInt(broken.size())), random);

                StateBatch second = new StateBatch();
                rows(primary, Keyspace.USER).keySet().stream()
                        .filter(key -> random.nextBoolean())
                        .forEach(key -> second.delete(Keyspace.USER, key));
                second.put(Keyspace.USER, noise(random, 2), noise(random, 700));
                primary.write(second, new Position(new Lsn(50), 1, 10, 200));
                apply(standby, parts(primary, 2), random);

                assertThat(rows(copy, Keyspace.USER)).as("seed %d", seed).isEqualTo(rows(primary, Keyspace.USER));
                assertThat(rows(copy, Keyspace.SESSIONS))
                        .isEqualTo(rows(primary, Keyspace.SESSIONS))
                        .isNotEmpty();
                assertThat(standby.openSessions()).isEqualTo(1);
                assertThat(standby.position().lsn()).isEqualTo(new Lsn(50));
                assertThat(standby.position().clusterTimeMillis()).isEqualTo(200);
                assertThat(standby.standing().copying()).isFalse();
                assertThat(standby.standing().standby()).isTrue();
            }
        }
    }
}
