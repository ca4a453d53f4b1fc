package io.quorate.tests.kit;

import io.quorate.wal.io.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A temporary directory that goes when it is closed. */
final class ScratchDirectory implements AutoCloseable {
    private final Path root;

    ScratchDirectory() {
        try {
            root = Files.createTempDirectory("quorate-check-");
        } catch (IOException e) {
            throw new UncheckedIOException("temporary directory", e);
        }
    }

    Path make(String name) {
        try {
            return Files.createDirectory(root.resolve(name));
        } catch (IOException e) {
            throw new UncheckedIOException(name + " in " + root, e);
        }
    }

    @Override
    public void close() {
        try {
            DurableFiles.deleteTree(root);
        } catch (IOException e) {
            throw new UncheckedIOException("removing " + root, e);
        }
    }
}
