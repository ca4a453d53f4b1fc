package io.quorate.wal.archive;

import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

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
        ArchivePiece.checkName(name);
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
        List<String> names = new ArrayList<>();
        Path real = root.toRealPath(); // a walk does not enter a link
        Files.walkFileTree(real, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                String name = real.relativize(file).toString();
                if (name.startsWith(prefix)
                        && !file.getFileName().toString().startsWith(UNFINISHED)
                        && Files.isRegularFile(file)) {
                    names.add(name);
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                if (failure instanceof NoSuchFileException) { // a writer removed it meanwhile
                    return FileVisitResult.CONTINUE;
                }
                throw failure;
            }
        });
        return names.stream().sorted().toList();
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
