package io.quorate.statemachine.rocksdb;

import static io.quorate.wal.log.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/** Checks in bytes and files what large values cost when they arrive one by one, and when they are deleted. */
class LargeValuesTest {
    private static final Path THREAD_IO = Path.of("/proc/thread-self/io");
    private static final int BLOB_BYTES = 270_000;

    @TempDir
    private Path root;

    private final RocksDbStateStoreFactory factory =
            new RocksDbStateStoreFactory(new RocksDbMemory(96 << 20, 64 << 20, 32 << 20, 2));
    private RocksDbStateStore store;
    private ScriptedReplica replica;

    @BeforeEach
    void open() {
        store = (RocksDbStateStore) factory.open(root.resolve("live"), Optional.empty());
        replica = new ScriptedReplica(store);
    }

    @AfterEach
    void close() {
        store.close();
        factory.close();
    }

    private void commit(Consumer<StateTransaction> changes) {
        replica.commit(state -> {
            changes.accept(state);
            return ApplyResult.OK;
        });
    }

    private static Bytes key(String directory, int row) {
        return utf8(directory + (10_000 + row));
    }

    private void fill(String directory, int rows, int valueBytes) {
        commit(state ->
                IntStream.range(0, rows).forEach(row -> state.put(key(directory, row), States.noise(row, valueBytes))));
    }

    private static long readBytes() throws IOException {
        assumeTrue(Files.exists(THREAD_IO));
        return Long.parseLong(Files.readString(THREAD_IO).split("rchar: ")[1].split("\n")[0]);
    }

    /** The first run of a deletion also reads its classes, so another deletion comes first. */
    private long bytesReadBy(Consumer<StateTransaction> changes) throws IOException {
        fill("other/", 1024, 1);
        commit(state -> state.deletePrefix(utf8("other/")));
        store.flush(true);
        long before = readBytes();
        commit(changes);
        return readBytes() - before;
    }

    private List<Path> files(String directory, String suffix) throws IOException {
        return DirectoryFiles.list(root.resolve(directory)).stream()
                .filter(file -> file.toString().endsWith(suffix))
                .toList();
    }

    private void reclaimIfSparse(long budgetBytes) {
        assertThat(store.mayBeSparse()).isTrue();
        store.compactIfSparse(budgetBytes);
        assertThat(store.mayBeSparse()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"12, 1000000", "44, 270000", "600, 20000"})
    void aRangeIsDeletedWithoutReadingItAndItsSpaceReturns(int rows, int valueBytes) throws IOException {
        fill("a/", rows, valueBytes);

        assertThat(bytesReadBy(state -> state.deletePrefix(utf8("a/")))).isLessThan(valueBytes + 1_000_000);

        reclaimIfSparse(Long.MAX_VALUE);
        assertThat(store.diskBytes()).isLessThan(100_000);
        assertThat(States.all(store.view(Keyspace.USER))).isEmpty();
    }

    @Test
    void aLoadOfCompressibleValuesKeepsThemOutOfTheTables() {
        Bytes document = Bytes.wrap(new byte[1 << 20]);
        for (int file = 0; file < BlobFiles.BASE_FILES + 4; file++) {
            String directory = file + "/";
            commit(state -> IntStream.range(0, 8).forEach(row -> state.put(key(directory, row), document)));
            store.flush(true);
        }
        assertThat(store.diskBytes()).isLessThan(4 << 20);
    }

    @Test
    void eachSmallDirectoryCostsOneValueAndTheirSpaceReturns() throws IOException {
        IntStream.range(0, 8).forEach(directory -> fill(directory + "/", 6, BLOB_BYTES));

        assertThat(bytesReadBy(state -> IntStream.range(0, 6).forEach(each -> state.deletePrefix(utf8(each + "/")))))
                .isLessThan(8 * BLOB_BYTES);

        reclaimIfSparse(Long.MAX_VALUE);
        assertThat(store.diskBytes()).isBetween(12L * BLOB_BYTES, 13L * BLOB_BYTES);
        assertThat(store.view(Keyspace.USER).get(key("7/", 5))).contains(States.noise(5, BLOB_BYTES));
    }

    @Test
    void largeValuesAfterTheSampledRowsOfARangeReturnTheirSpace() {
        fill("a/index/", 1100, 10);
        fill("b/", 10_000, 10);
        fill("a/values/", 40, BLOB_BYTES);
        store.flush(true);

        commit(state -> state.deletePrefix(utf8("a/")));

        reclaimIfSparse(Long.MAX_VALUE);
        assertThat(store.diskBytes()).isLessThan(1_000_000);
    }

    @Test
    void deletionsKeyByKeyReadFewOfTheirValues() throws IOException {
        fill("a/", 40, 1_000_000);

        assertThat(bytesReadBy(state -> IntStream.range(0, 40).forEach(row -> state.delete(key("a/", row)))))
                .isLessThan(20_000_000);

        reclaimIfSparse(Long.MAX_VALUE);
        assertThat(store.diskBytes()).isLessThan(100_000);
    }

