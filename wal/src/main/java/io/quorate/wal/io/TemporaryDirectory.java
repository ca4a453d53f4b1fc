package io.quorate.wal.io;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A private directory in the JVM's temporary directory, which goes when it is closed. Its process holds a file lock in it. Making one
 * deletes those of the same user whose lock is free, so a process that is killed again and again leaves only the files of its last run.
 * Nothing here is durable.
 */
public final class TemporaryDirectory implements Closeable {
    private static final System.Logger log = System.getLogger(TemporaryDirectory.class.getName());
    private static final String PREFIX = "quorate-scratch";
    private static final String LOCK = "LOCK";
    private static final int MAX_ATTEMPTS = 10;

    /** The JDK appends a random 64-bit number. A shorter one is a user's, such as that of a node or a timestamp. */
    private static final String RANDOM = "\\d{14,}";

    private static final Pattern OWN = Pattern.compile(PREFIX + RANDOM);

    /**
     * Native libraries that are needed only until they are loaded, and have no lock: zstd and the Netty in Ratis, which unpack
     * themselves under a long random number, and the RocksDB of earlier releases.
     */
    private static final Pattern UNPACKED = Pattern.compile(
            "(liborg_apache_ratis_thirdparty_netty_\\w+|libzstd-jni-[\\d.-]+)\\d{12}\\.\\w+|quorate-rocksdb" + RANDOM);

    private static final Duration LONGEST_LOADING = Duration.ofSeconds(30);

    private final Path path;
    /** Empty on a file system without locks. */
    private final Optional<FileChannel> lock;

    private TemporaryDirectory(Path path, Optional<FileChannel> lock) {
        this.path = path;
        this.lock = lock;
    }

    public static TemporaryDirectory create() throws IOException {
        Path parent = Path.of(System.getProperty("java.io.tmpdir"));
        try {
            return createIn(parent);
        } catch (IOException e) {
            throw new IOException(
                    "cannot write to " + parent + "; name another directory with -Djava.io.tmpdir: " + e, e);
        }
    }

    static synchronized TemporaryDirectory createIn(Path parent) throws IOException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            Optional<TemporaryDirectory> made = tryClaim(Files.createTempDirectory(parent, PREFIX));
            if (made.isPresent()) {
                made.get().deleteAbandoned();
                return made.get();
            }
        }
        throw new IOException("other processes deleted " + MAX_ATTEMPTS + " new directories in " + parent);
    }

    /** Returns empty if another process has taken the new directory for an abandoned one. */
    private static Optional<TemporaryDirectory> tryClaim(Path path) throws IOException {
        // An exit during the work deletes in reverse order, so first the library that a loader has registered.
        path.toFile().deleteOnExit();
        path.resolve(LOCK).toFile().deleteOnExit();
        Optional<FileChannel> lock;
        try {
            lock = FileLocks.tryLock(path.resolve(LOCK));
        } catch (NoSuchFileException | OverlappingFileLockException taken) {
            return Optional.empty();
        } catch (IOException noLocks) {
            log.log(Level.DEBUG, path + " cannot be locked, and stays if the process is killed", noLocks);
            return Optional.of(new TemporaryDirectory(path, Optional.empty()));
        }
        if (lock.isPresent() && !Files.exists(path.resolve(LOCK))) {
            lock.get().close();
            return Optional.empty();
        }
        return lock.map(held -> new TemporaryDirectory(path, lock));
    }

    public Path path() {
        return path;
    }

    private void deleteAbandoned() {
        try (DirectoryStream<Path> entries =
                Files.newDirectoryStream(path.getParent(), "{quorate-,liborg_,libzstd-}*")) {
            UserPrincipal user = Files.getOwner(path);
            for (Path entry : entries) {
                deleteIfAbandoned(entry, user);
            }
        } catch (IOException | DirectoryIteratorException | UnsupportedOperationException e) {
            log.log(Level.DEBUG, "cannot look for abandoned files in " + path.getParent(), e);
        }
    }

    private static void deleteIfAbandoned(Path entry, UserPrincipal user) {
        String name = entry.getFileName().toString();
        try {
            if (Files.isSymbolicLink(entry) || !user.equals(Files.getOwner(entry, LinkOption.NOFOLLOW_LINKS))) {
                return;
            }
            if (OWN.matcher(name).matches()) {
                Optional<FileChannel> lock = FileLocks.tryLock(entry.resolve(LOCK));
                if (lock.isPresent()) {
                    new TemporaryDirectory(entry, lock).close();
                }
            } else if (UNPACKED.matcher(name).matches()
                    && Files.getLastModifiedTime(entry)
                            .toInstant()
                            .isBefore(Instant.now().minus(LONGEST_LOADING))) {
                deleteContent(entry);
                Files.deleteIfExists(entry);
            }
        } catch (IOException | OverlappingFileLockException e) {
            log.log(Level.DEBUG, entry + " stays", e);
        }
    }

    /** Leaves the lock file, which must go last. */
    private static void deleteContent(Path root) throws IOException {
        List<Path> content;
        try (Stream<Path> tree = Files.walk(root)) {
            content = tree.skip(1).sorted(Comparator.reverseOrder()).toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        for (Path file : content) {
            if (!file.equals(root.resolve(LOCK))) {
                Files.deleteIfExists(file);
            }
        }
    }

    /** Deletes the directory. Some systems keep a library that is loaded; a later process deletes it then. */
    @Override
    public void close() {
        synchronized (TemporaryDirectory.class) {
            FileChannel held = lock.orElse(null);
            try {
                try (held) {
                    deleteContent(path);
                    Files.deleteIfExists(path.resolve(LOCK));
                }
                Files.deleteIfExists(path);
            } catch (IOException e) {
                log.log(Level.DEBUG, path + " stays for now", e);
            }
        }
    }
}
