package io.quorate.tests.sequences;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The file operations behind faults and checks. */
final class Disk {
    private Disk() {}

    /** Creates a directory in memory if there is space, since no sequence depends on what an fsync does. */
    static Path scratch() {
        File memory = new File("/dev/shm");
        return call(() -> memory.canWrite() && memory.getUsableSpace() > 2L << 30
                ? Files.createTempDirectory(memory.toPath(), "quorate-sequence")
                : Files.createTempDirectory("quorate-sequence"));
    }

    /** Copies a stopped node's directory as a disk image does, which keeps the inode number of the file PLACE. */
    static void image(Path from, Path to) {
        delete(to);
        for (Path file : tree(from).toList()) {
            Path copy = to.resolve(from.relativize(file));
            call(() -> file.endsWith("PLACE") ? Files.createLink(copy, file) : Files.copy(file, copy));
        }
    }

    static void delete(Path root) {
        tree(root).sorted(Comparator.reverseOrder()).forEach(file -> call(() -> Files.deleteIfExists(file)));
    }

    /** Returns the bytes of all files under a path, one character for each. */
    static String contents(Path root) {
        return tree(root)
                .filter(Files::isRegularFile)
                .map(file -> call(() -> Files.readString(file, StandardCharsets.ISO_8859_1)))
                .collect(Collectors.joining("\n"));
    }

    /** Returns the writers' keys in all files under a path, which a running node may be changing. */
    static Set<String> keys(Path root) {
        Set<String> keys = new HashSet<>();
        tree(root).filter(Files::isRegularFile).forEach(file -> keys.addAll(call(() -> keysInFile(file))));
        return keys;
    }

    private static Set<String> keysInFile(Path file) throws IOException {
        try {
            byte[] bytes = Files.readAllBytes(file);
            return WriteLedger.keysIn(new String(bytes, 0, contentLength(bytes), StandardCharsets.ISO_8859_1));
        } catch (NoSuchFileException deletedMeanwhile) {
            return Set.of();
        }
    }

    /** Leaves out the preallocated zeros at the end of a log. */
    static int contentLength(byte[] bytes) {
        int end = bytes.length;
        while (end > 0 && bytes[end - 1] == 0) {
            end--;
        }
        return end;
    }

    /** Replaces a file by a new one with one byte for each character, so that its other hard links stay as they are. */
    static void rewrite(Path file, String contents) {
        delete(file);
        call(() -> Files.writeString(file, contents, StandardCharsets.ISO_8859_1));
    }

    static Stream<Path> tree(Path root) {
        Stream<File> children = Stream.ofNullable(root.toFile().listFiles()).flatMap(Stream::of);
        return Stream.concat(Stream.of(root), children.flatMap(child -> tree(child.toPath())));
    }

    static <T> T call(Callable<T> operation) {
        try {
            return operation.call();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
