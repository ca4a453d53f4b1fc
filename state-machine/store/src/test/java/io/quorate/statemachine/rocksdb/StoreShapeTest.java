package io.quorate.statemachine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.rocksdb.StoreShape.Load;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.resource.HeapShares;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.RocksDBException;

class StoreShapeTest {
    private static final long MIB = 1 << 20;
    private static final long BUFFER_BYTES = 32 * MIB;
    private static final StoreShape INITIAL = StoreShape.initial(BUFFER_BYTES);

    @ParameterizedTest(name = "{0}")
    @CsvSource(textBlock = """
            blind puts,                     256,    32, 0,      0,      16, 1
            blind puts on a larger state,   2200,   32, 0,      0,      32, 1
            blind puts on a huge state,     100000, 32, 0,      0,      16, 1
            a ledger,                       2200,   32, 60000,  0,      32, 1
            a huge ledger,                  100000, 32, 120000, 0,      16, 1
            a scan in each command,         256,    32, 0,      90000,  2,  32
            the same on a huge state,       100000, 32, 0,      90000,  4,  32
            mostly lookups,                 2200,   32, 9000000, 0,     3,  1
            a trickle between checkpoints,  2200,   1,  100,    100,    16, 1
            """)
    void theShapeFollowsTheSizeAndTheReadsAndThenStays(
            String name, long stateMiB, long tableMiB, int lookups, int scans, int tables, long memtableMiB) {
        Load load = new Load(tableMiB * MIB, tableMiB * 3700, lookups, scans);
        StoreShape shape = INITIAL.next(load, stateMiB * MIB, BUFFER_BYTES, Long.MAX_VALUE);

        assertThat(shape).isEqualTo(new StoreShape(tables, memtableMiB * MIB));
        for (double noise : new double[] {0.8, 1, 1.2}) {
            Load similar = new Load(load.writtenBytes(), load.writtenRows(), noise * lookups, noise * scans);
            assertThat(shape.next(similar, stateMiB * MIB, BUFFER_BYTES, Long.MAX_VALUE))
                    .isEqualTo(shape);
        }
    }

    @Test
    void aStateThatHasShrunkKeepsNoMoreTablesThanTheDefault() {
        assertThat(new StoreShape(32, MIB)
                        .next(new Load(BUFFER_BYTES, 1000, 0, 0), 100 * MIB, BUFFER_BYTES, Long.MAX_VALUE))
                .isEqualTo(INITIAL);
    }

    @ParameterizedTest
    @CsvSource({"2200, 0, 32", "256, 90000, 2"})
    void aDiskWithLittleRoomKeepsTheDefaultNumberOfTables(long stateMiB, int scans, int tables) {
        Load load = new Load(BUFFER_BYTES, 120_000, 0, scans);
        StoreShape roomy = INITIAL.next(load, stateMiB * MIB, BUFFER_BYTES, 3 * stateMiB * MIB);

        assertThat(roomy.mergedTables()).isEqualTo(tables);
        assertThat(List.of(INITIAL, roomy))
                .extracting(shape -> shape.next(load, stateMiB * MIB, BUFFER_BYTES, 2 * stateMiB * MIB))
                .allMatch(shape -> shape.mergedTables() == StoreShape.DEFAULT_TABLES);
    }

    @Test
    void storesThatReshapeTogetherShareTheFreeSpace(@TempDir Path directory) throws IOException {
        ShapeRoom room = new ShapeRoom();
        Load scans = new Load(BUFFER_BYTES, 120_000, 0, 90_000);
        ToIntFunction<Path> tables = store -> room.next(store, INITIAL, scans, 256 * MIB, BUFFER_BYTES, 2000 * MIB)
                .mergedTables();
        Path first = Files.createDirectory(directory.resolve("first"));
        Path second = Files.createDirectory(directory.resolve("second"));
        Path third = Files.createDirectory(directory.resolve("third"));

        assertThat(Stream.of(first, second, third, first).mapToInt(tables))
                .containsExactly(2, 2, StoreShape.DEFAULT_TABLES, 2);
        Files.delete(second);
        assertThat(tables.applyAsInt(third)).isEqualTo(2);
    }

    @Test
    void tablesThatAShapeKeepsOnPurposeDelayNoWrite() {
        assertThat(new StoreBacklog(48, 0, 32).delayNanos(MIB)).isZero();
        assertThat(new StoreBacklog(49, 0, 32).delayNanos(MIB)).isPositive();
        assertThat(new StoreBacklog(32, 0, 2).delayNanos(MIB)).isZero();
    }

