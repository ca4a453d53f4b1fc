package io.quorate.statemachine.shard.lifecycle;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;

/** Adds up the files of directories that are in use. A file counts once, although a store and its checkpoints link it. Not thread-safe. */
final class FileSizes extends SimpleFileVisitor<Path> {
    private final Set<Object> seen = new HashSet<>();
    private long totalBytes;

    /** Returns the size of the files below a directory that no earlier call has counted; 0 if it does not exist. It blocks. */
    long add(Path directory) {
        long before = totalBytes;
        try {
            Files.walkFileTree(directory, this);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot measure " + directory, e);
        }
        return totalBytes - before;
    }

    long totalBytes() {
        return totalBytes;
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
        if (seen.add(Objects.requireNonNullElse(attributes.fileKey(), file))) {
            totalBytes += attributes.size();
        }
        return FileVisitResult.CONTINUE;
    }

    /** A compaction or a checkpoint may have deleted the file just now. */
    @Override
    public FileVisitResult visitFileFailed(Path file, IOException failure) {
        return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult postVisitDirectory(Path directory, IOException failure) {
        return FileVisitResult.CONTINUE;
    }
}
