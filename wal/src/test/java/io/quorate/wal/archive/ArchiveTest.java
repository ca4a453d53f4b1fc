package io.quorate.wal.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topology.ShardId;
import io.quorate.wal.archive.ArchivePiece.Kind;
import io.quorate.wal.io.ArabicNames;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShippedEntries;
import io.quorate.wal.ship.ShippedState;
import io.quorate.wal.ship.ShippedState.Copy;
import io.quorate.wal.ship.ShippedState.Range;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchiveTest {
    private static final ShardId SHARD = new ShardId("s1");
    private static final LogHistory HISTORY = LogHistory.of(new UUID(1, 2));

    @TempDir
    Path directory;

    private ArchiveStore store() {
        return new SealedArchiveStore(new DirectoryArchiveStore(directory), new byte[16]);
    }

    private static Bytes log(long first, long last) {
        List<LogEntry> entries = new ArrayList<>();
        for (long lsn = first; lsn <= last; lsn++) {
            entries.add(new LogEntry(new Lsn(lsn), 1, 10 * lsn, LogRecord.sessionless(EntryKind.USER, Bytes.EMPTY)));
        }
        return LogRecord.sessionless(
                        EntryKind.SHIPPED, new ShippedEntries(HISTORY, 0, entries).encode(Compression.NONE))
                .encoded();
    }

    static boolean addLog(Archive archive, String name, long first, long last) throws IOException {
        Archive.PieceWriter writer = archive.begin(Kind.LOG, name);
        writer.put(log(first, last));
        return writer.finish(new Archive.Content(new Lsn(first), new Lsn(last), 10 * first, 10 * last, HISTORY));
    }

    static boolean addState(Archive archive, String name, long lsn) throws IOException {
        Archive.PieceWriter writer = archive.begin(Kind.STATE, name);
        for (int number = 0; number < 2; number++) {
            ShippedState part = new ShippedState(
                    new Copy(7, HISTORY, new Lsn(lsn), 10 * lsn, 0),
                    number,
                    number == 1,
                    false,
                    new Range(number, Bytes.EMPTY, Optional.empty()),
                    List.of());
            writer.put(LogRecord.sessionless(EntryKind.STATE, part.encode(Compression.NONE))
                    .encoded());
        }
        return writer.finish(new Archive.Content(new Lsn(lsn), new Lsn(lsn), 10 * lsn, 10 * lsn, HISTORY));
    }

    private static List<String> names(List<ArchivePiece> pieces) {
        return pieces.stream().map(ArchivePiece::name).toList();
    }

    @Test
    void anArchiveThatNeedsAMarkerBeginsOnlyWhereThatIs() throws IOException {
        MountPoint place = new MountPoint(directory);
        Archive.leaveMarker(place);
        Archive archive = Archive.open(place, SHARD, "kv");
        archive.requireMarker();

        place.mounted = false;
        assertThatThrownBy(() -> addLog(archive, "a", 1, 2)).hasMessageContaining("mounted");
        assertThat(Archive.find(place.bare)).isEmpty();

        place.mounted = true;
        assertThat(addLog(archive, "b", 1, 2)).isTrue();
        assertThat(archive.strays()).isEmpty();
    }

    @Test
    void ofTwoWritersOneIsToldToLookAgain() throws IOException {
        Archive old = Archive.open(store(), SHARD, "kv");
        Archive successor = Archive.open(store(), SHARD, "kv");
        assertThat(addLog(successor, "b", 1, 5)).isTrue();
        assertThat(addLog(old, "a", 1, 4)).isFalse();
        assertThat(old.manifest()).isEqualTo(successor.manifest());
        assertThat(old.strays()).containsExactly("log/a");
        assertThat(addLog(old, "c", 6, 9)).isTrue();
        assertThat(Archive.open(store(), SHARD, "kv").manifest()).isEqualTo(old.manifest());
        assertThat(old.manifest().end()).isEqualTo(new Lsn(9));
        assertThatThrownBy(() -> old.begin(Kind.LOG, "c").put(log(1, 2))).hasMessageContaining("there already");
        old.abandon();
        assertThat(store().list("log/")).contains("log/c");
    }

    @Test
    void namesWithLocalizedDigitsAreReadAndContinued() throws IOException {
        ArchiveStore store = new DirectoryArchiveStore(directory);
        Archive written = Archive.open(store, SHARD, "kv");
        assertThat(addState(written, "a", 5)).isTrue();
        for (String name : store.list("")) {
            ArabicNames.rename(directory.resolve(name));
        }
        Archive archive = Archive.find(store).orElseThrow();
        assertThat(archive.manifest()).isEqualTo(written.manifest());
        List<LogRecord> records = new ArrayList<>();
        archive.read(archive.manifest().pieces().get(0), records::add);
        assertThat(records).hasSize(2);
        assertThat(archive.strays()).isEmpty();
        for (int lsn = 6; lsn < 14; lsn++) {
            assertThat(addLog(archive, "l" + lsn, lsn, lsn)).isTrue();
            assertThat(Archive.find(store).orElseThrow().manifest().end()).isEqualTo(new Lsn(lsn));
        }
        assertThat(store.list("manifest/")).hasSize(8).allMatch(name -> name.matches("manifest/[0-9]+"));
    }

    @Test
    void whoeverIsFarBehindDoesNotTakeANameThatBecameFreeAgain() throws IOException {
        Archive old = Archive.open(store(), SHARD, "kv");
        assertThat(addLog(old, "a", 1, 1)).isTrue();
        Archive successor = Archive.open(store(), SHARD, "kv");
        for (int lsn = 2; lsn < 20; lsn++) {
            assertThat(addLog(successor, "s" + lsn, lsn, lsn)).isTrue();
        }
        assertThat(store().list("manifest/")).doesNotContain("manifest/000000000002");
        assertThat(addLog(old, "late", 2, 2)).isFalse();
        assertThat(old.manifest()).isEqualTo(successor.manifest());
        assertThat(Archive.open(store(), SHARD, "kv").manifest()).isEqualTo(successor.manifest());
    }

    @Test
    void nothingCountsThatWentToAMountPointWithoutItsFileSystem() throws IOException {
        MountPoint mount = new MountPoint(directory);
        Archive archive = Archive.open(mount, SHARD, "kv");
        addLog(archive, "a", 1, 1);

        mount.missOnePut();
        assertThatThrownBy(() -> addState(archive, "s", 1)).hasMessageContaining("state/s is not in");

        mount.afterPut = name -> {};
        mount.mounted = false;
        assertThatThrownBy(() -> addLog(archive, "b", 2, 2)).hasMessageContaining("manifest/ is not in");

        mount.beforePut = name -> mount.mounted = !name.startsWith("manifest/");
        assertThat(addLog(archive, "c", 2, 2)).isFalse();

        assertThat(Archive.find(mount.bare)).isEmpty();
        assertThat(names(Archive.find(mount.volume).orElseThrow().manifest().pieces()))
                .containsExactly("log/a");
    }

    @Test
    void whatBrokeOffIsAbandonedUnlessAManifestMayNameIt() throws IOException {
        MountPoint mount = new MountPoint(directory);
        Archive archive = Archive.open(mount, SHARD, "kv");
        mount.afterPut = name -> {
            if (name.endsWith("000001")) { // the second object of a state, and the first manifest
                throw new IOException("no answer");
            }
        };

        assertThatThrownBy(() -> addState(archive, "s", 1)).hasMessage("no answer");
        archive.abandon();
        assertThat(mount.list("")).isEmpty();

        assertThatThrownBy(() -> addLog(archive, "a", 1, 1)).hasMessage("no answer");
        archive.abandon();
        assertThat(mount.list("")).containsExactly("log/a", "manifest/000000000001");
    }

    @Test
    void manySmallPiecesBecomeOne() throws IOException {
        MountPoint mount = new MountPoint(directory);
        Archive archive = Archive.open(mount, SHARD, "kv");
        int pieces = 300;
        for (int lsn = 1; lsn <= pieces; lsn++) {
            addLog(archive, "p" + lsn, lsn, lsn);
            if (lsn == 100) {
                addState(archive, "s", lsn);
            }
            if (lsn == 256) {
                mount.missOnePut();
                assertThatThrownBy(() -> archive.merge("missed", Set.of()))
                        .hasMessageContaining("log/missed is not in");
            }
            assertThat(archive.merge("m" + lsn, Set.of())).isTrue();
        }
        assertThat(archive.manifest().pieces()).hasSize(2 + pieces - 256);
        assertThat(archive.manifest().holes()).isEmpty();
        assertThat(archive.strays()).isEmpty();
        long entries = 0;
        for (ArchivePiece piece : archive.manifest().pieces()) {
            ArchiveCheck check = new ArchiveCheck(piece);
            archive.read(piece, check::read);
            check.end();
            entries += check.entries();
        }
        assertThat(entries).isEqualTo(pieces);
    }

    @Test
    void theWayToAnEntryBeginsAtTheNewestStateBeforeIt() throws IOException {
        Archive archive = Archive.open(store(), SHARD, "kv");
        assertThatThrownBy(() -> archive.manifest().path(Lsn.ZERO, new Lsn(1), Long.MAX_VALUE))
                .hasMessageContaining("nothing yet");
        addLog(archive, "a", 1, 5);
        addState(archive, "s", 7);
        addLog(archive, "b", 6, 9);
        addLog(archive, "c", 10, 12);
        ArchiveManifest manifest = archive.manifest();
        assertThat(names(manifest.path(Lsn.ZERO, new Lsn(6), Long.MAX_VALUE))).containsExactly("log/a", "log/b");
        assertThat(names(manifest.path(Lsn.ZERO, new Lsn(9), Long.MAX_VALUE))).containsExactly("state/s", "log/b");
        assertThat(names(manifest.path(Lsn.ZERO, new Lsn(99), 100))).containsExactly("state/s", "log/b", "log/c");
        assertThat(names(manifest.path(Lsn.ZERO, new Lsn(99), 69))).containsExactly("log/a", "log/b");
        archive.forgetBefore(69);
        assertThat(archive.manifest()).as("all of it is needed").isEqualTo(manifest);
        archive.forgetBefore(70);
        assertThat(names(archive.manifest().pieces())).containsExactly("state/s", "log/b", "log/c");
        assertThat(archive.strays()).isEmpty();
        assertThat(store().list("log/")).containsExactly("log/b", "log/c");
        assertThatThrownBy(() -> archive.manifest().path(Lsn.ZERO, new Lsn(6), Long.MAX_VALUE))
                .hasMessageContaining("entries 7 ");
    }

    @Test
    void aHoleInTheLogIsNamed() throws IOException {
        Archive archive = Archive.open(store(), SHARD, "kv");
        addLog(archive, "a", 1, 5);
        addState(archive, "s", 20);
        addLog(archive, "b", 21, 25);
        ArchiveManifest manifest = archive.manifest();
        assertThat(names(manifest.path(Lsn.ZERO, new Lsn(5), Long.MAX_VALUE))).containsExactly("log/a");
        assertThat(names(manifest.path(Lsn.ZERO, new Lsn(99), Long.MAX_VALUE))).containsExactly("state/s", "log/b");
        assertThatThrownBy(() -> manifest.path(Lsn.ZERO, new Lsn(19), Long.MAX_VALUE))
                .hasMessageContaining("lacks entry 6 ");
        assertThatThrownBy(() -> manifest.path(Lsn.ZERO, new Lsn(99), 100))
                .as("what is missing may be of that time")
                .hasMessageContaining("lacks entry 6 ");
        assertThat(manifest.holes()).containsExactly("entries 6 to 20 are not in the archive");
    }

    @Test
    void whatIsNotAsItWasWrittenIsNamedAndNeverUsed() throws IOException {
        Archive archive = Archive.open(store(), SHARD, "kv");
        addLog(archive, "a", 1, 5);
        ArchivePiece piece = archive.manifest().pieces().get(0);
        List<LogRecord> read = new ArrayList<>();
        archive.read(piece, read::add);
        assertThat(read).hasSize(1);
        Path file = directory.resolve("log/a");
        byte[] whole = Files.readAllBytes(file);
        for (int at = 0; at < whole.length; at += 7) {
            byte[] broken = whole.clone();
            broken[at] ^= 8;
            Files.write(file, broken);
            assertThatThrownBy(() -> archive.read(piece, record -> {
                        throw new AssertionError("used: " + record);
                    }))
                    .isInstanceOf(ArchiveDamagedException.class)
                    .hasMessageContaining("log/a");
        }
        Files.delete(file);
        assertThatThrownBy(() -> archive.read(piece, read::add)).hasMessageContaining("not there");
        Path manifest = directory.resolve("manifest/000000000001");
        Files.write(manifest, new byte[40]);
        assertThatThrownBy(() -> Archive.open(store(), SHARD, "kv")).hasMessageContaining("manifest/000000000001");
        Archive plain = Archive.open(new DirectoryArchiveStore(directory.resolve("plain")), SHARD, "kv");
        addLog(plain, "a", 1, 5);
        Path text = directory.resolve("plain/manifest/000000000001");
        Files.writeString(text, Files.readString(text).replace("log 1 5", "log 1 6"));
        assertThatThrownBy(() -> Archive.find(new DirectoryArchiveStore(directory.resolve("plain"))))
                .hasMessageContaining("checksum");
    }

    @Test
    void anObjectCannotTakeThePlaceOfAnother() throws IOException {
        store().putIfAbsent("log/a", log(1, 2));
        store().putIfAbsent("log/b", log(3, 4));
        Files.copy(directory.resolve("log/a"), directory.resolve("log/b"), StandardCopyOption.REPLACE_EXISTING);
        assertThat(store().get("log/a")).isEqualTo(log(1, 2));
        assertThatThrownBy(() -> store().get("log/b")).hasMessageContaining("log/b");
        assertThatThrownBy(() -> store().putIfAbsent("../x", Bytes.EMPTY)).hasMessageContaining("no name");
    }

    @Test
    void aCheckSeesWhatIsMissing() throws IOException {
        ArchivePiece piece = new ArchivePiece(Kind.LOG, new Lsn(1), new Lsn(5), 0, 0, 0, 0, "log/a", 1);
        ArchiveCheck check = new ArchiveCheck(piece);
        check.read(LogRecord.decode(log(1, 4), 0));
        assertThatThrownBy(check::end).hasMessageContaining("ends before entry 5");
        assertThatThrownBy(() -> check.read(LogRecord.decode(log(6, 6), 0))).hasMessageContaining("where 5 should be");
        assertThat(check.entries()).isEqualTo(4);
    }
}
