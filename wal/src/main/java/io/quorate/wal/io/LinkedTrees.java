package io.quorate.wal.io;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Copies directories by hard links, which takes no space. */
public final class LinkedTrees {
    private LinkedTrees() {}

    /** Links a file, or all files of a directory, to a new path. Does nothing if the source is missing. The caller syncs the result. */
    public static void link(Path source, Path target) throws IOException {
        if (Files.isDirectory(source)) {
            Files.createDirectories(target);
            try (DirectoryStream<Path> children = Files.newDirectoryStream(source)) {
                for (Path child : children) {
                    link(child, target.resolve(child.getFileName()));
                }
            }
        } else if (!Files.notExists(source)) {
            try {
                Files.createLink(target, source);
            } catch (FileSystemException onAnotherDevice) {
                Files.copy(source, target);
            }
        }
    }
}
