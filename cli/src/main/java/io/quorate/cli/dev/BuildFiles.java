package io.quorate.cli.dev;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * The files that a build tool writes: jars, directories of jars, and directories of classes and resources. A node runs only a copy of
 * them, because it loads each class at its first use, when the tool may have replaced it.
 */
public record BuildFiles(List<Path> sources) {
    /** What changes when a file is written. */
    record Stamp(Path file, long sizeBytes, FileTime modified) {}

    /**
     * A directory of jars.
     *
     * @param origins the source of each jar
     * @param looseFiles the entries that came from directories of classes, which have no checksum to show that they are complete
     */
    record Copy(Path directory, Map<Path, Path> origins, Set<String> looseFiles) {
        /** Replaces the copy's paths in a message with those that the developer knows. */
        String inTermsOfSources(String message) {
            String result = message;
            for (Map.Entry<Path, Path> jar : origins.entrySet()) {
                result = result.replace(jar.getKey().toString(), jar.getValue().toString());
            }
            return result.replace(directory.toString(), "the build");
        }
    }

    public BuildFiles {
        sources = List.copyOf(sources);
    }

    /** Returns the stamps of all files, or none while a source is missing or a file vanishes, as during a clean build. */
    List<Stamp> stamps() {
        try {
            List<Stamp> stamps = new ArrayList<>();
            for (Path source : sources) {
                List<Path> jars = jars(source);
                for (Path file : jars.isEmpty() ? files(source) : jars) {
                    stamps.add(new Stamp(file, Files.size(file), Files.getLastModifiedTime(file)));
                }
            }
            return stamps;
        } catch (IOException | UncheckedIOException beingWritten) {
            return List.of();
        }
    }

    /** Refuses a directory for the node whose files would count as new builds. */
    void requireOutside(Path directory) throws IOException {
        for (Path source : sources) {
            if (Files.isDirectory(source)
                    && jars(source).isEmpty()
                    && directory.toRealPath().startsWith(source.toRealPath())) {
                throw new UnusableBuildException(
                        source + " contains the node's directory " + directory + "; choose another with --directory");
            }
        }
    }

    /** Copies the jars into a new directory in the order of the sources, and packs each directory of classes into a jar there. */
    Copy copyTo(Path directory) throws IOException {
        Files.createDirectories(directory);
        Copy copy = new Copy(directory, new LinkedHashMap<>(), new HashSet<>());
        for (Path source : sources) {
            try {
                List<Path> jars = jars(source);
                for (Path jar : jars) {
                    Files.copy(jar, nextJar(copy, jar));
                }
                if (jars.isEmpty()) {
                    pack(source, copy);
                }
            } catch (IOException | UncheckedIOException e) {
                throw new UnusableBuildException(
                        source + (Files.notExists(source) ? " does not exist" : " cannot be copied: " + e), e);
            }
        }
        return copy;
    }

    private static Path nextJar(Copy copy, Path origin) {
        Path jar = copy.directory()
                .resolve(String.format(Locale.ROOT, "%04d.jar", copy.origins().size()));
        copy.origins().put(jar, origin);
        return jar;
    }

    private static void pack(Path classes, Copy copy) throws IOException {
        try (ZipOutputStream jar = new ZipOutputStream(Files.newOutputStream(nextJar(copy, classes)))) {
            for (Path file : files(classes)) {
                String name = classes.relativize(file).toString().replace(File.separatorChar, '/');
                jar.putNextEntry(new ZipEntry(name));
                Files.copy(file, jar);
                copy.looseFiles().add(name);
            }
        }
    }

    /** Returns a file itself, or the jars directly inside a directory. */
    private static List<Path> jars(Path source) throws IOException {
        if (Files.isRegularFile(source)) {
            return List.of(source);
        } else if (Files.isDirectory(source.resolve("META-INF"))) {
            return List.of(); // A jar among classes is a resource.
        }
        try (Stream<Path> files = Files.list(source)) {
            return files.filter(file -> file.getFileName().toString().matches("(?i)[^.].*\\.jar"))
                    .sorted()
                    .toList();
        }
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory, FileVisitOption.FOLLOW_LINKS)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }
}
