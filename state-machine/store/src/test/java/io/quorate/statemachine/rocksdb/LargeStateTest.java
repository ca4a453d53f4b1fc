package io.quorate.statemachine.rocksdb;

import static io.quorate.statemachine.rocksdb.States.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateDigest;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/** Checks in bytes and counts what decides the speed and the space of a large store. */
class LargeStateTest {
    private static final Path THREAD_IO = Path.of("/proc/thread-self/io");

    @TempDir
    private Path directory;

    private final RocksDbStateStoreFactory stores = RocksDbStateStoreFactory.lan();
    private ManagedStore store;
    private long index;

    @BeforeEach
    void open() {
        store = (ManagedStore) stores.open(directory.resolve("live"), Optional.empty());
    }

    @AfterEach
    void close() {
        store.close();
        stores.close();
    }

    /** Returns a checkpoint after the write. A length of 0 deletes the rows. */
    private Path write(int from, int to, int valueBytes) {
        StateBatch batch = new StateBatch();
        for (int row = from; row < to; row++) {
            Bytes key = Bytes.utf8("k" + row);
            if (valueBytes == 0) {
                batch.delete(Keyspace.USER, key);
            } else {
                batch.put(Keyspace.USER, key, States.noise(row, valueBytes));
            }
        }
        store.write(batch, States.position(++index));
        Path checkpoint = directory.resolve("checkpoint" + index);
        store.checkpoint(checkpoint);
        return checkpoint;
    }

    private void restart(Path checkpoint) {
        store.close();
        store = (ManagedStore) stores.open(directory.resolve("live"), Optional.of(checkpoint));
    }

    @Test
    void theLastCheckpointOfALoadDoesNotKeepTheInputOfItsCompaction() throws IOException {
        for (int table = 1; table < StoreShape.DEFAULT_TABLES; table++) {
            write(0, 5, 100_000);
        }
        Path last = write(0, 5, 100_000);
        assertThat(DirectoryFiles.list(last))
                .filteredOn(file -> file.toString().endsWith(".sst"))
                .hasSize(1);
    }

    private static long counter(String name) throws IOException {
        assumeTrue(Files.exists(THREAD_IO));
        return Long.parseLong(Files.readString(THREAD_IO).split(name + ": ")[1].split("\n")[0]);
    }

    @Test
    void aReadLoadsOnlyAPartOfAFilterThatIsLargerThanTheCache() throws IOException, RocksDBException {
        try (BlockCache tiny = new BlockCache(32 << 10);
                Options options = tiny.addTo(new Options().setCreateIfMissing(true));
                WriteOptions unlogged = new WriteOptions().setDisableWAL(true)) {
            String path = directory.resolve("plain").toString();
            try (RocksDB db = RocksDB.open(options, path)) {
                for (int row = 0; row < 100_000; row++) {
                    db.put(unlogged, Bytes.utf8("k" + row).toArray(), new byte[1]);
                }
                db.compactRange();
            }
            try (RocksDB db = RocksDB.open(options, path)) {
                long before = counter("rchar");
                int found = 0;
                for (int row = 0; row < 100_000; row += 1000) {
                    found += db.get(Bytes.utf8("k" + row).toArray()).length;
                }
                assertThat((counter("rchar") - before) / found).isBetween(1L << 10, 64L << 10);
            }
        }
    }

    @Test
    void aDigestLeavesTheCacheAloneAndAQueryFillsIt() {
        restart(write(0, 4000, 1000));
        long before = stores.usedBytes();
        try (StateSnapshot snapshot = store.snapshot()) {
            assertThat(StateDigest.of(snapshot).keys()).isEqualTo(4000);
            assertThat(stores.usedBytes() - before).isLessThan(100_000);
            States.all(snapshot.view(Keyspace.USER));
            assertThat(stores.usedBytes() - before).isGreaterThan(3_000_000);

            long misses = stores.cacheMisses();
            States.all(snapshot.view(Keyspace.USER));
            assertThat(stores.cacheMisses()).isGreaterThan(400).isEqualTo(misses);
            assertThat(stores.cacheHits()).isGreaterThan(400);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 2000})
    void readsUseThePageCacheButAScrubReadsTheDisk(int rows) throws IOException {
        Path checkpoint = write(0, rows, 1000);
        assumeTrue(Set.of("ext4", "xfs").contains(Files.getFileStore(directory).type()));
        assertThat(DirectoryFiles.list(checkpoint))
                .filteredOn(file -> file.getFileName().toString().startsWith("OPTIONS"))
                .singleElement()
                .satisfies(options -> assertThat(options).content().contains("use_direct_reads=false"));
        long before = counter("read_bytes");

        stores.verify(checkpoint, bytes -> {});

        assertThat(counter("read_bytes") - before).isGreaterThan(rows * 1000L);
    }

