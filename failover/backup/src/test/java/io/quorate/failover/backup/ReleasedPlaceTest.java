package io.quorate.failover.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.failover.backup.BackupManifest.SavedShard;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.ship.ShippedState;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads the place of a schedule of release 0.5, which {@code ProtectionData} wrote. */
class ReleasedPlaceTest {
    private static final Path FIXTURE = Path.of("../../cli/src/test/compatibility/3566c99a/data.zip");
    private static final ShardId ORDERS = new ShardId("orders");

    private ArchiveStore store;
    private Backups backups;

    @BeforeEach
    void unpack(@TempDir Path directory) throws IOException {
        Path place = directory.resolve("place");
        try (FileSystem zip = FileSystems.newFileSystem(FIXTURE);
                Stream<Path> files = Files.walk(zip.getPath("copies/scheduled"))) {
            for (Path file : files.toList()) {
                Files.copy(
                        file,
                        place.resolve(
                                zip.getPath("copies/scheduled").relativize(file).toString()));
            }
        }
        store = new DirectoryArchiveStore(place);
        backups = Backups.in(place);
    }

    @Test
    void theOwnerIsTheClusterOfItsBackups() throws IOException {
        assertThat(PlaceOwner.of(store)).contains(backups.list().get(0).cluster());
    }

    @Test
    void thePinAloneMakesTheBackupOfADestroyedFileALastCopy() throws IOException {
        assertThat(backups.inspect().get(0).lastCopyOf()).containsExactly(ORDERS);

        for (String pin : store.list("note1.1.pinned.")) {
            store.delete(pin);
        }

        assertThat(backups.inspect().get(0).lastCopyOf()).isEmpty();
    }

    @Test
    void theDigestsShowThatAnUnchangedStateNeedsNoNewLayer() throws IOException {
        StoredBackup newest = new BackupPlace(store, Optional.empty(), PlaceService.silent()).open(Optional.empty());
        SavedShard shard = newest.manifest().shards().get(0);
        List<ObjectRun> layers =
                shard.state().orElseThrow().layered().orElseThrow().layers();
        long thenMillis = backups.list().get(0).started().toEpochMilli();

        LayerWriter next = BackupBase.of(newest.manifest(), PlaceListing.of(store), thenMillis)
                .writer(store, "backup-9/data/orders.1", ORDERS);
        for (ShippedState part : SampleStates.read(newest.open(shard, bytes -> {}))) {
            next.add(part);
        }

        assertThat(next.finish().layers()).hasSizeGreaterThan(1).isEqualTo(layers);
    }
}
