package io.quorate.statemachine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.rocksdb.CheckpointManifest.FileEntry;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Where keys lie decides how often RocksDB writes them again. */
class KeyLayoutTest {
    @TempDir
    private Path root;

    private final RocksDbStateStoreFactory factory =
            new RocksDbStateStoreFactory(new RocksDbMemory(8 << 20, 4 << 20, 256 << 10, 2));

    @AfterEach
    void close() {
        factory.close();
    }

    /** Of a megabyte under ascending keys, each with a session's row: too few tables to be merged. */
    private List<LiveFileMetaData> tablesOf(StateStore opened) throws RocksDBException {
        Path checkpoint = root.resolve("checkpoint");
        try (StateStore store = opened) {
            for (int i = 0; i < 100; i++) {
                StateBatch batch = new StateBatch();
                batch.put(Keyspace.USER, States.key(i), States.noise(i, 10_000));
                batch.put(Keyspace.SESSIONS, States.key(0), States.key(i));
                store.write(batch, States.position(i));
                if (i == 50) {
                    // a flush takes all memtables that are full by then
                    await().until(() -> store.diskBytes() > 0);
                }
            }
            store.checkpoint(checkpoint);
        }
        try (RocksDB db = RocksDB.openReadOnly(checkpoint.toString())) {
            return db.getLiveFilesMetaData();
        }
    }

    @Test
    void aTableOfAscendingKeysReachesBackOverNoneThatCameBefore() throws RocksDBException {
        assertThat(tablesOf(factory.open(root.resolve("live"), Optional.empty())))
                .hasSizeGreaterThan(1)
                .extracting(table -> Bytes.wrap(table.smallestKey()))
                .doesNotHaveDuplicates();
    }

    @Test
    void whileAStoreIsLoadedOnlyItsLastTableReachesBeyondItsKeys() throws RocksDBException {
        assertThat(tablesOf(factory.openToLoad(root.resolve("live"))))
                .hasSizeGreaterThan(1)
                .filteredOn(table -> table.largestKey()[0] != KeyLayout.code(Keyspace.USER, Bytes.EMPTY))
                .hasSize(1);
    }

    @Test
    void aCheckpointOfVersionOneIsOpenedAndGoesOn() throws IOException, RocksDBException {
        Path old = root.resolve("old");
        try (RocksDB db = RocksDB.open(old.toString());
                FlushOptions now = new FlushOptions()) {
            db.put(new byte[] {0x00}, States.position(6).encode().toArray());
            db.put(new byte[] {0x10, 'k'}, new byte[] {'v'});
            db.flush(now);
        }
        describeInVersionOne(old);

        try (StateStore store = factory.open(root.resolve("live"), Optional.of(old))) {
            assertThat(store.position()).isEqualTo(States.position(6));
            States.put(store, 7, States.key(7), Bytes.EMPTY);
            assertThat(store.checkpoint(root.resolve("new"))).isEqualTo(States.position(7));
        }
        try (StateStore store = factory.open(root.resolve("live"), Optional.of(root.resolve("new")))) {
            assertThat(store.position()).isEqualTo(States.position(7));
            assertThat(store.view(Keyspace.USER).get(Bytes.utf8("k"))).contains(Bytes.utf8("v"));
        }
    }

    private static void describeInVersionOne(Path checkpoint) throws IOException {
        List<FileEntry> files = new ArrayList<>();
        for (Path file : DirectoryFiles.list(checkpoint)) {
            String name = file.getFileName().toString();
            if (!name.startsWith("LO")) { // LOCK and LOG, which no checkpoint has
                files.add(new FileEntry(name, Files.size(file), DirectIo.WHERE_POSSIBLE.crc32c(file)));
            }
        }
        byte[] bytes =
                new CheckpointManifest(States.position(6), files).encode().toArray();
        ByteBuffer out = ByteBuffer.wrap(bytes).putShort(8, (short) 1);
        out.putInt(12, Bytes.wrap(bytes, 0, 12).crc32c());
        out.putInt(bytes.length - 4, Bytes.wrap(bytes, 0, bytes.length - 4).crc32c());
        Files.write(checkpoint.resolve(CheckpointManifest.FILE_NAME), bytes);
    }
}
