package io.quorate.statemachine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.AnswerKeys;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.resource.HeapShares;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;

/** The segments of idempotency keys lie after the position, apart from the other rows of their keyspace. */
class AnswerLayoutTest {
    private static final List<Bytes> BOUNDS = Stream.of("", "61", "fe", "feff", "ff", "ff00", "ff80", "ffff")
            .map(hex -> Bytes.wrap(HexFormat.of().parseHex(hex)))
            .toList();

    private SharedMemory shared;
    private StoreDatabase database;
    private StateStore store;
    private long batches;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException, RocksDBException {
        shared = new SharedMemory(
                RocksDbMemory.local(), DirectIo.OFF, false, RowCaching.ON, BatchHeap.of(HeapShares.ofJvm()));
        database = StoreDatabase.open(shared, directory, false);
        store = new RocksDbStateStore(shared, database, directory, Position.START, List.of(), () -> {});
    }

    @AfterEach
    void close() {
        store.close();
        shared.close();
    }

    @Test
    void scansSeeOneOrderedKeyspaceWithoutThePosition() {
        SplittableRandom random = new SplittableRandom(1);
        NavigableSet<Bytes> model = new TreeSet<>();
        for (int round = 0; round < 30; round++) {
            StateBatch batch = new StateBatch();
            for (Bytes prefix : BOUNDS) {
                boolean puts = random.nextBoolean();
                // A group is longer than the shortest run of tombstones that scans record.
                for (int suffix = -1; suffix < 2 * ScanCursor.MAX_DEAD_ENTRIES; suffix++) {
                    Bytes key = suffix < 0 ? prefix : appended(prefix, suffix);
                    if (puts) {
                        batch.put(Keyspace.SYSTEM, key, key);
                        model.add(key);
                    } else {
                        batch.delete(Keyspace.SYSTEM, key);
                        model.remove(key);
                    }
                }
            }
            store.write(batch, States.position(++batches));
            checkScans(store.view(Keyspace.SYSTEM), model, Integer.MAX_VALUE);
            try (StateSnapshot snapshot = store.snapshot()) {
                checkScans(snapshot.view(Keyspace.SYSTEM), model, 1 + random.nextInt(100));
            }
        }
    }

    private static Bytes appended(Bytes prefix, int last) {
        byte[] key = new byte[prefix.length() + 1];
        prefix.copyTo(key, 0);
        key[prefix.length()] = (byte) last;
        return Bytes.wrap(key);
    }

    private static void checkScans(StateView view, NavigableSet<Bytes> model, int limit) {
        for (Bytes from : BOUNDS) {
            assertThat(view.get(from).isPresent()).isEqualTo(model.contains(from));
            checkScan(view, from, Optional.empty(), model.tailSet(from, true), limit);
            for (Bytes to : BOUNDS.subList(BOUNDS.indexOf(from), BOUNDS.size())) {
                checkScan(view, from, Optional.of(to), model.subSet(from, true, to, false), limit);
            }
        }
    }

    private static void checkScan(StateView view, Bytes from, Optional<Bytes> to, NavigableSet<Bytes> keys, int limit) {
        List<Bytes> forward = new ArrayList<>();
        view.scan(from, to, (key, value) -> forward.add(key) && forward.size() < limit);
        assertThat(forward)
                .as("%s to %s", from, to)
                .isEqualTo(keys.stream().limit(limit).toList());
        List<Bytes> backward = new ArrayList<>();
        view.scanReverse(from, to, (key, value) -> backward.add(key) && backward.size() < limit);
        assertThat(backward)
                .as("%s to %s in reverse", from, to)
                .isEqualTo(keys.reversed().stream().limit(limit).toList());
    }

    @Test
    void mergingNewRowsLeavesTheTablesOfAnOlderSegmentAlone() throws RocksDBException {
        database.db()
                .setOptions(MutableColumnFamilyOptions.builder()
                        .setTargetFileSizeBase(32 << 10)
                        .build());
        writeAndMerge(0);
        writeAndMerge(0);
        writeAndMerge(1);
        List<String> old = tablesOnlyOf(0);
        assertThat(old).hasSizeGreaterThan(3);
        List<String> recent = tablesOnlyOf(1);

        writeAndMerge(1);

        assertThat(tablesOnlyOf(0)).containsAll(old.subList(1, old.size()));
        assertThat(tablesOnlyOf(1)).doesNotContainAnyElementsOf(recent);
    }

    /** Flushes rows of the application and of a segment, and merges that table with all that it overlaps. */
    private void writeAndMerge(int segment) throws RocksDBException {
        StateBatch batch = new StateBatch();
        batches++;
        for (int row = 0; row < 3000; row++) {
            batch.put(Keyspace.USER, States.key(row), States.key(batches));
            batch.put(
                    Keyspace.SYSTEM,
                    AnswerKeys.of(segment, States.noise(batches << 32 | row, 16)),
                    States.noise(row, 33));
        }
        store.write(batch, States.position(batches));
        database.flush(true);
        for (LiveFileMetaData table : database.db().getLiveFilesMetaData()) {
            if (table.level() == 0) {
                database.db().compactRange(table.smallestKey(), table.largestKey());
            }
        }
    }

    /** Returns the names in the order of their keys. */
    private List<String> tablesOnlyOf(int segment) {
        Bytes prefix = Bytes.wrap(KeyLayout.stored(Keyspace.SYSTEM, AnswerKeys.start(segment)));
        return database.db().getLiveFilesMetaData().stream()
                .filter(table -> Bytes.wrap(table.smallestKey()).startsWith(prefix)
                        && Bytes.wrap(table.largestKey()).startsWith(prefix))
                .map(LiveFileMetaData::fileName)
                .toList();
    }
}
