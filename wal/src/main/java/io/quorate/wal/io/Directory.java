package io.quorate.wal.io;

import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * The files of one directory. Names that were created, replaced or deleted survive a power loss only after {@link #sync}; before that
 * a crash may keep any of these changes. {@link #onDisk} is the real one; tests put a disk in its place that crashes at every step.
 */
@Stable
public interface Directory {
    /** A directory of the file system, which must exist. */
    static Directory onDisk(Path path) {
        return onDisk(path, nanos -> {});
    }

    /** @param synced hears how many nanoseconds each fsync of a file took, in the thread that did it */
    static Directory onDisk(Path path, LongConsumer synced) {
        return new DiskDirectory(path, synced);
    }

    /** For messages: the path of a file in it. */
    Path pathOf(String name);

    /** Of the files in it, sorted. */
    List<String> names() throws IOException;

    /** @throws IOException if there is such a file */
    @Internal
    BlockFile create(String name) throws IOException;

    /** @throws java.nio.file.NoSuchFileException if there is none */
    @Internal
    BlockFile open(String name) throws IOException;

    /** Gives a file another name; one that had it is gone. */
    void rename(String from, String to) throws IOException;

    void delete(String name) throws IOException;

    /** Makes the names durable, not the content. */
    void sync() throws IOException;
}
