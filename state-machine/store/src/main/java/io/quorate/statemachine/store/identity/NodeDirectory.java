package io.quorate.statemachine.store.identity;

import io.quorate.statemachine.store.identity.DataDirectoryException.Problem;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.wal.io.Cleanup;
import io.quorate.wal.io.DurabilityException;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.io.FileLocks;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's data directory, locked for this process until closed.
 *
 * <p>Holds the files {@code NODE} (who it belongs to), {@code PLACE} (see {@link PlaceFile}) and {@code LOCK} (held while in use; contains
 * the holder's process id).
 * The empty file {@code REMOVED} marks a node that its cluster has removed.
 * Everything else in it belongs to others. Thread-safe.
 */
public final class NodeDirectory implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NodeDirectory.class);
    private static final String NODE = "NODE";
    private static final String COPY = "NODE.copy";
    private static final String LOCK = "LOCK";
    private static final String REMOVED = "REMOVED";
    private static final String FORMER = "former-";
    /** What may lie in a directory that is formatted: leftovers of a format that was interrupted, and what mkfs puts there. */
    private static final Set<String> NOTHING =
            Set.of(LOCK, NODE + ".tmp", PlaceFile.NAME, PlaceFile.NAME + ".tmp", "lost+found");

    private final Path path;
    private final FileChannel lock;
    private final boolean formatted;
    private final RandomGenerator random;
    /** Held while {@code PLACE} is replaced, so that a slow disk does not hold up the callers of {@link #identity}. */
    private final Object placing = new Object();

    private NodeIdentity identity;

    private NodeDirectory(
            Path path, FileChannel lock, boolean formatted, NodeIdentity identity, RandomGenerator random) {
        this.random = random;
        this.path = path;
        this.lock = lock;
        this.formatted = formatted;
        this.identity = identity;
    }

    /**
     * Opens a node's directory; makes and formats it where there is nothing yet.
     *
     * @param path made durably if absent
     * @param node the node that wants it
     * @param random source of the incarnation when it is formatted; should be a {@link java.security.SecureRandom}
     * @throws DataDirectoryException if it is refused
     */
    public static NodeDirectory open(Path path, NodeId node, RandomGenerator random) {
        Path directory = path.toAbsolutePath().normalize();
        try {
            checkContent(directory);
            DurableFiles.createDirectories(directory);
            FileChannel lock = lock(directory);
            try {
                return openLocked(directory, lock, node, random);
            } catch (Exception | Error e) {
                Cleanup.after(e, lock);
                throw e;
            }
        } catch (IOException e) {
            throw unusable(directory, e);
        }
    }

    /** Foreign files are refused first, so that the advice on permissions never concerns a directory of something else. */
    private static void checkContent(Path directory) throws IOException {
        PermissionCheck permissions = new PermissionCheck(directory, new ProcessRights());
        permissions.checkRoot();
        if (Files.isDirectory(directory)) {
            refuseForeignFiles(directory);
            permissions.checkContent();
        }
    }

    private static NodeDirectory openLocked(Path directory, FileChannel lock, NodeId node, RandomGenerator random)
            throws IOException {
        Path file = directory.resolve(NODE);
        if (!hasIdentity(directory)) {
            refuseForeignFiles(directory);
            NodeIdentity fresh = new NodeIdentity(node, drawIncarnation(random), Optional.empty());
            PlaceFile.begin(directory, random);
            write(file, fresh);
            return new NodeDirectory(directory, lock, true, fresh, random);
        }
        NodeIdentity found = identityOf(directory, node);
        PlaceFile.check(directory, random);
        return new NodeDirectory(directory, lock, false, found, random);
    }

    private static boolean hasIdentity(Path directory) {
        return Files.exists(directory.resolve(NODE))
                || Files.exists(directory.resolve(COPY)) && Files.exists(directory.resolve("shards"));
    }

    private static NodeIdentity read(Path file) throws IOException {
        return NodeFile.decode(Bytes.wrap(Files.readAllBytes(file)), file);
    }

    private static NodeIdentity readEither(Path directory) throws IOException {
        try {
            return read(directory.resolve(Files.exists(directory.resolve(NODE)) ? NODE : COPY));
        } catch (DataDirectoryException e) {
            if (e.problem() != Problem.DAMAGED || Files.notExists(directory.resolve(COPY))) {
                throw e;
            }
            log.warn("{} is damaged; using {}", directory.resolve(NODE), COPY);
            return read(directory.resolve(COPY));
        }
    }

    /** Stores the identity twice, and rewrites a damaged file. Call it once the node is in a cluster, when its identity is final. */
    public synchronized void keepCopy() {
        for (Path file : List.of(path.resolve(NODE), path.resolve(COPY))) {
            try {
                if (Files.notExists(file)
                        || !Bytes.wrap(Files.readAllBytes(file)).equals(NodeFile.encode(identity))) {
                    write(file, identity);
                }
            } catch (IOException e) {
                log.warn("cannot write {}, and tries again at the next start: {}", file, e.toString());
            }
        }
    }

    private static NodeIdentity identityOf(Path directory, NodeId node) throws IOException {
        NodeIdentity found = readEither(directory);
        if (!found.node().equals(node)) {
            throw new DataDirectoryException(
                    Problem.FOREIGN_NODE,
                    directory + " belongs to node " + found.node() + ", not to " + node
                            + ": give each node a directory of its own, or correct the node's name");
        }
        return found;
    }

    /**
     * Checks, without changing or locking anything, that a node could create or open its directory. The shards in it are not read.
     *
     * @throws DataDirectoryException if {@link #open} would refuse it
     */
    public static void check(Path path, NodeId node) {
        Path directory = path.toAbsolutePath().normalize();
        try {
            checkContent(directory);
            Path existing = DurableFiles.nearestExisting(directory);
            if (!Files.isDirectory(existing) || !Files.isWritable(existing)) {
                throw new IOException(existing + " is not a writable directory");
            }
            if (hasIdentity(directory)) {
                identityOf(directory, node);
                PlaceFile.refuseCopy(directory);
            }
        } catch (IOException e) {
            throw unusable(directory, e);
        }
    }

    /**
     * Guesses, without taking the lock, whether a node runs on a directory: the process that locked it last is still alive. The answer may be
     * wrong for a process in another container.
     */
    public static boolean seemsInUse(Path path) {
        try {
            return FileLocks.readUnlessHeld(path.toAbsolutePath().normalize().resolve(LOCK))
                    .map(holder -> ProcessHandle.of(Long.parseLong(holder.strip()))
                            .filter(process -> !process.equals(ProcessHandle.current()))
                            .isPresent())
                    .orElse(true);
        } catch (IOException | NumberFormatException neverLocked) {
            return false;
        }
    }

    private static void refuseForeignFiles(Path directory) throws IOException {
        if (hasIdentity(directory)) {
            return;
        }
        try (Stream<Path> content = Files.list(directory)) {
            List<String> foreign = content.map(p -> p.getFileName().toString())
                    .filter(name -> !NOTHING.contains(name))
                    .sorted()
                    .limit(3)
                    .toList();
            if (!foreign.isEmpty()) {
                throw new DataDirectoryException(
                        Problem.NO_IDENTITY,
                        directory + " holds " + String.join(", ", foreign) + " but no file " + NODE
                                + ": it is not a data directory, or its identity is lost. Choose an empty directory; a"
                                + " node that has lost its identity must come back as a new peer");
            }
        }
    }

    private static FileChannel lock(Path directory) throws IOException {
        Path file = directory.resolve(LOCK);
        String own = ProcessHandle.current().pid() + "\n";
        FileChannel channel;
        try {
            channel = FileLocks.tryLock(file).orElse(null);
        } catch (OverlappingFileLockException e) {
            throw inUse(directory, own); // reading the file would free it
        }
        if (channel == null) {
            throw inUse(directory, Files.readString(file, StandardCharsets.US_ASCII));
        }
        try {
            // Overwriting the earlier holder's id needs no room on a full disk.
            channel.write(ByteBuffer.wrap(own.getBytes(StandardCharsets.US_ASCII)), 0);
            channel.truncate(own.length());
        } catch (IOException e) {
            Cleanup.after(e, channel);
            throw e;
        }
        return channel;
    }

    private static DataDirectoryException inUse(Path directory, String holder) {
        return new DataDirectoryException(
                Problem.IN_USE,
                directory + " is in use by process " + (holder.isBlank() ? "(unknown)" : holder.strip())
                        + ": one process at a time, stop that one or choose another directory");
    }

    private static Incarnation drawIncarnation(RandomGenerator random) {
        long drawn = random.nextLong();
        return new Incarnation(drawn == 0 ? 1 : drawn);
    }

    private static void write(Path file, NodeIdentity identity) throws DurabilityException {
        DurableFiles.writeAtomically(file, NodeFile.encode(identity).buffer());
    }

    private static DataDirectoryException unusable(Path directory, IOException e) {
        String why = e instanceof AccessDeniedException ? e.getMessage() + ": permission denied" : e.getMessage();
        if (e.getCause() instanceof FileAlreadyExistsException inTheWay) {
            why = inTheWay.getFile() + " exists, and is not a directory";
        }
        return new DataDirectoryException(
                Problem.UNUSABLE, "data directory " + directory + " cannot be used: " + why, e);
    }

    /** Absolute. */
    public Path path() {
        return path;
    }

    /** Whose it is, now. */
    public synchronized NodeIdentity identity() {
        return identity;
    }

    /** Whether {@link #open} found nothing and formatted it: this node is new, or has lost its disk. */
    public boolean formatted() {
        return formatted;
    }

    /**
     * Makes this node part of a cluster, durably; again with the same cluster is a no-op.
     *
     * @throws DataDirectoryException if it is part of another one
     */
    public synchronized void join(ClusterId cluster) {
        Optional<ClusterId> current = identity.cluster();
        if (current.filter(cluster::equals).isPresent()) {
            return;
        }
        if (current.isPresent()) {
            throw new DataDirectoryException(
                    Problem.FOREIGN_CLUSTER,
                    path + " belongs to cluster " + current.get() + ", not to " + cluster
                            + ": to move the node to another cluster, start it on an empty directory");
        }
        NodeIdentity joined = identity.in(cluster);
        try {
            write(path.resolve(NODE), joined);
        } catch (DurabilityException e) {
            throw unusable(path, e);
        }
        identity = joined;
    }

    /**
     * Makes this a new node in no cluster, unless it is in none. The files of its cluster move to the directory {@code former-CLUSTER}, and
     * a call after a crash continues with that.
     *
     * @param kept the names of further files that stay
     */
    public synchronized void leaveCluster(Set<String> kept, RandomGenerator random) throws IOException {
        if (identity.cluster().isEmpty()) {
            return;
        }
        Path former = path.resolve(FORMER + identity.cluster().get());
        DurableFiles.createDirectories(former);
        try (Stream<Path> content = Files.list(path)) {
            for (Path file : content.toList()) {
                String name = file.getFileName().toString();
                if (!name.equals(NODE) && !name.startsWith(FORMER) && !NOTHING.contains(name) && !kept.contains(name)) {
                    DurableFiles.move(file, former.resolve(name));
                }
            }
        }
        DurableFiles.syncDirectory(path);
        NodeIdentity fresh = new NodeIdentity(identity.node(), drawIncarnation(random), Optional.empty());
        write(path.resolve(NODE), fresh);
        identity = fresh;
    }

    /**
     * Records durably that the cluster has removed this node.
     *
     * @throws DataDirectoryException if that cannot be written
     */
    public void markRemoved() {
        try {
            DurableFiles.writeAtomically(path.resolve(REMOVED), ByteBuffer.allocate(0));
        } catch (DurabilityException e) {
            throw unusable(path, e);
        }
    }

    /** Whether {@link #markRemoved} was called, in this process or an earlier one. */
    public boolean isRemoved() {
        return Files.exists(path.resolve(REMOVED));
    }

    /**
     * Makes the next start refuse every copy that was taken until now, even one that is written back into this directory. It blocks, and
     * does nothing after {@link #close}. A failure is only logged.
     */
    public void outdateCopies() {
        synchronized (placing) {
            try {
                if (lock.isOpen()) {
                    PlaceFile.check(path, random);
                }
            } catch (IOException | DataDirectoryException e) {
                log.warn("the check for copies of {} has failed: {}", path, e.getMessage());
            }
        }
    }

    /** Outdates the copies that were taken while it was open, and releases the lock. */
    @Override
    public void close() {
        try {
            synchronized (placing) {
                outdateCopies();
                lock.close();
            }
        } catch (IOException e) {
            throw unusable(path, e);
        }
    }
}