    @ParameterizedTest
    @CsvSource({"500000, 0", "100000, 0", "100000, 20"})
    void fewLargeValuesAmongManySmallOnesReturnTheirSpace(int valueBytes, int leftBytes) {
        int large = 16_000_000 / valueBytes;
        write(large, 5000, 200);
        write(0, large, valueBytes);
        assertThat(store.mayBeSparse()).isFalse();
        write(0, large, leftBytes);
        assertThat(store.mayBeSparse()).isTrue();

        store.compactIfSparse(Long.MAX_VALUE);

        assertThat(store.diskBytes()).isLessThan(2_000_000);
        assertThat(store.mayBeSparse()).isFalse();
        assertThat(States.all(store.view(Keyspace.USER))).hasSize(leftBytes == 0 ? 5000 - large : 5000);
    }

    @Test
    void aQueryDoesNotMakeTheStoreRewriteItsOldestTable() {
        restart(write(0, 100, 1000));
        write(100, 101, 1);
        List<Path> before = tables();
        store.snapshot().close();
        await().until(((RocksDbStateStore) store)::settle);
        assertThat(tables()).isEqualTo(before);
    }

    private List<Path> tables() {
        return Stream.of(directory.resolve("live").toFile().list())
                .filter(name -> name.endsWith(".sst"))
                .sorted()
                .map(Path::of)
                .toList();
    }

    @Test
    void rowsThatASnapshotKeptFromACompactionGoAfterItsEnd() {
        write(0, 1200, 10_000);
        try (StateSnapshot backup = store.snapshot()) {
            write(0, 1100, 0);
            assertThat(store.mayBeSparse()).isTrue();
            store.compactIfSparse(Long.MAX_VALUE);
            assertThat(store.mayBeSparse()).isFalse();
            assertThat(StateDigest.of(backup).keys()).isEqualTo(1200);
        }
        assertThat(store.mayBeSparse()).isTrue();
        store.compactIfSparse(Long.MAX_VALUE);
        assertThat(store.diskBytes()).isLessThan(2_000_000);
        assertThat(store.mayBeSparse()).isFalse();
    }

    @Test
    void deletionsBeforeARestartCountButNothingIsCompactedWithoutRoom() {
        write(0, 1200, 10_000);
        restart(write(0, 1000, 0));
        assertThat(store.mayBeSparse()).isTrue();
        store.compactIfSparse(1_000_000);
        assertThat(store.diskBytes()).isGreaterThan(12_000_000);
    }

    @Test
    void aDaemonTakesAQuarterOfWhatItsJvmLeavesAndNoLessThanAnEmbeddedNode() {
        assertThat(RocksDbMemory.forDaemon(24L << 30, 1L << 30, 2).totalBytes() >> 20)
                .isEqualTo(128 + 5504);
        assertThat(RocksDbMemory.forDaemon(4L << 30, 1L << 30, 2).totalBytes() >> 20)
                .isEqualTo(128 + 384);
        assertThat(RocksDbMemory.forDaemon(24L << 30, 16L << 30, 2)).isEqualTo(RocksDbMemory.forMachine(8L << 30, 2));
        assertThat(RocksDbMemory.forDaemon(1L << 30, 512L << 20, 1)).isEqualTo(RocksDbMemory.lan());
    }

    @Test
    void theDefaultsGrowWithTheMachineAndNeverFallBelowThePreset() {
        assertThat(RocksDbMemory.forMachine(-1, 1)).isEqualTo(RocksDbMemory.lan());
        assertThat(RocksDbMemory.forMachine(16L << 30, 8))
                .isEqualTo(new RocksDbMemory(1152L << 20, 128L << 20, 32L << 20, 9));
    }
}
