package io.quorate.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds the files that earlier builds recorded. */
final class Baselines {
    static final Path DIRECTORY = Path.of("..", "cli", "src", "test", "compatibility");

    /** The commit of the last release, 0.9. Only its interface and its nodes are guarded; the data of every release is. */
    static final String RELEASE = "f9362398";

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

    /** Copies a directory of a release's data to a new directory. */
    static void unpack(String commit, String source, Path target) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(DIRECTORY.resolve(commit + "/data.zip"));
                Stream<Path> files = Files.walk(zip.getPath(source))) {
            for (Path file : files.toList()) {
                Files.copy(
                        file,
                        target.resolve(zip.getPath(source).relativize(file).toString()));
            }
        }
    }

    /** Fails if the snapshot lacks anything that the release's file of this name promises. */
    static void assertNoBreak(String name, Snapshot current) throws IOException {
        Path file = DIRECTORY.resolve(RELEASE).resolve(name);
        List<String> breaks = current.breaksSince(Files.readAllLines(file));
        assertThat(breaks)
                .withFailMessage(
                        "Scripts that rely on %s would break. Keep the old form beside the new one:%n  %s",
                        file, String.join(System.lineSeparator() + "  ", breaks))
                .isEmpty();
    }
}
