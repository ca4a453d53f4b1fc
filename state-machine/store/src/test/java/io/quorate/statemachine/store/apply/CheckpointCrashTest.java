package io.quorate.statemachine.store.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.rocksdb.RocksDbMemory;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import io.quorate.statemachine.shard.log.SteppedFiles;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateDigest;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A process that is killed between any two changes of files while a checkpoint is made, published, or opened. Each leaves a directory, and
 * from each the replica opens again.
 */
class CheckpointCrashTest {
    @TempDir
    Path directory;

    private final RocksDbStateStoreFactory stores =
            new RocksDbStateStoreFactory(new RocksDbMemory(8 << 20, 4 << 20, 256 << 10, 2));
    private final List<Path> crashes = new ArrayList<>();
    /** What is copied at each step; nothing at first. */
    private Optional<Path> watched = Optional.empty();

    private final SteppedFiles files = new SteppedFiles(this::crash);

    @AfterEach
    void close() {
        stores.close();
    }

    /** Leaves a copy of what is on the disk now. */
    private void crash() {
        watched.ifPresent(root -> {
            Path copy = directory.resolve("crash-" + crashes.size());
            crashes.add(copy);
            try (Stream<Path> tree = Files.walk(root)) {
                for (Path from : tree.toList()) {
                    Path to = copy.resolve(directory.resolve("replica").relativize(from));
                    Files.createDirectories(to.getParent());
                    Files.copy(from, to);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private static void write(StateStore store, int count) {
        long first = store.position().index() + 1;
        for (long index = first; index < first + count; index++) {
            StateBatch batch = new StateBatch();
            batch.put(Keyspace.USER, Bytes.utf8("key " + index % 7), Bytes.utf8("value " + index));
            store.write(batch, new Position(new Lsn(index + 1), 1, index, 1000 + index));
        }
    }

    /** As {@link io.quorate.statemachine.store.apply.AppliedState#checkpoint} does, and Ratis once it has heard of it. */
    private static StateDigest checkpoint(CheckpointStorage storage, StateStore store) throws IOException {
        Path staging = storage.prepareStaging();
        storage.publish(staging, store.checkpoint(staging));
        storage.deleteOld();
        return digest(store);
    }

    private static StateDigest digest(StateStore store) {
        try (StateSnapshot snapshot = store.snapshot()) {
            return StateDigest.of(snapshot);
        }
    }

    /** Opens what a crash has left, as a restart does; there the replica goes on to its next checkpoint. */
    private StateDigest restart(Path crashed) throws IOException {
        CheckpointStorage storage = new CheckpointStorage(crashed.resolve("sm"));
        Path newest = storage.newest().orElseThrow().directory();
        StateDigest found;
        StateDigest next;
        try (StateStore store = stores.open(crashed.resolve("live"), Optional.of(newest))) {
            found = digest(store);
            write(store, 1);
            next = checkpoint(storage, store);
        }
        assertThat(storage.newest().orElseThrow().index())
                .isEqualTo(next.position().index());
        return found;
    }

    @Test
    void aCrashWhileACheckpointIsMadeLeavesItWholeOrTheOneBefore() throws IOException {
        Path replica = files.path(directory.resolve("replica"));
        CheckpointStorage storage = new CheckpointStorage(replica.resolve("sm"));
        StateDigest before;
        StateDigest made;
        try (StateStore store = stores.open(replica.resolve("live"), Optional.empty())) {
            write(store, 10);
            checkpoint(storage, store);
            write(store, 10);
            before = checkpoint(storage, store);
            write(store, 10);
            watched = Optional.of(directory.resolve("replica/sm"));
            made = checkpoint(storage, store);
            crash();
            watched = Optional.empty();
        }
        List<StateDigest> found = new ArrayList<>();
        for (Path crashed : crashes) {
            found.add(restart(crashed));
        }
        int published = found.indexOf(made);
        assertThat(published).as("%s", found).isPositive();
        assertThat(found.subList(0, published)).containsOnly(before);
        assertThat(found.subList(published, found.size())).containsOnly(made);
    }

    @Test
    void aCrashWhileACheckpointIsOpenedLeavesItAsItWas() throws IOException {
        Path replica = files.path(directory.resolve("replica"));
        CheckpointStorage storage = new CheckpointStorage(replica.resolve("sm"));
        StateDigest made;
        try (StateStore store = stores.open(replica.resolve("live"), Optional.empty())) {
            write(store, 10);
            made = checkpoint(storage, store);
            write(store, 10); // is lost, and comes again from the log
        }
        watched = Optional.of(directory.resolve("replica"));
        stores.open(replica.resolve("live"), storage.newest().map(StateCheckpoint::directory))
                .close();
        crash();
        watched = Optional.empty();
        assertThat(crashes).hasSizeGreaterThan(5);
        for (Path crashed : crashes) {
            assertThat(restart(crashed)).as(crashed.toString()).isEqualTo(made);
        }
    }

    @Test
    void aCheckpointThatWasOnlyRenamedIsSyncedOnceBeforeItIsReliedOn() throws IOException {
        List<Path> synced = new ArrayList<>();
        Path real = directory.resolve("sm");
        CheckpointStorage storage = new CheckpointStorage(new SteppedFiles(() -> {}, synced::add).path(real));
        Files.createDirectories(real.resolve(CheckpointStorage.nameOf(1, 5)));
        assertThat(storage.reload().orElseThrow().index()).isEqualTo(5);
        storage.reload();
        assertThat(synced).containsExactly(real);
        Files.createDirectories(real.resolve(CheckpointStorage.nameOf(1, 9)));
        assertThat(storage.reload().orElseThrow().index()).isEqualTo(9);
        assertThat(synced).containsExactly(real, real);
    }
}
