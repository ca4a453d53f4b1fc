package io.quorate.statemachine.raft.storage;

import io.quorate.statemachine.raft.scan.RaftLogScanner;
import io.quorate.statemachine.raft.scan.ScanBounds;
import io.quorate.statemachine.raft.scan.ScanReport;
import io.quorate.statemachine.raft.sync.AppliedBound;
import io.quorate.statemachine.raft.sync.DirectorySync;
import io.quorate.statemachine.raft.sync.SnapshotInstallSync;
import io.quorate.statemachine.store.apply.CheckpointStorage;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.io.FileLocks;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;

/** Looks at the Raft logs of closed groups before Ratis does: cuts a torn tail, refuses any other damage by name. */
public final class GroupLogs {
    private static final String CURRENT = "current";
    /** As Ratis calls it. */
    private static final String LOCK = "in_use.lock";

    private GroupLogs() {}

    /**
     * Makes one group fit to be opened.
     *
     * @param group its directory, which nobody uses
     * @param maxEntryBytes largest Raft entry that the log may hold
     */
    static void prepare(Path group, int maxEntryBytes) throws IOException {
        new SnapshotInstallSync(group.resolve("tmp"), group.resolve("sm"), DirectorySync.FSYNC).recover();
        ScanBounds bounds = boundsOf(new CheckpointStorage(group.resolve("sm")).newest(), maxEntryBytes);
        ScanReport report = RaftLogScanner.prepare(group, bounds);
        Path current = group.resolve(CURRENT);
        if (Files.isDirectory(current)) {
            long last = Math.max(bounds.snapshotIndex(), report.lastIndex());
            AppliedBound.settle(current, last, AppliedBound.presentBoot());
        }
    }

    /** Returns what the newest checkpoint of a closed group says about its log. */
    static ScanBounds boundsOf(Optional<StateCheckpoint> newest, int maxEntryBytes) throws IOException {
        return newest.isEmpty()
                ? new ScanBounds(-1, -1, maxEntryBytes)
                : new ScanBounds(newest.get().index(), -1, maxEntryBytes, RatisCheckpoints.wasReceived(newest.get()));
    }

    /**
     * The same for all groups that a server keeps and our state machine has opened before; others' groups are left alone.
     *
     * @throws IOException also if a server has one of them open
     */
    public static void prepareAll(RaftProperties properties) throws IOException {
        int maxEntryBytes =
                RaftServerConfigKeys.Log.Appender.bufferByteLimit(properties).getSizeInt();
        for (File storage : RaftServerConfigKeys.storageDir(properties)) {
            if (storage.isDirectory()) {
                for (Path group : ours(storage.toPath())) {
                    prepareUnused(group, maxEntryBytes);
                }
            }
        }
    }

    private static List<Path> ours(Path storage) throws IOException {
        try (Stream<Path> groups = Files.list(storage)) {
            return groups.filter(group -> Files.exists(group.resolve(CURRENT).resolve(AppliedBound.FILE_NAME)))
                    .toList();
        }
    }

    /** What looks torn in a log that a server writes is an entry on its way. */
    private static void prepareUnused(Path group, int maxEntryBytes) throws IOException {
        FileChannel held;
        try {
            held = FileLocks.tryLock(group.resolve(LOCK)).orElseThrow(() -> inUse(group, null));
        } catch (OverlappingFileLockException e) {
            throw inUse(group, e);
        }
        try {
            prepare(group, maxEntryBytes);
        } finally {
            held.close();
        }
    }

    private static IOException inUse(Path group, OverlappingFileLockException cause) {
        return new IOException(
                "a server has " + group + " open; close it first, or give this one another directory", cause);
    }
}
