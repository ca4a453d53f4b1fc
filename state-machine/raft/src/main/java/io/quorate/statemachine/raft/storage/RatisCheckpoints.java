package io.quorate.statemachine.raft.storage;

import io.quorate.statemachine.raft.sync.FetchedSnapshot;
import io.quorate.statemachine.store.apply.CheckpointStorage;
import io.quorate.wal.engine.StateCheckpoint;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;

/** A replica's checkpoints as Ratis' snapshots. They are in the {@code sm} directory of the Raft group. */
public final class RatisCheckpoints implements StateMachineStorage {
    /** Ratis writes such a file beside each file that it receives; it is not part of a checkpoint. */
    private static final String SIDECAR = ".md5";

    private final CheckpointStorage checkpoints;
    private volatile SnapshotInfo latest;

    /** Ratis asks for the files again for each chunk that it sends, which keeps them from being deleted. */
    private final class LeasedSnapshot extends FileListSnapshotInfo {
        private final long bytes;

        LeasedSnapshot(List<FileInfo> files, TermIndex termIndex) {
            super(files, termIndex);
            this.bytes = files.stream().mapToLong(FileInfo::getFileSize).sum();
        }

        boolean maySend() {
            return checkpoints.checks().maySend();
        }

        @Override
        public List<FileInfo> getFiles() {
            checkpoints.sending(getIndex(), bytes);
            return super.getFiles();
        }
    }

    public RatisCheckpoints(CheckpointStorage checkpoints) {
        this.checkpoints = checkpoints;
    }

    @Override
    public void init(RaftStorage storage) throws IOException {
        File given = storage.getStorageDir().getStateMachineDir();
        checkpoints.locate(given.getParentFile().getCanonicalFile().toPath().resolve(given.getName()));
        reload();
    }

    /** Ratis names the files that it sends relative to this directory, which must be absolute because their paths are. */
    @Override
    public File getSnapshotDir() {
        return checkpoints.directory().toFile();
    }

    /** Reads the directory again. Ratis does not see a new checkpoint before that. */
    public void reload() throws IOException {
        Optional<StateCheckpoint> newest = checkpoints.reload();
        latest = newest.isPresent() ? describe(newest.get()) : null;
    }

    /** Returns false while the files may be damaged: Ratis replaces a follower's checkpoints and log before the follower can check them. */
    public static boolean maySend(SnapshotInfo snapshot) {
        return !(snapshot instanceof LeasedSnapshot leased) || leased.maySend();
    }

    /** Returns the size of a replica's snapshot, without keeping it for a transfer. */
    public static long sizeOf(SnapshotInfo snapshot) {
        return snapshot instanceof LeasedSnapshot leased ? leased.bytes : 0;
    }

    /** As {@link #reload}, after Ratis has installed a snapshot. */
    public void reloadReceived() throws IOException {
        reload();
        checkpoints
                .newest()
                .map(StateCheckpoint::directory)
                .filter(received -> !FetchedSnapshot.wasFetched(received))
                .ifPresent(checkpoints.checks()::verifyReceived);
    }

    /** Returns true for a file in a checkpoint's directory that is not part of the checkpoint. */
    public static boolean isSidecar(String file) {
        return file.endsWith(SIDECAR);
    }

    /** Returns true if Ratis has installed a checkpoint, and false if this replica has made it. */
    static boolean wasReceived(StateCheckpoint checkpoint) throws IOException {
        try (Stream<Path> tree = Files.walk(checkpoint.directory())) {
            return tree.anyMatch(file -> file.toString().endsWith(SIDECAR));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private SnapshotInfo describe(StateCheckpoint checkpoint) throws IOException {
        List<FileInfo> files = new ArrayList<>();
        try (Stream<Path> tree = Files.walk(checkpoint.directory())) {
            tree.filter(Files::isRegularFile)
                    .filter(file -> !file.toString().endsWith(SIDECAR))
                    .sorted()
                    .forEach(file -> files.add(new FileInfo(file.toAbsolutePath(), null)));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        return new LeasedSnapshot(files, TermIndex.valueOf(checkpoint.epoch(), checkpoint.index()));
    }

    @Override
    public SnapshotInfo getLatestSnapshot() {
        return latest;
    }

    @Override
    public void format() {
        // A new group has no checkpoint.
    }

    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) throws IOException {
        checkpoints.deleteOld();
    }
}
