package io.quorate.wal.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topology.ShardId;
import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.Directory;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShippedState;
import io.quorate.wal.ship.ShippedState.Copy;
import io.quorate.wal.ship.ShippedState.Range;
import io.quorate.wal.ship.ShippedState.Row;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotFileTest {
    private static final Copy COPY = new Copy(7, LogHistory.of(new UUID(1, 2)), new Lsn(42), 1000, 0);

    @TempDir
    private Path directory;

    private static List<ShippedState> parts(int count, int valueBytes) {
        List<ShippedState> parts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            byte[] value = new byte[valueBytes];
            new Random(i).nextBytes(value);
            Row row = new Row(Bytes.utf8("key" + i), Bytes.wrap(value));
            Range range = new Range(0, row.key(), Optional.empty());
            parts.add(new ShippedState(COPY, i, i == count - 1, false, range, List.of(row)));
        }
        return parts;
    }

    private static byte[] written(List<ShippedState> parts) {
        return written(parts, Optional.empty());
    }

    private static byte[] written(List<ShippedState> parts, Optional<Bytes> origin) {
        SnapshotFile.Writer writer = new SnapshotFile.Writer(new ShardId("orders"), "kv", origin);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        parts.forEach(part -> writer.write(part, out));
        return out.toByteArray();
    }

    private BlockFile open(byte[] content) throws IOException {
        Files.write(directory.resolve("snapshot"), content);
        return Directory.onDisk(directory).open("snapshot");
    }

    private Optional<List<ShippedState>> read(byte[] content) throws IOException {
        try (BlockFile file = open(content)) {
            Optional<Archive> archive = SnapshotFile.find(file);
            List<ShippedState> parts = new ArrayList<>();
            if (archive.isPresent()) {
                ArchivePiece state = archive.get().manifest().pieces().get(0);
                archive.get().read(state, record -> parts.add(ShippedState.decode(record.payload())));
            }
            return archive.map(found -> parts);
        }
    }

    @Test
    void aLargeStateIsReadInSeveralObjects() throws IOException {
        List<ShippedState> parts = parts(17, 1 << 20);
        byte[] content = written(parts);
        assertThat(read(content).orElseThrow().equals(parts)).isTrue();
        try (BlockFile file = open(content)) {
            ArchiveManifest manifest = SnapshotFile.find(file).orElseThrow().manifest();
            assertThat(manifest.end()).isEqualTo(COPY.lsn());
            assertThat(manifest.history()).isEqualTo(COPY.history());
            assertThat(manifest.pieces().get(0).objects()).isEqualTo(3);
        }
    }

    @Test
    void anOriginLiesBeforeTheManifestOfAFileOfVersion2() throws IOException {
        List<ShippedState> parts = parts(2, 10);
        byte[] without = written(parts);
        Bytes old = Bytes.wrap(without);
        int stateBytes = old.intAt(without.length - 30);
        int manifestBytes = old.intAt(without.length - 26);
        byte[] with = ByteBuffer.allocate(without.length + 8)
                .put(without, 0, stateBytes)
                .put(Bytes.utf8("here").buffer())
                .put(without, stateBytes, manifestBytes)
                .putInt(stateBytes)
                .putInt(4)
                .putInt(manifestBytes)
                .putInt(3)
                .put(Bytes.utf8("QUORATE-SNAPSHOT 2").buffer())
                .array();

        assertThat(written(parts, Optional.of(Bytes.utf8("here")))).isEqualTo(with);
        assertThat(read(with)).contains(parts);
        try (BlockFile file = open(with)) {
            assertThat(SnapshotFile.find(file).orElseThrow().origin()).contains(Bytes.utf8("here"));
        }
        try (BlockFile file = open(without)) {
            assertThat(SnapshotFile.find(file).orElseThrow().origin()).isEmpty();
        }
    }

    @Test
    void aFileThatEndsEarlyIsNoSnapshot() throws IOException {
        byte[] content = written(parts(2, 10));
        for (int length = 0; length < content.length; length++) {
            assertThat(read(Arrays.copyOf(content, length))).isEmpty();
        }
    }

    @Test
    void noChangedByteGoesUnnoticed() throws IOException {
        byte[] content = written(parts(2, 10));
        for (int at = 0; at < content.length - "QUORATE-SNAPSHOT 1".length(); at++) {
            byte[] changed = content.clone();
            changed[at] ^= (byte) 0x80;
            assertThatThrownBy(() -> read(changed), "byte %d", at).isInstanceOf(ArchiveDamagedException.class);
        }
    }
}
