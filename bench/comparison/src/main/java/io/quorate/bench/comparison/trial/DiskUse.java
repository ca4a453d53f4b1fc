package io.quorate.bench.comparison.trial;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The disk space of one server.
 *
 * @param storeBytes the files of its current state
 * @param totalBytes all its files, including its log and its checkpoints
 */
public record DiskUse(long storeBytes, long totalBytes) {
    DiskUse max(DiskUse other) {
        return new DiskUse(Math.max(storeBytes, other.storeBytes), Math.max(totalBytes, other.totalBytes));
    }

    /** Adds up the lengths of a running server's files. A file that a checkpoint shares through a hard link counts once. */
    static long bytesBelow(Path directory) {
        Map<Object, Long> sizes = new HashMap<>();
        try {
            Files.walkFileTree(directory, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    sizes.put(Objects.requireNonNullElse(attributes.fileKey(), file), attributes.size());
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                    return failure instanceof NoSuchFileException
                            ? FileVisitResult.CONTINUE
                            : super.visitFileFailed(file, failure);
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException("cannot measure the size of " + directory, e);
        }
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }
}
