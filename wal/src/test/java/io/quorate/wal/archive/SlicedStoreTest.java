package io.quorate.wal.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.LogHistory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SlicedStoreTest {
    private static final int RECORD_BYTES = 300_000;
    private static final String OBJECT = "state/s/000000";
    private static final List<Bytes> RECORDS =
            IntStream.range(0, 5).mapToObj(SlicedStoreTest::record).toList();

    @TempDir
    private Path directory;

    private static Bytes record(int seed) {
        byte[] payload = new byte[RECORD_BYTES - LogRecord.HEADER_BYTES];
        new Random(seed).nextBytes(payload);
        return LogRecord.sessionless(EntryKind.STATE, Bytes.wrap(payload)).encoded();
    }

    private static Archive write(ArchiveStore store) throws IOException {
        Archive archive = Archive.open(store, new ShardId("s"), "kv");
        Archive.PieceWriter piece = archive.begin(ArchivePiece.Kind.STATE, "s");
        piece.put(RECORDS);
        piece.finish(new Archive.Content(new Lsn(1), new Lsn(1), 1, 1, LogHistory.of(new UUID(1, 2))));
        return archive;
    }

    private static List<Bytes> read(Archive archive) throws IOException {
        List<Bytes> records = new ArrayList<>();
        archive.read(archive.manifest().pieces().get(0), record -> records.add(record.encoded()));
        return records;
    }

    @Test
    void aDirectoryStoresSlicesAsOneObjectAndReadsThemRecordByRecord() throws IOException {
        DirectoryArchiveStore store = new DirectoryArchiveStore(directory);

        assertThat(read(write(store))).isEqualTo(RECORDS);
        assertThat(store.get(OBJECT)).isEqualTo(SlicedStore.join(RECORDS));
        assertThat(store.getSlices(OBJECT)).isEqualTo(RECORDS);
        assertThat(store.putSlices(OBJECT, RECORDS.subList(0, 2))).isFalse();
    }

    @Test
    void anotherStoreGetsWholeObjects() throws IOException {
        ArchiveStore store = new SealedArchiveStore(new DirectoryArchiveStore(directory), new byte[16]);

        assertThat(read(write(store))).isEqualTo(RECORDS);
        assertThat(SlicedStore.get(store, OBJECT)).containsExactly(SlicedStore.join(RECORDS));
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 31, 32, RECORD_BYTES + 1, 4 * RECORD_BYTES, Integer.MAX_VALUE})
    void aDamagedLengthIsReportedAtItsOffsetInTheObject(int length) throws IOException {
        Archive archive = write(new DirectoryArchiveStore(directory));
        byte[] object = Files.readAllBytes(directory.resolve(OBJECT));
        ByteBuffer.wrap(object).putInt(RECORD_BYTES, length);
        Files.write(directory.resolve(OBJECT), object);

        assertThatThrownBy(() -> read(archive))
                .isInstanceOf(ArchiveDamagedException.class)
                .hasMessageContaining("record at byte " + RECORD_BYTES);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 3 * RECORD_BYTES, 3 * RECORD_BYTES + 2, 5 * RECORD_BYTES - 1})
    void aTruncatedObjectIsDamage(int length) throws IOException {
        Archive archive = write(new DirectoryArchiveStore(directory));
        Files.write(directory.resolve(OBJECT), Arrays.copyOf(Files.readAllBytes(directory.resolve(OBJECT)), length));

        assertThatThrownBy(() -> read(archive)).isInstanceOf(ArchiveDamagedException.class);
    }

    @Test
    void anInterruptIsNotMistakenForAnUnreadableObject() throws IOException {
        Archive archive = write(new DirectoryArchiveStore(directory));

        Thread.currentThread().interrupt();
        try {
            assertThat(read(archive)).isEqualTo(RECORDS);
        } finally {
            Thread.interrupted();
        }
    }
}
