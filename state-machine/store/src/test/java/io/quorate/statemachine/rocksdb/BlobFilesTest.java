package io.quorate.statemachine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.store.Keyspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BlobFilesTest {
    private static final int VALUE_BYTES = 270_000;

    @TempDir
    private Path root;

    private final RocksDbStateStoreFactory factory = new RocksDbStateStoreFactory(RocksDbMemory.local());
    private RocksDbStateStore store;
    private long index;

    @AfterEach
    void close() {
        store.close();
        factory.close();
    }

    @BeforeEach
    void writeEightLargeValues() {
        store = (RocksDbStateStore) factory.open(root.resolve("live"), Optional.empty());
        for (int key = 0; key < 8; key++) {
            put(key, VALUE_BYTES);
        }
        store.flush(true);
    }

    private void put(int key, int length) {
        States.put(store, index++, States.key(key), States.noise(key, length));
    }

    private Path blobFile(String directory) throws IOException {
        List<Path> files = DirectoryFiles.list(root.resolve(directory)).stream()
                .filter(file -> file.toString().endsWith(BlobFiles.SUFFIX))
                .toList();
        assertThat(files).hasSize(1);
        return files.get(0);
    }

    private void shrinkValuesBefore(int end) {
        IntStream.range(0, end).forEach(key -> put(key, 1));
    }

    private void compact() {
        for (int table = store.backlog().tables(); table < StoreShape.DEFAULT_TABLES; table++) {
            put(0, 1);
            store.flush(true);
        }
        await().until(() -> store.backlog().tables() < StoreShape.DEFAULT_TABLES);
    }

    @Test
    void neitherACompactionNorARestartCopiesLargeValues() throws IOException {
        store.checkpoint(root.resolve("before"));
        compact();
        store.checkpoint(root.resolve("after"));
        store.close();
        store = (RocksDbStateStore) factory.open(root.resolve("live"), Optional.of(root.resolve("after")));
        assertThat(Files.isSameFile(blobFile("before"), blobFile("live"))).isTrue();
    }

    @Test
    void aFileThatIsMostlyGarbageIsCollectedWithoutFurtherWrites() {
        shrinkValuesBefore(7);
        compact();
        assertThat(store.diskBytes()).isGreaterThan(8 * VALUE_BYTES);
        store.checkpoint(root.resolve("checkpoint"));
        await().until(() -> store.diskBytes() < 2 * VALUE_BYTES);
        assertThat(store.view(Keyspace.USER).get(States.key(7))).contains(States.noise(7, VALUE_BYTES));
    }

    @Test
    void aFullDiskGetsAllGarbageBack() {
        shrinkValuesBefore(3);
        compact();
        store.reclaim(Long.MAX_VALUE);
        assertThat(store.diskBytes()).isBetween(5L * VALUE_BYTES, 6L * VALUE_BYTES);
    }

    @Test
    void aCheckpointHasTheChecksumOfWhatWasWritten() throws IOException {
        CheckpointDamageTest.flip(blobFile("live"), 1_000);
        store.checkpoint(root.resolve("checkpoint"));
        assertThatThrownBy(() -> RocksDbStateStoreFactory.verify(root.resolve("checkpoint")))
                .hasMessageContaining(blobFile("checkpoint") + " has checksum");
    }
}
