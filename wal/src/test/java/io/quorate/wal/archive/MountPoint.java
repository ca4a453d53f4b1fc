package io.quorate.wal.archive;

import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A directory whose file system goes and comes, or whose answers are lost, between two calls. */
final class MountPoint implements ArchiveStore {
    final ArchiveStore volume;
    final ArchiveStore bare;
    boolean mounted = true;

    /** Are told the name of the object. */
    Hook beforePut = name -> {};

    Hook afterPut = name -> {};

    interface Hook {
        void at(String name) throws IOException;
    }

    MountPoint(Path directory) {
        volume = new DirectoryArchiveStore(directory.resolve("volume"));
        bare = new DirectoryArchiveStore(directory.resolve("bare"));
    }

    /** The next put goes to the bare directory, and nothing else. */
    void missOnePut() {
        beforePut = name -> mounted = false;
        afterPut = name -> {
            mounted = true;
            beforePut = later -> {};
        };
    }

    private ArchiveStore now() {
        return mounted ? volume : bare;
    }

    @Override
    public boolean putIfAbsent(String name, Bytes content) throws IOException {
        beforePut.at(name);
        boolean put = now().putIfAbsent(name, content);
        afterPut.at(name);
        return put;
    }

    @Override
    public Bytes get(String name) throws IOException {
        return now().get(name);
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        return now().list(prefix);
    }

    @Override
    public void delete(String name) throws IOException {
        now().delete(name);
    }
}
