package io.quorate.wal.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TemporaryDirectoryTest {
    @TempDir
    Path parent;

    @Test
    void aDirectoryStaysWhileItIsOpenAndGoesWithItsContent() throws IOException {
        try (TemporaryDirectory first = TemporaryDirectory.createIn(parent)) {
            Path file = Files.createFile(first.path().resolve("library.so"));
            TemporaryDirectory.createIn(parent).close();
            assertThat(file).exists();
        }
        assertThat(parent).isEmptyDirectory();
    }

    @Test
    void theNextOneDeletesWhatKilledProcessesLeft() throws IOException {
        Path killed = Files.createDirectory(parent.resolve("quorate-scratch1234567890123456789"));
        Files.createFile(killed.resolve("LOCK"));
        Files.createFile(killed.resolve("library.so"));
        Files.createDirectory(parent.resolve("quorate-scratch2234567890123456789"));
        old(Files.createFile(
                parent.resolve("liborg_apache_ratis_thirdparty_netty_tcnative_linux_x86_641234567890123456.so")));
        old(Files.createFile(parent.resolve("libzstd-jni-1.5.7-281234567890123456.so")));
        Path ofEarlierRelease = Files.createDirectory(parent.resolve("quorate-rocksdb3234567890123456789"));
        Files.createFile(ofEarlierRelease.resolve("library.so"));
        old(ofEarlierRelease);

        TemporaryDirectory.createIn(parent).close();

        assertThat(parent).isEmptyDirectory();
    }

    @Test
    void otherFilesAndTheTargetsOfLinksStay() throws IOException {
        Path data = Files.createDirectory(parent.resolve("quorate-scratch-data"));
        Path file = Files.createFile(data.resolve("file"));
        old(data);
        Files.createSymbolicLink(parent.resolve("quorate-scratch1234567890123456789"), data);
        Path loading =
                Files.createFile(parent.resolve("liborg_apache_ratis_thirdparty_netty_tcnative1234567890123456.so"));
        Path installed = Files.createFile(parent.resolve("libzstd-jni-1.5.7-28.so"));
        old(installed);

        TemporaryDirectory.createIn(parent).close();

        assertThat(file).exists();
        assertThat(loading).exists();
        assertThat(installed).exists();
    }

    @Test
    void aUsersNumberedDirectoriesStay() throws IOException {
        for (String name : List.of("quorate-rocksdb1", "quorate-scratch2", "quorate-scratch1767225600000")) {
            Path data = Files.createDirectory(parent.resolve(name));
            Path file = Files.createFile(data.resolve("NODE"));
            old(data);

            TemporaryDirectory.createIn(parent).close();

            assertThat(file).exists();
        }
    }

    private static void old(Path path) throws IOException {
        Files.setLastModifiedTime(path, FileTime.fromMillis(0));
    }
}