    @Test
    void anOpenStoreChangesItsShapeBothWaysAndKeepsItsRows(@TempDir Path directory)
            throws IOException, RocksDBException {
        long bufferBytes = 256 << 10;
        try (SharedMemory shared = new SharedMemory(
                new RocksDbMemory(64 * MIB, 32 * MIB, bufferBytes, 2),
                DirectIo.OFF,
                false,
                RowCaching.ON,
                BatchHeap.of(HeapShares.ofJvm()))) {
            StoreDatabase database = StoreDatabase.open(shared, directory, false);
            try (RocksDbStateStore store =
                    new RocksDbStateStore(shared, database, directory, Position.START, List.of(), () -> {})) {
                TreeMap<Bytes, Bytes> model = new TreeMap<>();
                load(store, model, 100, true);

                assertThat(store.backlog().mergedTables()).isLessThan(5);
                assertThat(options(directory)).contains("partition_filters=false", "write_buffer_size=524288");
                await().until(() -> !database.isFlushing());
                assertThat(database.db().getLongProperty("rocksdb.num-immutable-mem-table"))
                        .isLessThan(2);
                store.flush(true);
                long cachedBytes = shared.blocks().usedBytes();
                database.db().compactRange();
                assertThat(States.all(store.view(Keyspace.USER))).isEqualTo(model);
                assertThat(database.db().getLongProperty("rocksdb.block-cache-usage"))
                        .as("the changed options keep the shared cache")
                        .isEqualTo(shared.blocks().usedBytes())
                        .isNotEqualTo(cachedBytes);
                assertThat(database.db().getLongProperty("rocksdb.block-cache-pinned-usage"))
                        .isGreaterThan(database.metadataBytes() / 2);
                assertThat(database.db().getMapProperty("rocksdb.aggregated-table-properties"))
                        .containsEntry("index_partitions", "0")
                        .hasEntrySatisfying(
                                "filter_size", size -> assertThat(size).isNotEqualTo("0"));

                shared.blocks().holdsMetadata(directory.getParent(), 0, () -> 64 * MIB);
                load(store, model, 300, false);

                assertThat(store.backlog().mergedTables()).isGreaterThan(5);
                assertThat(options(directory)).contains("partition_filters=true", "write_buffer_size=131072");
                assertThat(States.all(store.view(Keyspace.USER))).isEqualTo(model);
            }
        }
    }

    private static void load(RocksDbStateStore store, TreeMap<Bytes, Bytes> model, int batches, boolean scans) {
        Random random = new Random(batches);
        StateView view = store.view(Keyspace.USER);
        for (int i = 0; i < batches; i++) {
            StateBatch batch = new StateBatch();
            for (int row = 0; row < 100; row++) {
                Bytes key = States.key(random.nextInt(5000));
                if (scans) {
                    view.scan(key, Optional.empty(), (first, value) -> false);
                }
                model.put(key, States.noise(random.nextLong(), 100));
                batch.put(Keyspace.USER, key, model.get(key));
            }
            store.write(batch, States.position(store.position().index() + 1));
        }
    }

    private static String options(Path directory) throws IOException {
        return Files.readString(DirectoryFiles.list(directory).stream()
                .filter(file -> file.getFileName().toString().startsWith("OPTIONS"))
                .max(Path::compareTo)
                .orElseThrow());
    }

    @Test
    void wholeFiltersEndWhenAllStoresTogetherOutgrowHalfOfTheCache(@TempDir Path root)
            throws IOException, RocksDBException {
        NativeLibrary.load();
        Path first = Files.createDirectory(root.resolve("first"));
        Path second = Files.createDirectory(root.resolve("second"));
        try (BlockCache cache = new BlockCache(100 * MIB)) {
            assertThat(cache.holdsMetadata(first, 0, () -> 30 * MIB)).isTrue();
            assertThat(cache.holdsMetadata(second, 0, () -> 30 * MIB)).isFalse();
            assertThat(cache.holdsMetadata(first, 0, () -> 30 * MIB)).isFalse();
            Files.delete(second);
            assertThat(cache.holdsMetadata(first, 0, () -> 30 * MIB)).isTrue();
            assertThat(cache.holdsMetadata(first, 1L << 40, () -> 0)).isFalse();
        }
    }
}
