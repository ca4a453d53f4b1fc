package io.quorate.cli.dev;

import io.quorate.wal.io.ManifestClassPath;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** The files that a build tool writes: jars, directories of jars, and directories of classes and resources. */
public record BuildFiles(List<Path> sources) {
    /** What changes when a file is written. */
    record Stamp(Path file, long sizeBytes, FileTime modified) {
        static Stamp of(Path file) throws IOException {
            return new Stamp(file, Files.size(file), Files.getLastModifiedTime(file));
        }
    }

    /**
     * A build as jars, in the order of its sources.
     *
     * @param origins the directory of classes from which a jar was made
     * @param looseFiles the entries that came from directories of classes, which have no checksum to show that they are complete
     */
    record Packed(List<Path> jars, Map<Path, Path> origins, Set<String> looseFiles) {
        /** Replaces the paths of the packed jars in a message with those that the developer knows. */
        String inTermsOfSources(String message) {
            String result = message;
            for (Map.Entry<Path, Path> jar : origins.entrySet()) {
                result = result.replace(jar.getKey().toString(), jar.getValue().toString());
            }
            return result;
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
                    stamps.add(Stamp.of(file));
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

    /** Packs each directory of classes into a jar in a new directory. Other jars stay in place, where the paths in their manifests are valid. */
    Packed packInto(Path directory) throws IOException {
        Files.createDirectories(directory);
        Packed packed = new Packed(new ArrayList<>(), new LinkedHashMap<>(), new HashSet<>());
        for (Path source : sources) {
            try {
                List<Path> jars = jars(source);
                packed.jars().addAll(jars.isEmpty() ? List.of(pack(source, directory, packed)) : jars);
            } catch (IOException | UncheckedIOException e) {
                throw UnusableBuildException.ofLoading(
                        source + (Files.notExists(source) ? " does not exist" : " cannot be copied: " + e), e);
            }
        }
        return packed;
    }

    /** The jar has entries for directories, as those of build tools do, because libraries that scan a package look for them. */
    private static Path pack(Path classes, Path directory, Packed packed) throws IOException {
        Path target = directory.resolve(
                String.format(Locale.ROOT, "%04d.jar", packed.origins().size()));
        packed.origins().put(target, classes);
        try (ZipOutputStream jar = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(target)));
                Stream<Path> tree = Files.walk(classes, FileVisitOption.FOLLOW_LINKS)) {
            for (Path file : tree.skip(1).sorted().toList()) {
                String name = classes.relativize(file).toString().replace(File.separatorChar, '/');
                if (Files.isDirectory(file)) {
                    jar.putNextEntry(new ZipEntry(name + "/"));
                } else if (Files.isRegularFile(file)) {
                    jar.putNextEntry(new ZipEntry(name));
                    Files.copy(file, jar);
                    packed.looseFiles().add(name);
                }
            }
        }
        return target;
    }

    /** Returns what the manifests of some files name, directly or through other manifests. It need not exist. */
    static Set<Path> namedBy(List<Stamp> files) {
        Set<Path> named = new LinkedHashSet<>();
        Deque<Path> pending = new ArrayDeque<>(files.stream()
                .map(stamp -> stamp.file().toAbsolutePath())
                .filter(BuildFiles::hasJarName)
                .toList());
        while (!pending.isEmpty()) {
            classPathOf(pending.remove()).stream().filter(named::add).forEach(pending::add);
        }
        return named;
    }

    private static List<Path> classPathOf(Path file) {
        try (JarFile jar = new JarFile(file.toFile(), false)) {
            return ManifestClassPath.of(jar, file);
        } catch (IOException missingOrBeingWritten) {
            return List.of();
        }
    }

    private static boolean hasJarName(Path file) {
        return file.getFileName().toString().matches("(?i)[^.].*\\.jar");
    }

    /** Returns a file itself, or the jars directly inside a directory. */
    private static List<Path> jars(Path source) throws IOException {
        if (Files.isRegularFile(source)) {
            return List.of(source);
        } else if (Files.isDirectory(source.resolve("META-INF"))) {
            return List.of(); // A jar among classes is a resource.
        }
        try (Stream<Path> files = Files.list(source)) {
            return files.filter(BuildFiles::hasJarName).sorted().toList();
        }
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory, FileVisitOption.FOLLOW_LINKS)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }
}
