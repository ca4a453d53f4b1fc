package io.quorate.statemachine.raft.sync;

import io.quorate.wal.engine.CopyRoom;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.io.DurabilityException;
import io.quorate.wal.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a snapshot that Ratis installs chunk by chunk durable before it is published, before the log behind it is purged, and
 * before SUCCESS is answered. Ratis syncs neither the files nor the renames.
 *
 * <p>Order of an installation, and what is called when:
 *
 * <pre>
 *   chunks are written to tmp/snapshot-&lt;id&gt;      each reply -> {@link #beforeReply}: their bytes, outside the division's lock
 *   StateMachine.pause()                          -> {@link #beforePublish}: what is left of the bytes, and the names
 *   rename sm -> sm.tmp&lt;date&gt;, tmp/... -> sm
 *   StateMachine.getLatestSnapshot()              -> {@link #published}: the rename (called before the purge is queued)
 *   old log segments are removed
 *   reply SUCCESS                                 -> {@link #beforeReply}: the rename again, at the latest
 * </pre>
 *
 * <p>{@link #published} from {@code getLatestSnapshot} may be left out on file systems that keep the order of renames and removals
 * (ext4, xfs, btrfs): the rename precedes the removal of segments in their journal. The rest may not: bytes that were never
 * synced are lost there too.
 *
 * <p>One snapshot is received at a time. Ratis would keep the chunks of each attempt, so they are deleted when the next begins, or when the
 * leader has gone silent. A {@link FetchedSnapshot} takes the same steps with a single chunk.
 *
 * <p>Thread-safe.
 */
public final class SnapshotInstallSync {
    private static final Logger log = LoggerFactory.getLogger(SnapshotInstallSync.class);
    private static final String OLD_SUFFIX = ".tmp";

    /** A leader gives up a chunk after 24 seconds. */
    private static final long ABANDONED_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Path temporary;
    private final Path snapshots;
    private final DirectorySync directorySync;

    /** The files that were written since the last reply; guarded by this. */
    private final Set<Path> unsynced = new HashSet<>();

    /** The request id of the snapshot that is being received. Written under this, as are the next two. */
    private volatile Optional<String> receiving = Optional.empty();

    private volatile long lastChunkNanos;
    private volatile long receivedBytes;

    /** Identity of the snapshot directory whose name was synced last; guarded by this. */
    private Object publishedKey;
    /** What the current transfer has yet to bring; guarded by this. */
    private long expectedBytes;

    private volatile Optional<Refusal> refusal = Optional.empty();
    private volatile Function<TermIndex, Optional<Path>> fetched = entry -> Optional.empty();

    /** A snapshot that did not fit. */
    private record Refusal(long index, String why) {}

    /**
     * @param temporary {@code StateMachineStorage.getTmpDir()}, or {@code tmp} of the group
     * @param snapshots {@code StateMachineStorage.getSnapshotDir()}, or {@code sm} of the group
     */
    public SnapshotInstallSync(Path temporary, Path snapshots, DirectorySync directorySync) {
        this.temporary = temporary.toAbsolutePath();
        this.snapshots = snapshots.toAbsolutePath();
        this.directorySync = directorySync;
    }

    /** Sets what gives up the directory of the fetched checkpoint that ends at an entry. */
    public void takeFetchedFrom(Function<TermIndex, Optional<Path>> source) {
        fetched = source;
    }

    /**
     * Before the state machine looks for its snapshots at start: undoes or finishes an installation that a crash interrupted. Between
     * its two renames there is no snapshot directory at all; the former one is put back. Received chunks are discarded.
     *
     * @throws IOException also if several former directories are found and none may be chosen: names them
     */
    public synchronized void recover() throws IOException {
        Path parent = snapshots.getParent();
        if (!Files.isDirectory(parent)) {
            return;
        }
        List<Path> former = formerDirectories(parent);
        if (!Files.exists(snapshots) && !former.isEmpty()) {
            if (former.size() > 1) {
                throw DiskErrors.damage(
                        "no " + snapshots + " but several former ones: " + former
                                + "; an interrupted installation leaves one. Move the right one to that name, remove the others");
            }
            log.warn("snapshot installation was interrupted: {} put back as {}", former.get(0), snapshots);
            DurableFiles.move(former.get(0), snapshots);
            former = List.of();
        }
        for (Path superseded : former) {
            log.info("removing {}, superseded by an installed snapshot", superseded);
            DurableFiles.deleteTree(superseded);
        }
        DurableFiles.deleteTree(temporary);
        directorySync.sync(parent);
    }

    /** To be called in {@code StateMachine.pause()}: bytes and names of what was received become durable. */
    public synchronized void beforePublish() throws IOException {
        if (Files.isDirectory(temporary)) {
            DurableFiles.syncTree(temporary);
        }
        unsynced.clear();
        receivedBytes = 0;
    }

    /**
     * Prepares for a chunk that Ratis is about to write. If the rest of the transfer does not fit, all received files are deleted.
     *
     * @throws IOException also if the earlier chunks of its snapshot were deleted
     */
    synchronized void beforeChunk(SnapshotChunkProto chunk, CopyRoom room) throws IOException {
        if (chunk.getRequestIndex() == 0) {
            discard();
            receiving = Optional.of(chunk.getRequestId());
            expectedBytes = chunk.getTotalSize();
        } else if (!receiving.equals(Optional.of(chunk.getRequestId()))) {
            throw new IOException("the earlier chunks of snapshot " + chunk.getRequestId() + " were discarded");
        }
        lastChunkNanos = System.nanoTime();
        Path snapshot = directoryOf(chunk.getRequestId());
        if (FetchedSnapshot.isAskedForBy(chunk)) {
            TermIndex entry = TermIndex.valueOf(chunk.getTermIndex());
            Optional<Path> checkpoint = fetched.apply(entry);
            if (checkpoint.isPresent()) {
                FetchedSnapshot.stage(checkpoint.get(), entry, snapshot);
            }
            return;
        }
        try {
            room.require(expectedBytes);
            refusal = Optional.empty();
        } catch (IOException e) {
            refusal = Optional.of(new Refusal(chunk.getTermIndex().getIndex(), e.getMessage()));
            discard();
            throw e;
        }
        for (FileChunkProto part : chunk.getFileChunksList()) {
            String name = part.getFilename();
            unsynced.add(snapshot.resolve(name.substring(name.indexOf('/') + 1))); // The first step is "sm".
            expectedBytes -= part.getData().size();
            receivedBytes += part.getData().size();
        }
        if (chunk.getDone()) {
            receivedBytes = 0; // Ratis does not publish a snapshot whose entries the replica has committed.
        }
    }

    /** Returns true if the leader has stopped sending a snapshot. Does not block. */
    public boolean isAbandoned(long nowNanos) {
        return receiving.isPresent() && nowNanos - lastChunkNanos > ABANDONED_NANOS;
    }

    /** Deletes what is left of an abandoned snapshot. Ratis must not be handling a chunk. */
    synchronized void discardAbandoned(long nowNanos) throws IOException {
        if (isAbandoned(nowNanos)) {
            Path abandoned = directoryOf(receiving.orElseThrow());
            forget();
            DurableFiles.deleteTree(abandoned); // Only this, since the group may have been opened again meanwhile.
        }
    }

    private Path directoryOf(String requestId) {
        return temporary.resolve("snapshot-" + requestId);
    }

    /** Returns why the last snapshot was refused, unless the replica has got as far without it. */
    public Optional<String> problem(long appliedIndex) {
        return refusal.filter(last -> appliedIndex < last.index())
                .map(last -> "cannot receive a checkpoint: " + last.why());
    }

    /** Decides whether a received checkpoint may be installed. */
    public interface Check {
        void accept(Path checkpoint) throws IOException;
    }

    /** Checks the checkpoint whose last chunk has just arrived. One that fails is deleted, because Ratis would keep each attempt. */
    public void checkReceived(Check check) throws IOException {
        if (!Files.isDirectory(temporary)) {
            return;
        }
        Optional<Path> newest;
        try (Stream<Path> found = Files.find(
                temporary,
                2,
                (path, attributes) -> attributes.isDirectory()
                        && temporary.equals(path.getParent().getParent()))) {
            newest = found.max(Comparator.comparingLong(path -> path.toFile().lastModified()));
        }
        if (newest.isPresent()) {
            try {
                check.accept(newest.get());
            } catch (IOException | RuntimeException e) {
                discard();
                throw e;
            }
        }
    }

    private synchronized void discard() throws IOException {
        forget();
        DurableFiles.deleteTree(temporary);
    }

    private void forget() {
        receiving = Optional.empty();
        unsynced.clear();
        receivedBytes = 0;
    }

    /** So many bytes of a snapshot on its way here are on disk; 0 while none is. */
    public long receivedBytes() {
        return receivedBytes;
    }

    /** Makes the name of a newly installed snapshot directory durable; one look-up if it is the one of the last time. */
    public synchronized void published() throws IOException {
        Object key;
        try {
            key = Files.readAttributes(snapshots, BasicFileAttributes.class).fileKey();
        } catch (NoSuchFileException none) {
            return; // none yet, or between the two renames: the reply of that installation syncs
        }
        if (!Objects.equals(key, publishedKey) || key == null) {
            directorySync.sync(snapshots.getParent());
            if (Files.isDirectory(temporary)) {
                directorySync.sync(temporary);
            }
            publishedKey = key;
        }
    }

    /** Before an answer to a chunk leaves. */
    void beforeReply() throws IOException {
        syncReceived();
        published();
    }

    private synchronized void syncReceived() throws IOException {
        for (Path file : unsynced) {
            if (Files.isRegularFile(file)) {
                syncIfStillThere(file);
            }
        }
        unsynced.clear();
    }

    /** A file that has gone meanwhile was published or discarded under the division's lock, by another leader's installation. */
    private static void syncIfStillThere(Path file) throws IOException {
        try {
            DurableFiles.syncFile(file);
        } catch (DurabilityException e) {
            if (!(e.getCause() instanceof NoSuchFileException)) {
                throw e;
            }
        }
    }

    private List<Path> formerDirectories(Path parent) throws IOException {
        String prefix = snapshots.getFileName() + OLD_SUFFIX;
        List<Path> found = new ArrayList<>();
        try (Stream<Path> entries = Files.list(parent)) {
            entries.filter(entry -> entry.getFileName().toString().startsWith(prefix))
                    .filter(Files::isDirectory)
                    .sorted()
                    .forEach(found::add);
        }
        return found;
    }
}
