package io.quorate.statemachine.shard.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.rocksdb.RocksDbMemory;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import io.quorate.statemachine.shard.period.Bookmark;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.statemachine.store.apply.CheckpointStorage;
import io.quorate.wal.files.FileCheckpoint;
import io.quorate.wal.files.FileList;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointScrubTest {
    private static final int ROW_BYTES = 220_000;

    @TempDir
    private Path directory;

    private final RocksDbStateStoreFactory stores = new RocksDbStateStoreFactory(RocksDbMemory.lan());
    private final List<Long> read = new ArrayList<>();
    private StateStore store;
    private Path newest;
    private int index;

    @BeforeEach
    void open() throws IOException {
        Files.createDirectory(directory.resolve("sm"));
        store = stores.open(directory.resolve("live"), Optional.empty());
    }

    @AfterEach
    void close() {
        store.close();
        stores.close();
    }

    private static byte[] noise(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    /** Deletes the newest checkpoint, and returns the place of the next. */
    private Path replaceCheckpoint() throws IOException {
        if (newest != null) {
            DurableFiles.deleteTree(newest);
        }
        newest = directory.resolve("sm").resolve(CheckpointStorage.nameOf(1, ++index));
        return newest;
    }

    /** Adds tables of more than 1 MiB, each of another size and in a new checkpoint. */
    private void addTables(int count) throws IOException {
        for (int table = 0; table < count; table++) {
            StateBatch batch = new StateBatch();
            for (int row = 0; row < 5; row++) {
                batch.put(
                        Keyspace.USER, Bytes.utf8(index + "/" + row), Bytes.wrap(noise(ROW_BYTES + 100 * index + row)));
            }
            store.write(batch, new Position(new Lsn(index + 1), 1, index, 0));
            store.checkpoint(replaceCheckpoint());
        }
    }

    private void save(String... names) throws IOException {
        Path tree = Files.createDirectory(directory.resolve("tree"));
        for (String name : names) {
            Files.write(tree.resolve(name), noise((1 << 20) + name.charAt(0)));
        }
        new FileCheckpoint(
                        Files.createDirectory(replaceCheckpoint()), Bytes.EMPTY, FileList.of(tree, FileList.Item::of))
                .write(tree, rows -> {});
    }

    private List<Path> tables() throws IOException {
        try (Stream<Path> files = Files.list(newest)) {
            return files.filter(file -> file.toString().endsWith(".sst"))
                    .sorted()
                    .toList();
        }
    }

    private List<Long> sizes() throws IOException {
        return tables().stream().map(file -> file.toFile().length()).toList();
    }

    private static void flip(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
    }

    private CheckpointScrub begin(StateStoreFactory factory) {
        read.clear();
        return new CheckpointScrub(
                new CheckpointStorage(directory.resolve("sm")),
                factory,
                new Bookmark(directory.resolve("mark")),
                directory.resolve("links"));
    }

    private void note(long bytes) {
        if (bytes > ROW_BYTES) {
            read.add(bytes);
        }
    }

    /** Begins a pass, and reads so many large files. */
    private CheckpointScrub steps(int count) throws IOException {
        CheckpointScrub scrub = begin(stores);
        while (read.size() < count) {
            scrub.step(this::note);
        }
        return scrub;
    }

    private void finish(CheckpointScrub scrub) throws IOException {
        while (!scrub.isDone()) {
            scrub.step(this::note);
        }
    }

    private void assertFinds(CheckpointScrub scrub, Path damaged) {
        assertThatThrownBy(() -> finish(scrub))
                .hasMessageContaining(damaged + " has checksum")
                .matches(DiskErrors::isDamage);
    }

    @Test
    void aRestartContinuesAfterTheBookmarkAndFindsADamagedTableBeyondIt() throws IOException {
        addTables(4);
        steps(2);
        flip(tables().get(3));

        CheckpointScrub restarted = begin(stores);
        assertFinds(restarted, tables().get(3));
        assertThat(read).containsExactly(sizes().get(2));
        assertFinds(restarted, tables().get(3));
    }

    @Test
    void aPassThatBeginsAtTheBookmarkAlsoReadsTheTablesBeforeIt() throws IOException {
        addTables(3);
        steps(2);
        finish(begin(stores));
        assertThat(read).startsWith(sizes().get(2)).containsExactlyInAnyOrderElementsOf(sizes());
        assertThat(directory.resolve("mark")).doesNotExist();

        steps(2);
        flip(tables().get(1));
        assertFinds(begin(stores), tables().get(1));
    }

    @Test
    void aPassOutlastsItsCheckpointsHoldsNoTableAndLeavesNewTablesToTheNext() throws IOException {
        addTables(3);
        CheckpointScrub scrub = steps(1);
        while (!scrub.isDone()) {
            addTables(1);
            assertThat(Files.getAttribute(tables().get(2), "unix:nlink"))
                    .as("the links of the running state and of the newest checkpoint")
                    .isEqualTo(2);
            scrub.step(this::note);
        }
        assertThat(read).isEqualTo(sizes().subList(0, 3));
    }

    @Test
    void anOwnStatesFilesKeepTheirOrderWhenALaterSaveNumbersThemDifferently() throws IOException {
        save("b", "c", "d");
        CheckpointScrub scrub = steps(1);
        save("a", "b", "d");
        flip(newest.resolve("file.2"));

        assertFinds(scrub, newest.resolve("file.2"));
        assertThat(read).containsExactly((1L << 20) + 'b');
        assertFinds(begin(stores), newest.resolve("file.2"));
        assertThat(read).isEmpty();
    }

    @Test
    void aCustomStoreChecksItsWholeCheckpointInOneStep() throws IOException {
        StateStoreFactory custom = new StateStoreFactory() {
            @Override
            public StateStore open(Path live, Optional<Path> checkpoint) {
                return stores.open(live, checkpoint);
            }

            @Override
            public void verify(Path checkpoint, LongConsumer bytesRead) {
                stores.verify(checkpoint, bytesRead);
            }
        };
        addTables(2);
        CheckpointScrub scrub = begin(custom);
        scrub.step(this::note);
        assertThat(scrub.isDone()).isTrue();
        assertThat(read).isEqualTo(sizes());

        flip(tables().get(1));
        assertFinds(begin(custom), tables().get(1));
    }

    @Test
    void aStartCountsAsAScrub() {
        assertThat(Duration.ofNanos(Scrubber.restNanosAfterStart(0))).hasMinutes(1);
        assertThat(Duration.ofNanos(Scrubber.restNanosAfterStart(80L << 20))).hasSeconds(1000);
        assertThat(Duration.ofNanos(Scrubber.restNanosAfterStart(1L << 45))).hasDays(1);
    }
}
