package io.quorate.tests.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.Permission;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Copies a node's directory before each change of a file, unless it has been in that state before. A crash at that moment leaves the same.
 * Ratis uses {@code java.io.File}, so only a security manager sees its steps. The running state is left out, because a start wipes it.
 */
@SuppressWarnings("removal")
public final class DiskImages extends SecurityManager implements AutoCloseable {
    private final Path watched;
    private final Path into;
    private final List<Path> images = new ArrayList<>();
    private final Set<Map<Path, Long>> seen = new HashSet<>();

    private DiskImages(Path watched, Path into) {
        this.watched = watched;
        this.into = into;
    }

    public static DiskImages of(Path watched, Path into) {
        DiskImages images = new DiskImages(watched, into);
        images.take();
        System.setSecurityManager(images);
        return images;
    }

    @Override
    public void checkPermission(Permission permission) {}

    @Override
    public void checkPermission(Permission permission, Object context) {}

    @Override
    public void checkWrite(String file) {
        if (file.startsWith(watched.toString())) {
            take();
        }
    }

    @Override
    public void checkDelete(String file) {
        checkWrite(file);
    }

    /** A change that another thread has begun may end during the copy, which is then repeated. */
    private synchronized void take() {
        Path image = into.resolve("image-" + images.size());
        for (int attempt = 0; attempt < 100; attempt++) {
            try {
                Map<Path, Long> now = list(watched);
                if (seen.contains(now)) {
                    return;
                }
                replace(image, watched);
                if (now.equals(list(watched))) {
                    seen.add(now);
                    images.add(image);
                    return;
                }
            } catch (IOException | UncheckedIOException e) {
                if (!(e instanceof NoSuchFileException || e.getCause() instanceof NoSuchFileException)) {
                    throw new AssertionError("cannot copy " + watched, e);
                }
            }
        }
        throw new AssertionError(watched + " keeps changing");
    }

    /** Returns the files with their sizes. Only a shard's file, which names its stage, counts as more than 1, so that appends make no images. */
    private static Map<Path, Long> list(Path root) throws IOException {
        Map<Path, Long> files = new TreeMap<>();
        try (Stream<Path> tree = Files.walk(root)) {
            for (Path file :
                    tree.filter(path -> !path.startsWith(root.resolve("live"))).toList()) {
                files.put(
                        root.relativize(file),
                        file.toString().endsWith(".shard") ? Files.size(file) : Math.min(1, Files.size(file)));
            }
        }
        return files;
    }

    public static void replace(Path target, Path source) throws IOException {
        if (Files.exists(target)) {
            try (Stream<Path> tree = Files.walk(target)) {
                for (Path file : tree.sorted((a, b) -> b.compareTo(a)).toList()) {
                    Files.delete(file);
                }
            }
        }
        for (Path file : list(source).keySet()) {
            Files.copy(source.resolve(file), target.resolve(file));
        }
    }

    public static List<Path> filesOf(Path image) throws IOException {
        return List.copyOf(list(image).keySet());
    }

    public synchronized List<Path> soFar() {
        take();
        return List.copyOf(images);
    }

    @Override
    public void close() {
        System.setSecurityManager(null);
    }
}
