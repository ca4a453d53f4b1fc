package io.quorate.wal.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
}
