package io.quorate.wal.archive;

import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.util.List;

/**
 * Where an archive lies: objects that are written once. Thread-safe; each call may take its time.
 *
 * <p>Names are parts of lower-case letters, digits, dots and dashes, with slashes in between.
 */
public interface ArchiveStore {
    /**
     * Writes an object, durably, if there is none of its name.
     *
     * @return false if there is one; it is as it was
     */
    boolean putIfAbsent(String name, Bytes content) throws IOException;

    /** The content of an object; fails with a {@link java.nio.file.NoSuchFileException} if there is none. */
    Bytes get(String name) throws IOException;

    /** Names that begin with a text, in order. */
    List<String> list(String prefix) throws IOException;

    /** Removes an object, if it is there. */
    void delete(String name) throws IOException;
}
