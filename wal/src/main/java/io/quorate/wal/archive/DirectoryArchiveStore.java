package io.quorate.wal.archive;

import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * An archive in a directory, which all nodes of a shard have to see under the same path: a network file system. Its file system must know hard
 * links, by which a name is taken once.
 */
public final class DirectoryArchiveStore implements ArchiveStore {
    private static final String UNFINISHED = ".writing-";

    private final Path root;

    public DirectoryArchiveStore(Path root) {
        this.root = root.toAbsolutePath().normalize();
    }

    private Path path(String name) {
        if (!name.matches("[a-z0-9.-]+(/[a-z0-9.-]+)*") || name.contains("..")) {
            throw new IllegalArgumentException("no name of an object: '" + name + "'");
        }
        return root.resolve(name);
    }

    @Override
    public boolean putIfAbsent(String name, Bytes content) throws IOException {
        Path target = path(name);
        DurableFiles.createDirectories(target.getParent());
        if (Files.exists(target)) {
            return false;
        }
        Path written = target.resolveSibling(UNFINISHED + UUID.randomUUID());
        DurableFiles.writeAtomically(written, content.buffer());
        try {
            Files.createLink(target, written);
            return true;
        } catch (FileAlreadyExistsException e) {
            return false;
        } finally {
            Files.deleteIfExists(written);
            DurableFiles.syncDirectory(target.getParent());
        }
    }

    @Override
    public Bytes get(String name) throws IOException {
        return Bytes.wrap(Files.readAllBytes(path(name)));
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        if (!Files.isDirectory(root)) {
            return List.of();
        }
        while (true) {
            try (Stream<Path> files = Files.walk(root)) {
                return files.filter(Files::isRegularFile)
                        .filter(file -> !file.getFileName().toString().startsWith(UNFINISHED))
                        .map(file -> root.relativize(file).toString())
                        .filter(name -> name.startsWith(prefix))
                        .sorted()
                        .toList();
            } catch (UncheckedIOException e) {
                if (!(e.getCause() instanceof NoSuchFileException)) { // else a writer removed it meanwhile
                    throw e.getCause();
                }
            }
        }
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(path(name));
    }

    @Override
    public String toString() {
        return root.toString();
    }
}
