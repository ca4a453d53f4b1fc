package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.store.StateStoreException;
import io.quorate.wal.io.FileLocks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The directory of a running store: wiped, but for its {@link HotKeyFile}, whenever it is claimed, and never by two at once. A directory that holds files but not
 * our marker is refused rather than wiped, since somebody else's data may lie there.
 */
final class LiveDirectory implements AutoCloseable {
    /** Marks a directory as ours to wipe, and carries the lock. */
    static final String MARKER = "QUORATE-LIVE";

    private static final byte[] MARKER_TEXT = "Running state of a Quorate replica, version 1: wiped at every start.\n"
            .getBytes(StandardCharsets.US_ASCII);

    private final Path directory;
    private final FileChannel channel;

    private LiveDirectory(Path directory, FileChannel channel) {
        this.directory = directory;
        this.channel = channel;
    }

    /** @throws StateStoreException if it is in use, or not ours to wipe */
    static LiveDirectory claim(Path directory) throws IOException {
        Files.createDirectories(directory);
        Path marker = directory.resolve(MARKER);
        List<Path> found = DirectoryFiles.list(directory);
        if (!found.isEmpty() && !Files.exists(marker)) {
            throw new StateStoreException(directory + " holds " + found.get(0).getFileName() + " but no " + MARKER
                    + ": it is no live directory of a replica, and is not wiped; give an empty or a new directory");
        }
        FileChannel channel = lock(directory, marker);
        try {
            channel.write(ByteBuffer.wrap(MARKER_TEXT), 0);
            LiveDirectory live = new LiveDirectory(directory, channel);
            live.wipe();
            return live;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    /** Locks a directory that this process has closed, and keeps its tables. Each opening leaves an empty log file, which is deleted. */
    static LiveDirectory resume(Path directory) throws IOException {
        for (Path file : DirectoryFiles.list(directory)) {
            if (file.toString().endsWith(".log") && Files.size(file) == 0) {
                Files.delete(file);
            }
        }
        return new LiveDirectory(directory, lock(directory, directory.resolve(MARKER)));
    }

    private static FileChannel lock(Path directory, Path marker) throws IOException {
        try {
            return FileLocks.tryLock(marker)
                    .orElseThrow(
                            () -> new StateStoreException(directory + " is in use by another process: stop it first"));
        } catch (OverlappingFileLockException e) {
            throw new StateStoreException(directory + " is in use by another store of this process", e);
        }
    }

    private void wipe() throws IOException {
        for (Path path : DirectoryFiles.list(directory)) {
            if (!List.of(MARKER, HotKeyFile.NAME).contains(path.getFileName().toString())) {
                DirectoryFiles.deleteTree(path);
            }
        }
    }

    Path path() {
        return directory;
    }

    /** Gives the directory free; its content stays until the next claim. */
    @Override
    public void close() throws IOException {
        channel.close();
    }
}