    @ParameterizedTest
    @ValueSource(longs = {1_000_000, Long.MAX_VALUE})
    void deadFilesGoWithoutAReadOrACopyOfTheOthers(long budgetBytes) throws IOException {
        fill("kept/", 20, BLOB_BYTES);
        store.flush(true);
        List<Path> kept = files("live", BlobFiles.SUFFIX);
        fill("dropped/", 20, BLOB_BYTES);
        store.flush(true);
        commit(state -> state.deletePrefix(utf8("dropped/")));

        long before = readBytes();
        reclaimIfSparse(budgetBytes);

        assertThat(readBytes() - before).isLessThan(4 * BLOB_BYTES);
        assertThat(files("live", BlobFiles.SUFFIX)).isEqualTo(kept);
    }

    @Test
    void liveValuesAreNotCopiedWithoutRoom() {
        fill("kept/", 20, BLOB_BYTES);
        fill("dropped/", 20, BLOB_BYTES);
        store.flush(true);
        commit(state -> state.deletePrefix(utf8("dropped/")));

        reclaimIfSparse(10 * BLOB_BYTES);

        assertThat(store.diskBytes()).isGreaterThan(40L * BLOB_BYTES);
    }

    @Test
    void garbageStartsNoCollectionUntilThereIsRoom() throws IOException {
        for (int file = 0; file < 4; file++) {
            fill(file + "/", 12, BLOB_BYTES);
            store.flush(true);
        }
        List<Path> before = files("live", BlobFiles.SUFFIX);
        commit(state -> IntStream.range(0, 4 * 9).forEach(dead -> state.delete(key(dead / 9 + "/", dead % 9))));
        store.measureDiskWith(() -> 4 * BLOB_BYTES);

        reclaimIfSparse(2 * BLOB_BYTES);
        store.checkpoint(root.resolve("tight"));
        await().pollInterval(Duration.ofMillis(10))
                .during(Duration.ofMillis(200))
                .until(store::settle);
        assertThat(files("live", BlobFiles.SUFFIX)).isEqualTo(before);

        store.measureDiskWith(() -> Long.MAX_VALUE);
        store.checkpoint(root.resolve("roomy"));
        await().pollInterval(Duration.ofMillis(10)).until(() -> store.diskBytes() < 24L * BLOB_BYTES);
    }

    @Test
    void aSmallRangeAmongManyShortRowsCausesNoCompaction() {
        fill("document/", 3, 100_000);
        fill("row/", 30_000, 200);
        store.flush(true);

        commit(state -> state.deletePrefix(utf8("document/")));

        assertThat(store.mayBeSparse()).isFalse();
    }

    @Test
    void oneValueForEachCheckpointLeavesFewFilesAndCopiesNone() throws IOException {
        int rounds = 64;
        for (int round = 0; round < rounds; round++) {
            fill("report/" + (100 + round), 1, BLOB_BYTES);
            store.checkpoint(root.resolve("checkpoint" + round));
            assertThat(store.mayBeSparse()).isFalse();
        }
        await().pollInterval(Duration.ofMillis(10)).until(store::settle);

        assertThat(files("live", BlobFiles.SUFFIX))
                .hasSizeLessThanOrEqualTo(BlobFiles.BASE_FILES + 2)
                .contains(root.resolve("live")
                        .resolve(files("checkpoint0", BlobFiles.SUFFIX).get(0).getFileName()));
        assertThat(files("live", ".sst")).hasSizeLessThanOrEqualTo(StoreShape.DEFAULT_TABLES + 2);
        assertThat(States.all(store.view(Keyspace.USER)).values())
                .hasSize(rounds)
                .containsOnly(States.noise(0, BLOB_BYTES));
    }

    @Test
    void aPileOfFilesIsMergedOnceThereIsRoom() throws IOException, RocksDBException {
        Path path = root.resolve("pile");
        int count = 2 * BlobFiles.BASE_FILES + 1;
        try (Options options = new Options().setCreateIfMissing(true).setEnableBlobFiles(true);
                WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
                FlushOptions flush = new FlushOptions();
                RocksDB db = RocksDB.open(options, path.toString())) {
            for (int row = 0; row < count; row++) {
                db.put(
                        unlogged,
                        key("", row).toArray(),
                        States.noise(row, 10_000).toArray());
                db.flush(flush);
            }
            BlobFiles withoutRoom = new BlobFiles(db);
            assertThat(withoutRoom.wantReclaim(0, 0)).isTrue();
            withoutRoom.reclaim(0, () -> false);
            assertThat(withoutRoom.wantReclaim(0, 0)).isFalse();
            assertThat(files("pile", BlobFiles.SUFFIX)).hasSize(count);

            new BlobFiles(db).reclaim(Long.MAX_VALUE, () -> false);

            assertThat(files("pile", BlobFiles.SUFFIX)).hasSize(1);
            assertThat(db.get(key("", 7).toArray()))
                    .isEqualTo(States.noise(7, 10_000).toArray());
        }
    }
}
