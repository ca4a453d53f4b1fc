package io.quorate.wal.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryArchiveStoreTest {
    @TempDir
    Path directory;

    @Test
    void objectsAreListedWhereTheDirectoryIsALink() throws IOException {
        Path real = Files.createDirectory(directory.resolve("real"));
        ArchiveStore store = new DirectoryArchiveStore(Files.createSymbolicLink(directory.resolve("link"), real));
        store.putIfAbsent("log/a", Bytes.utf8("content"));
        assertThat(store.list("log/")).containsExactly("log/a");
    }

    @Test
    void objectsAreListedWhileOthersComeAndGo() throws Exception {
        ArchiveStore store = new DirectoryArchiveStore(directory);
        store.putIfAbsent("stays", Bytes.utf8("content"));
        FutureTask<Void> writer = new FutureTask<>(() -> {
            for (int i = 0; i < 5_000; i++) {
                Files.delete(Files.createFile(directory.resolve("goes-" + i)));
            }
            return null;
        });
        new Thread(writer).start();

        while (!writer.isDone()) {
            assertThat(store.list("")).contains("stays");
        }
        writer.get();
    }

    @Test
    void aPrefixMayEndAnywhereAndWhatBelongsToTheFileSystemIsNotEntered() throws IOException {
        ArchiveStore store = new DirectoryArchiveStore(directory);
        List<String> names = List.of("log/a", "state/s/0", "state/st/0");
        for (String name : names) {
            store.putIfAbsent(name, Bytes.EMPTY);
        }
        Files.createFile(directory.resolve("log/.writing-1"));
        Path lost = Files.createDirectory(directory.resolve("lost+found"));
        Files.createFile(lost.resolve("seen-by-root"));
        Set<PosixFilePermission> before = Files.getPosixFilePermissions(lost);
        Files.setPosixFilePermissions(lost, Set.of());
        try {
            for (String prefix : List.of("", "lo", "log/a", "log/a/", "state/s", "state/s/", "manifest/")) {
                assertThat(store.list(prefix))
                        .as(prefix)
                        .isEqualTo(names.stream()
                                .filter(name -> name.startsWith(prefix))
                                .toList());
            }
        } finally {
            Files.setPosixFilePermissions(lost, before);
        }
    }
}
