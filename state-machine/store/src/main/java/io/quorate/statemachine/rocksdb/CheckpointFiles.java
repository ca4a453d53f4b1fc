package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.rocksdb.CheckpointManifest.FileEntry;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.wal.files.FileCheckpoint;
import io.quorate.wal.log.CorruptFormatException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks the files of a checkpoint one at a time, past the page cache. A file has the same name in every checkpoint of its replica that holds
 * it. {@link io.quorate.wal.io.DiskErrors#isDamage} tells damage from other failures.
 */
public final class CheckpointFiles {
    private final Path directory;
    private final DirectIo io;
    private final Map<String, FileEntry> files;

    private CheckpointFiles(Path directory, DirectIo io, Map<String, FileEntry> files) {
        this.directory = directory;
        this.io = io;
        this.files = files;
    }

    /** Reads the manifest of a RocksDB checkpoint or of an own state's save. Returns empty for the checkpoint of any other store. */
    public static Optional<CheckpointFiles> of(Path checkpoint, StateStoreFactory stores) throws IOException {
        Map<String, FileEntry> files = new TreeMap<>();
        try {
            if (FileCheckpoint.hasPartsIn(checkpoint)) {
                FileCheckpoint.storedFiles(checkpoint)
                        .forEach((name, file) ->
                                files.put(name, new FileEntry(file.path(), file.sizeBytes(), file.crc32c())));
            } else if (stores instanceof RocksDbStateStoreFactory) {
                CheckpointReader.readManifest(checkpoint).files().forEach(file -> files.put(file.name(), file));
            } else {
                return Optional.empty();
            }
        } catch (StateStoreException | CorruptFormatException e) {
            throw new IOException(e.getMessage(), e);
        }
        DirectIo io = stores instanceof RocksDbStateStoreFactory rocks ? rocks.io() : DirectIo.WHERE_POSSIBLE;
        return Optional.of(new CheckpointFiles(checkpoint, io, files));
    }

    /** Returns the names in ascending order. */
    public List<String> names() {
        return List.copyOf(files.keySet());
    }

    /** Compares a file with the manifest, and returns its size. Returns 0 if the manifest has no such name. */
    public long verify(String name) throws IOException {
        FileEntry file = files.get(name);
        if (file == null) {
            return 0;
        }
        try {
            CheckpointReader.verify(directory.resolve(file.name()), file, true, io);
            return file.sizeBytes();
        } catch (StateStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
