package io.quorate.wal.files;

import io.quorate.wal.io.LinkedTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/** Knows which of an application's files never change, and remembers their checksums from one save to the next. Thread-safe. */
public final class ImmutableFiles {
    private record Identity(String path, Object inode, long sizeBytes, FileTime modified) {
        static Identity of(String path, Path file) throws IOException {
            BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
            return new Identity(path, found.fileKey(), found.size(), found.lastModifiedTime());
        }
    }

    private final Predicate<String> immutable;
    private Map<Identity, FileList.Item> known = new HashMap<>();

    public ImmutableFiles(Predicate<String> immutable) {
        this.immutable = immutable;
    }

    /** Lists a save. A hard link to a mutable file is refused, because the next write would change the save. */
    public synchronized FileList list(Path saved) throws IOException {
        Map<Identity, FileList.Item> seen = new HashMap<>();
        FileList files = FileList.of(saved, (path, file) -> {
            if ((Integer) Files.getAttribute(file, "unix:nlink") == 1) {
                return FileList.Item.of(path, file);
            }
            if (!immutable.test(path)) {
                throw new IOException("'" + path
                        + "' was saved as a hard link; copy it, or declare it in isImmutable if it never changes");
            }
            Identity identity = Identity.of(path, file);
            FileList.Item item = known.containsKey(identity) ? known.get(identity) : FileList.Item.of(path, file);
            seen.put(identity, item);
            return item;
        });
        known = seen;
        return files;
    }

    /** Gives the application a verified file. */
    synchronized void restore(FileList.Item item, Path saved, Path live) throws IOException {
        if (immutable.test(item.path())) {
            LinkedTrees.link(saved, live);
            known.put(Identity.of(item.path(), live), item);
        } else {
            Files.copy(saved, live);
        }
    }
}
