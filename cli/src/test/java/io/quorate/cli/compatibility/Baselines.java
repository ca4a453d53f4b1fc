package io.quorate.cli.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds the files that earlier builds recorded. */
final class Baselines {
    static final Path DIRECTORY = Path.of("src", "test", "compatibility");

    private Baselines() {}

    /** Returns the file of this name from each directory that has one; there is at least one. */
    static List<Path> named(String name) throws IOException {
        try (Stream<Path> builds = Files.list(DIRECTORY)) {
            List<Path> files = builds.map(build -> build.resolve(name))
                    .filter(Files::isRegularFile)
                    .sorted()
                    .toList();
            if (files.isEmpty()) {
                throw new IOException("no directory in " + DIRECTORY.toAbsolutePath() + " has a file " + name);
            }
            return files;
        }
    }
}
