package io.quorate.wal.stripe.chunk;

import io.quorate.wal.io.Directory;
import io.quorate.wal.io.DurabilityException;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.stripe.chunk.ChunkException.Problem;
import io.quorate.wal.stripe.chunk.ChunkRequest.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * All chunks that a node holds: a directory for each group, with the group's id for a name. Chunks never take the last of a disk that logs
 * need, too. Thread-safe.
 */
public final class NodeChunks {
    private static final Pattern GROUP = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
    private static final Set<Operation> NEED_ROOM = Set.of(Operation.BEGIN, Operation.WRITE, Operation.REPAIR);

    private final Path root;
    private final long reserveBytes;
    private final ReadWriteLock renames = new ReentrantReadWriteLock();
    /** Where they lie; found at the first look. */
    private volatile FileStore fileStore;

    /**
     * @param root made when the first chunk comes
     * @param reserveBytes no more is written when less is free
     */
    public NodeChunks(Path root, long reserveBytes) {
        this.root = root;
        this.reserveBytes = reserveBytes;
    }

    /**
     * Does what is asked for.
     *
     * @return as {@link Operation} says
     * @throws ChunkException if that is not possible
     */
    public Bytes handle(ChunkRequest request) throws ChunkException {
        UUID group = request.file().group();
        if (request.operation() == Operation.GROUPS || request.operation() == Operation.FORGET) {
            return handleGroups(request.operation(), group);
        }
        Path directory = root.resolve(group.toString());
        ChunkStore store = new ChunkStore(group, Directory.onDisk(directory), renames);
        if (NEED_ROOM.contains(request.operation())) {
            checkRoom(request, store);
        }
        if (!Files.isDirectory(directory)) {
            if (request.operation() == Operation.LIST || request.operation() == Operation.DELETE) {
                return Bytes.EMPTY;
            }
            if (request.operation() == Operation.BEGIN) {
                make(directory);
            }
        }
        return store.handle(request);
    }

    /**
     * Moves the files that entries after an LSN named to {@code orphaned/SUCCESSOR}, where nothing collects them. A recovered log assigns
     * those LSNs again, and with them the files' names. It may be repeated, but not after the successor has begun. A call
     * with a later LSN brings back the files that it covers.
     *
     * @param successor the consensus group that continues the log
     * @return the number of files there
     */
    public synchronized int setAsideAfter(UUID group, Lsn last, UUID successor) throws IOException {
        Path directory = root.resolve(group.toString());
        Path target = root.resolve("orphaned").resolve(successor.toString());
        DurableFiles.createDirectories(target);
        for (String name : namesIn(target, group, epoch -> epoch.compareTo(last) <= 0)) {
            if (!Files.exists(directory.resolve(name))) {
                DurableFiles.move(target.resolve(name), directory.resolve(name));
            }
        }
        for (String name : namesIn(directory, group, epoch -> epoch.compareTo(last) > 0)) {
            DurableFiles.move(directory.resolve(name), target.resolve(name));
        }
        return Directory.onDisk(target).names().size();
    }

    private static List<String> namesIn(Path directory, UUID group, Predicate<Lsn> epoch) throws IOException {
        List<String> names =
                Files.isDirectory(directory) ? Directory.onDisk(directory).names() : List.of();
        return names.stream()
                .filter(name -> ChunkFile.parse(group, name.split("\\.", 2)[0])
                        .map(ChunkFile::epoch)
                        .filter(epoch)
                        .isPresent())
                .toList();
    }

    private Bytes handleGroups(Operation operation, UUID group) throws ChunkException {
        try {
            if (operation == Operation.FORGET) {
                DurableFiles.deleteTree(root.resolve(group.toString()));
                return Bytes.EMPTY;
            }
            Set<UUID> groups = groups();
            ByteBuffer answer = ByteBuffer.allocate(groups.size() * 2 * Long.BYTES);
            groups.forEach(id -> answer.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits()));
            return Bytes.wrap(answer.array());
        } catch (IOException e) {
            throw new ChunkException(Problem.DISK, e.getMessage(), e);
        }
    }

    private void checkRoom(ChunkRequest request, ChunkStore store) throws ChunkException {
        try {
            if (fileStore == null) { // reads the table of mounts: once
                fileStore = Files.getFileStore(
                        Files.isDirectory(root) ? root : root.toAbsolutePath().getParent());
            }
            long free = fileStore.getUsableSpace();
            long more = store.growthBy(request);
            boolean inPlace = more == 0 && request.operation() == Operation.REPAIR;
            if (!inPlace && free - more < reserveBytes) {
                throw new ChunkException(
                        Problem.DISK,
                        "no room for chunks of " + more + " bytes (DISK_FULL): " + free + " are free, of which "
                                + reserveBytes + " are kept for logs");
            }
        } catch (ChunkException e) {
            throw e;
        } catch (IOException e) {
            throw new ChunkException(
                    Problem.DISK, "cannot see how much room is left at " + root + ": " + e.getMessage(), e);
        }
    }

    private static void make(Path directory) throws ChunkException {
        try {
            DurableFiles.createDirectories(directory);
        } catch (DurabilityException e) {
            throw new ChunkException(Problem.DISK, e.getMessage(), e);
        }
    }

    private Set<UUID> groups() throws IOException {
        Set<UUID> groups = new TreeSet<>();
        if (Files.isDirectory(root)) {
            try (Stream<Path> directories = Files.list(root)) {
                directories
                        .map(path -> path.getFileName().toString())
                        .filter(name -> GROUP.matcher(name).matches()) // there may be others, such as lost+found
                        .forEach(name -> groups.add(UUID.fromString(name)));
            }
        }
        return groups;
    }
}
