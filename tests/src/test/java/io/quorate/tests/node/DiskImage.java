package io.quorate.tests.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Copies a data directory as an image of its disk would. */
final class DiskImage {
    private DiskImage() {}

    /** Leaves out the file {@code PLACE}, by which a node recognizes a copy of its files, but not an image. */
    static void copy(Path source, Path target) throws IOException {
        try (Stream<Path> tree = Files.walk(source)) {
            for (Path path : tree.filter(file -> !file.endsWith("PLACE")).toList()) {
                Path copy = target.resolve(source.relativize(path));
                if (Files.isDirectory(path)) {
                    Files.createDirectories(copy);
                } else {
                    Files.copy(path, copy);
                }
            }
        }
    }
}
