package io.quorate.statemachine.shard.period;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BookmarkTest {
    private static final byte[] VERSION_1 = HexFormat.of().parseHex("01046b37c6ba2618");

    @TempDir
    private Path directory;

    private Bytes read(byte[] content) throws IOException {
        return new Bookmark(Files.write(directory.resolve("mark"), content)).read();
    }

    @Test
    void theStoredFormatStays() throws IOException {
        assertThat(read(VERSION_1)).isEqualTo(Bytes.utf8("k7"));

        Bookmark bookmark = new Bookmark(directory.resolve("new"));
        bookmark.write(Bytes.utf8("k7"));
        assertThat(bookmark.file()).hasBinaryContent(VERSION_1);
        bookmark.write(Bytes.EMPTY);
        assertThat(bookmark.file()).doesNotExist();
        assertThat(bookmark.read()).isEqualTo(Bytes.EMPTY);
    }

    @Test
    void aDamagedTornOrNewerFileStandsForTheBeginning() throws IOException {
        for (int at = 0; at < VERSION_1.length; at++) {
            byte[] flipped = VERSION_1.clone();
            flipped[at] ^= 1;
            assertThat(read(flipped)).isEqualTo(Bytes.EMPTY);
            assertThat(read(Arrays.copyOf(VERSION_1, at))).isEqualTo(Bytes.EMPTY);
        }
        Encoder newer = new Encoder().u8(2).bytes(Bytes.utf8("k7")).checksum();
        assertThat(read(newer.toBytes().toArray())).isEqualTo(Bytes.EMPTY);
    }
}
