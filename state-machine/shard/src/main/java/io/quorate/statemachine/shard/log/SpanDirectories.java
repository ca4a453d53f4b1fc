package io.quorate.statemachine.shard.log;

import com.codahale.metrics.Timer;
import io.quorate.wal.io.Directory;
import io.quorate.wal.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The directories of one shard's committed log. Their names survive a power loss only after {@link #sync}. Tests put a disk in the place
 * of {@link OnDisk} that crashes at every step.
 */
interface SpanDirectories {
    List<String> names() throws IOException;

    boolean exists(String name);

    /** The files of one that exists. */
    Directory open(String name);

    void create(String name) throws IOException;

    /** @param to a name that none has */
    void rename(String from, String to) throws IOException;

    /** Removes one, durably. A crash in the middle may leave any of its files. */
    void delete(String name) throws IOException;

    void sync() throws IOException;

    /** How long the fsyncs of their files took, where that is measured. */
    default Optional<Timer> fsyncs() {
        return Optional.empty();
    }

    /** @param path of the directory above them, which is made with the first; the one above that must be there */
    record OnDisk(Path path, Timer timer) implements SpanDirectories {
        @Override
        public Optional<Timer> fsyncs() {
            return Optional.of(timer);
        }

        @Override
        public List<String> names() throws IOException {
            if (!Files.isDirectory(path)) {
                return List.of();
            }
            try (Stream<Path> found = Files.list(path)) {
                return found.map(span -> span.getFileName().toString()).toList();
            }
        }

        @Override
        public boolean exists(String name) {
            return Files.exists(path.resolve(name));
        }

        @Override
        public Directory open(String name) {
            return Directory.onDisk(path.resolve(name), nanos -> timer.update(nanos, TimeUnit.NANOSECONDS));
        }

        @Override
        public void create(String name) throws IOException {
            Files.createDirectories(path.resolve(name));
        }

        @Override
        public void rename(String from, String to) throws IOException {
            Directory.onDisk(path).rename(from, to);
        }

        @Override
        public void delete(String name) throws IOException {
            DurableFiles.deleteTree(path.resolve(name));
        }

        @Override
        public void sync() throws IOException {
            DurableFiles.syncDirectory(path);
            DurableFiles.syncDirectory(path.toAbsolutePath().getParent());
        }
    }
}
