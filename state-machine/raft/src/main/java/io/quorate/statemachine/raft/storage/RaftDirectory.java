package io.quorate.statemachine.raft.storage;

import io.quorate.statemachine.raft.scan.RaftLogScanner;
import io.quorate.statemachine.raft.scan.ScanBounds;
import io.quorate.statemachine.raft.scan.ScanReport;
import io.quorate.statemachine.raft.sync.PeerMemory;
import io.quorate.statemachine.raft.sync.VoteMirror;
import io.quorate.statemachine.raft.sync.VoteRecord;
import io.quorate.statemachine.store.apply.CheckpointStorage;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.CorruptFormatException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ratis' storage directory, with one directory for each group.
 *
 * @param maxEntryBytes the largest Raft entry that a log may hold
 */
public record RaftDirectory(Path root, int maxEntryBytes) {
    private static final Logger log = LoggerFactory.getLogger(RaftDirectory.class);
    private static final String HIDDEN = ".closed";
    private static final String FIRST_MEMBERS = "raft-meta.bootstrap";
    private static final VoteRecord NO_VOTE = new VoteRecord(0, "");

    public Path of(UUID group) {
        return root.resolve(group.toString());
    }

    public boolean holds(UUID group) {
        return Files.isDirectory(of(group));
    }

    /**
     * As {@link GroupLogs#prepare}. It also deletes Ratis' record of the first members, which has no checksum, and which Ratis would prefer
     * to a start without members. The replica's own file decides on those.
     */
    public void scan(UUID group) throws IOException {
        GroupLogs.prepare(of(group), maxEntryBytes);
        Files.deleteIfExists(of(group).resolve("current").resolve(FIRST_MEMBERS));
    }

    /** Makes a group durable that Ratis has just formatted. */
    public void sync(UUID group) throws IOException {
        DurableFiles.syncTreeInUse(of(group));
        DurableFiles.syncDirectory(root);
    }

    public void delete(UUID group) throws IOException {
        DurableFiles.deleteTree(of(group));
        DurableFiles.syncDirectory(root);
    }

    /**
     * What this peer promised in a group that is closed and about to be deleted. If that cannot be read any more, it must not come back
     * under its name.
     */
    public PeerMemory memoryOf(UUID group) {
        Path directory = of(group);
        Path current = directory.resolve("current");
        if (!Files.isDirectory(current)) {
            return new PeerMemory(NO_VOTE, 0, -1); // it never took part in anything
        }
        try {
            VoteRecord vote = VoteMirror.read(current).orElse(NO_VOTE);
            Optional<StateCheckpoint> checkpoint = new CheckpointStorage(directory.resolve("sm")).newest();
            ScanReport report = RaftLogScanner.inspect(directory, GroupLogs.boundsOf(checkpoint, maxEntryBytes));
            PeerMemory inLog = new PeerMemory(vote, report.lastTerm(), report.lastIndex());
            return checkpoint
                    .map(newest -> new PeerMemory(vote, newest.epoch(), newest.index()).and(inLog))
                    .orElse(inLog);
        } catch (IOException | CorruptFormatException e) {
            log.warn("what this peer promised in group {} cannot be read; it must not join it again", group, e);
            return PeerMemory.LOST;
        }
    }

    /**
     * Makes sure that a group has a record of its votes. Ratis would refuse a directory without one, or empty it. A creation that was
     * interrupted before that record has promised nothing, so it is finished here, and nothing is deleted.
     *
     * @param creating true if the replica's creation has not ended
     * @throws IOException for damage if the group has run, because a scan would take it for a new one
     */
    public void ensureVote(UUID group, boolean creating) throws IOException {
        Path current = of(group).resolve("current");
        if (Files.exists(current.resolve("raft-meta")) || Files.exists(current.resolve(VoteMirror.FILE_NAME))) {
            return;
        }
        Path checkpoints = of(group).resolve("sm");
        if (!creating || new CheckpointStorage(checkpoints).newest().isPresent()) {
            throw DiskErrors.damage("the record of its votes in " + current + " is gone");
        }
        RaftLogScanner.inspect(of(group), new ScanBounds(-1, -1, maxEntryBytes)); // It refuses any trace of an entry.
        DurableFiles.createDirectories(checkpoints);
        RaftLogScanner.format(of(group), NO_VOTE.term());
    }

    public void scrub(UUID group, LongConsumer bytesRead) throws IOException {
        long snapshot = new CheckpointStorage(of(group).resolve("sm"))
                .newest()
                .map(StateCheckpoint::index)
                .orElse(-1L);
        RaftLogScanner.scrub(of(group), new ScanBounds(snapshot, -1, maxEntryBytes), bytesRead);
    }

    /** Renames a group until {@link #reveal}, because a starting Ratis opens every directory that is named like a group. */
    public void hide(UUID group) throws IOException {
        if (holds(group)) {
            DurableFiles.move(of(group), root.resolve(group + HIDDEN));
        }
    }

    /** Undoes every {@link #hide}, including those of a process that crashed. */
    public void reveal() throws IOException {
        try (DirectoryStream<Path> hidden = Files.newDirectoryStream(root, "*" + HIDDEN)) {
            for (Path group : hidden) {
                DurableFiles.move(
                        group, root.resolve(group.getFileName().toString().replace(HIDDEN, "")));
            }
        }
    }
}
