package io.quorate.wal.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topology.ShardId;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Fuzz;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AfterProperty;
import net.jqwik.api.lifecycle.BeforeProperty;

/** Whatever stands in the place of an object, it is read or told as damage of the archive. */
class ArchiveFuzzTest {
    private static final String MANIFEST = "manifest/000000000002";
    private static final List<String> OF_PIECES = List.of("log/a", "state/b/000000", "state/b/000001");

    private Path directory;
    private ArchiveStore store;

    @BeforeProperty
    void write() throws IOException {
        directory = Files.createTempDirectory("archive");
        store = new DirectoryArchiveStore(directory);
        Archive archive = Archive.open(store, new ShardId("s1"), "kv");
        archive.date(new WallTimes.Span(new Lsn(1), 1, 1, -7, false));
        ArchiveTest.addLog(archive, "a", 1, 3);
        ArchiveTest.addState(archive, "b", 3);
        sealed().putIfAbsent("sealed", Bytes.utf8("content"));
        verify();
    }

    @AfterProperty
    void delete() throws IOException {
        DurableFiles.deleteTree(directory);
    }

    private ArchiveStore sealed() {
        return new SealedArchiveStore(store, new byte[16]);
    }

    private void verify() throws IOException {
        Archive archive = Archive.find(store).orElseThrow();
        archive.manifest().range();
        archive.manifest().holes();
        for (ArchivePiece piece : archive.manifest().pieces()) {
            ArchiveCheck check = new ArchiveCheck(piece);
            archive.read(piece, check::read);
            check.end();
        }
    }

    private void with(String name, Bytes content, Fuzz.Reading reading) throws IOException {
        Path object = directory.resolve(name);
        Path intact = Files.move(object, directory.resolve("intact"));
        Files.write(object, content.toArray());
        try {
            reading.run();
        } finally {
            Files.delete(object);
            Files.move(intact, object);
        }
    }

    private void assertRefused(String name, Bytes content, Fuzz.Reading reading) {
        assertThatThrownBy(() -> with(name, content, reading)).isInstanceOf(ArchiveDamagedException.class);
    }

    @Property(tries = 500)
    void aBrokenManifestIsRefused(@ForAll long seed) throws IOException {
        assertRefused(MANIFEST, new Fuzz(seed).broken(store.get(MANIFEST)), this::verify);
    }

    @Example
    void aManifestOfTheFirstVersionIsDatedByClusterTime() throws IOException {
        String body = store.get(MANIFEST).utf8().replaceAll("(QUORATE-ARCHIVE|clock) .*\n", "");
        ArchiveManifest old = ArchiveManifest.decode(
                2,
                Bytes.utf8(String.format(
                        "QUORATE-ARCHIVE 1 %08x\n%s", Bytes.utf8(body).crc32c(), body)));
        ArchiveManifest dated = Archive.find(store).orElseThrow().manifest();
        assertThat(old.pieces()).isEqualTo(dated.pieces());
        assertThat(old.times().of(new Lsn(2), 20).toEpochMilli()).isEqualTo(20);
        assertThat(dated.times().of(new Lsn(2), 20).toEpochMilli()).isEqualTo(13);
    }

    @Property
    void aBrokenManifestWithTheRightChecksumIsReadOrRefused(@ForAll long seed) throws IOException {
        String whole = store.get(MANIFEST).utf8();
        String body = new Fuzz(seed)
                .broken(Bytes.utf8(whole.substring(whole.indexOf('\n') + 1)))
                .utf8();
        Bytes forged = Bytes.utf8(
                String.format("QUORATE-ARCHIVE 2 %08x\n%s", Bytes.utf8(body).crc32c(), body));
        // also by the store itself: a name may have become that of a directory
        Fuzz.readsOrRefuses(() -> with(MANIFEST, forged, this::verify), IOException.class);
    }

    @Property(tries = 500)
    void aBrokenPieceIsRefusedAlsoWhereItsRecordHasTheRightChecksum(@ForAll long seed) throws IOException {
        String name = OF_PIECES.get(Math.floorMod(seed, OF_PIECES.size()));
        LogRecord record = LogRecord.decode(store.get(name), 0);
        Fuzz fuzz = new Fuzz(seed);
        assertRefused(name, fuzz.broken(record.encoded()), this::verify);
        assertRefused(
                name,
                LogRecord.sessionless(record.kind(), fuzz.broken(record.payload()))
                        .encoded(),
                this::verify);
    }

    @Property(tries = 500)
    void aBrokenEncryptedObjectIsRefused(@ForAll long seed) throws IOException {
        assertRefused("sealed", new Fuzz(seed).broken(store.get("sealed")), () -> sealed().get("sealed"));
    }
}
