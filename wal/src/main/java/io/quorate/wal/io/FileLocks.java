package io.quorate.wal.io;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Locks files, by which the one user of a directory is told from any other, in whatever process.
 *
 * <p>POSIX drops all locks that a process has on a file when the process closes that file anywhere ({@code fcntl}, F_SETLK). So a file that
 * another part of this process has locked is neither opened twice here nor closed; and nobody may read it meanwhile.
 */
public final class FileLocks {
    /** Open files by what the file system knows them by. */
    private static final Map<Object, FileChannel> OPEN = new HashMap<>();

    private FileLocks() {}

    /**
     * @param file created if it is missing
     * @return the file, locked until it is closed; empty if another process has it locked
     * @throws OverlappingFileLockException if this process has
     */
    public static synchronized Optional<FileChannel> tryLock(Path file) throws IOException {
        OPEN.values().removeIf(channel -> !channel.isOpen());
        FileChannel channel = Files.exists(file) ? OPEN.get(key(file)) : null;
        if (channel == null) {
            channel = FileChannel.open(
                    file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
            OPEN.put(key(file), channel);
        }
        if (channel.tryLock() == null) {
            channel.close();
            return Optional.empty();
        }
        return Optional.of(channel);
    }

    /** Returns the text of a lock file without taking its lock; empty if this process holds it, because reading would release it. */
    public static synchronized Optional<String> readUnlessHeld(Path file) throws IOException {
        FileChannel own = OPEN.get(key(file));
        return own != null && own.isOpen()
                ? Optional.empty()
                : Optional.of(Files.readString(file, StandardCharsets.ISO_8859_1));
    }

    private static Object key(Path file) throws IOException {
        Object inode = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        return Objects.requireNonNullElse(inode, file.toRealPath());
    }
}
