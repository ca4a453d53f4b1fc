package io.quorate.statemachine.node;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.cluster.ship.Batching;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.store.BatchTransaction;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.own.OwnSnapshot;
import io.quorate.statemachine.store.replica.StateCopy;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.SnapshotFile;
import io.quorate.wal.files.FileList;
import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.Directory;
import io.quorate.wal.io.TemporaryDirectory;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShippedState;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/** Presents existing files as a snapshot at LSN 1, from which a shard can be restored. The same files always give the same snapshot. */
public final class FileImport {
    private FileImport() {}

    /** Restores from an archive that is readable only during the call. */
    public interface Restore<T> {
        T from(Archive archive) throws IOException;
    }

    /** Writes the snapshot to a temporary file, and runs the restore. */
    public static <T> T run(ShardId shard, String application, int applyVersion, Path directory, Restore<T> restore)
            throws IOException {
        ShardDescriptor.checkApplicationName(application);
        if (ApplicationCatalog.builtIn().names().contains(application)) {
            throw new IllegalArgumentException(
                    "application '" + application + "' keeps keys and values, and cannot start from files");
        }
        if (!Files.isDirectory(directory)) {
            throw new IllegalArgumentException(directory + " is not a directory");
        }
        Path tree = directory.toRealPath();
        FileList files = FileList.of(tree, FileList.Item::of);
        if (files.items().isEmpty()) {
            throw new IllegalArgumentException(directory + " is empty");
        }
        try (TemporaryDirectory scratch = TemporaryDirectory.create()) {
            Path snapshot = scratch.path().resolve("import.snapshot");
            snapshot.toFile().deleteOnExit();
            write(new SnapshotFile.Writer(shard, application), applyVersion, tree, files, snapshot);
            try (BlockFile file = Directory.onDisk(snapshot.getParent())
                    .open(snapshot.getFileName().toString())) {
                return restore.from(SnapshotFile.find(file).orElseThrow());
            }
        }
    }

    private static void write(SnapshotFile.Writer writer, int applyVersion, Path tree, FileList files, Path snapshot)
            throws IOException {
        UUID origin = UUID.nameUUIDFromBytes(files.encode().toArray());
        ShippedState.Copy copy = new ShippedState.Copy(
                origin.getMostSignificantBits() >>> 1 | 1, LogHistory.of(origin), new Lsn(1), 0, 0);
        StateView empty = new OwnSnapshot.Sequential(visitor -> {});
        StateBatch rows = StateCopy.firstRows(new LogVersions(VersionSupport.EMBEDDING, applyVersion));
        try (OutputStream out = Files.newOutputStream(snapshot);
                StateSnapshot state = OwnSnapshot.ofFiles(
                        Position.START,
                        keyspace -> new BatchTransaction(empty, rows, keyspace),
                        tree,
                        files,
                        () -> {})) {
            StateCopy.cut(state, copy, Batching.DEFAULT.bytes(), part -> {
                ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                writer.write(part, bytes);
                try {
                    bytes.writeTo(out);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                return true;
            });
        } catch (UncheckedIOException | StateStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
