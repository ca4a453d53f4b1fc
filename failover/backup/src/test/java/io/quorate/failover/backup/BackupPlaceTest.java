package io.quorate.failover.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topology.ClusterId;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupPlaceTest {
    private static final ClusterId CLUSTER = ClusterId.parse(new UUID(1, 2).toString());
    private static final Optional<Bytes> KEY = Optional.of(Bytes.wrap(new byte[16]));

    private final List<String> warnings = new ArrayList<>();
    private final BackupReport report = new BackupReport(new BackupListener() {
        @Override
        public void warning(String text) {
            warnings.add(text);
        }
    });

    @TempDir
    private Path directory;

    private BackupPlace place(Optional<Bytes> key) {
        return new BackupPlace(new DirectoryArchiveStore(directory), key, report);
    }

    private static BackupManifest manifest() {
        return new BackupManifest(
                UUID.randomUUID(),
                CLUSTER,
                1,
                List.of(),
                Map.of(),
                Map.of(),
                Optional.empty(),
                List.of(),
                List.of(),
                false,
                Optional.empty(),
                Optional.empty(),
                List.of());
    }

    private int begin() throws IOException {
        int number = place(KEY).begin(CLUSTER);
        place(KEY).folder(number).putIfAbsent("data/object", Bytes.EMPTY);
        return number;
    }

    private StoredBackup verify() throws IOException {
        StoredBackup backup = place(Optional.empty()).open(Optional.empty());
        backup.verify(backup.manifest().shards(), report);
        return backup;
    }

    @Test
    void everyFlippedTruncatedExtendedOrMissingObjectOfVersion1IsFound() throws IOException {
        ArchiveStore fixture = new DirectoryArchiveStore(Path.of("src/test/backups/version-1"));
        for (String name : fixture.list("")) {
            new DirectoryArchiveStore(directory).putIfAbsent(name, fixture.get(name));
        }
        for (String name : fixture.list("")) {
            byte[] intact = fixture.get(name).toArray();
            byte[] flipped = intact.clone();
            flipped[intact.length / 2] ^= 1;
            for (byte[] damaged : List.of(
                    flipped,
                    new byte[0],
                    Arrays.copyOf(intact, intact.length - 1),
                    Arrays.copyOf(intact, intact.length + 1))) {
                Files.write(directory.resolve(name), damaged);
                assertThatThrownBy(this::verify, name)
                        .isInstanceOf(IOException.class)
                        .hasMessageContaining("damaged");
            }
            Files.delete(directory.resolve(name));
            assertThatThrownBy(this::verify, name).isInstanceOf(IOException.class);
            Files.write(directory.resolve(name), intact);
        }
        assertThat(verify().manifest().shards())
                .extracting(shard -> shard.name().value())
                .containsExactly("carts", "orders");
    }

    @Test
    void anUnfinishedBackupIsPassedOverButADamagedOneIsNot() throws IOException {
        int first = begin();
        assertThatThrownBy(() -> place(KEY).open(Optional.empty())).hasMessageContaining("incomplete");
        place(KEY).commit(first, manifest());
        int second = begin();
        assertThat(place(KEY).open(Optional.empty()).number()).isEqualTo(first);
        assertThat(warnings).anyMatch(line -> line.contains("backup 2 was not finished"));

        place(KEY).commit(second, manifest());
        Files.delete(directory.resolve("backup-2/manifest"));
        assertThatThrownBy(() -> place(KEY).open(Optional.empty())).hasMessageContaining("manifest is missing");
        assertThat(place(KEY).open(Optional.of(first)).number()).isEqualTo(first);
    }

    @Test
    void onlyABackupThatCanNoLongerBeCommittedIsDeleted() throws IOException {
        int killedAfterCommit = begin();
        place(KEY)
                .folder(killedAfterCommit)
                .content()
                .putIfAbsent("manifest", manifest().encode());
        int overtaken = begin();
        int finished = begin();
        begin();

        place(KEY).commit(finished, manifest());

        assertThat(new DirectoryArchiveStore(directory).list(""))
                .filteredOn(name -> name.contains("/data/"))
                .containsExactly("backup-1/data/object", "backup-3/data/object", "backup-4/data/object");
        assertThatThrownBy(() -> place(KEY).commit(overtaken, manifest())).hasMessageContaining("finished first");
    }

    @Test
    void aMissingOrWrongKeyIsNamed() throws IOException {
        place(KEY).commit(begin(), manifest());

        assertThatThrownBy(this::verify).hasMessageContaining("pass --key");
        assertThatThrownBy(() -> place(Optional.empty()).begin(CLUSTER)).hasMessageContaining("pass --key");
        assertThatThrownBy(() -> place(Optional.of(Bytes.wrap(new byte[32]))).open(Optional.empty()))
                .hasMessageContaining("this key");
    }
}
