package io.quorate.tests.sequences;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;

/** What a faulty disk does to one file. */
enum Harm {
    FLIP,
    TRUNCATE,
    DELETE;

    /** Strikes in the middle of the content, which leaves out a segment's header and its preallocated zeros. */
    void apply(Path file) {
        Disk.call(() -> {
            byte[] bytes = Files.readAllBytes(file);
            int end = bytes.length;
            while (end > 0 && bytes[end - 1] == 0) {
                end--;
            }
            int middle = (end + (file.toString().endsWith(".wal") && end > 4096 ? 4096 : 0)) / 2;
            if (this == DELETE || bytes.length == 0) {
                return Files.deleteIfExists(file);
            }
            bytes[middle] ^= 0x10;
            return Files.write(file, this == FLIP ? bytes : Arrays.copyOf(bytes, middle));
        });
    }

    /** Returns the newest file of each kind among those whose relative paths match. A kind is a path without its ids and numbers. */
    static Map<String, Path> kinds(Path directory, String pattern) {
        Map<String, Path> kinds = new TreeMap<>();
        Disk.tree(directory)
                .filter(file -> Files.isRegularFile(file)
                        && directory.relativize(file).toString().matches(pattern))
                .sorted(Comparator.comparingLong(file -> file.toFile().lastModified()))
                .forEach(file -> kinds.put(
                        directory
                                .relativize(file)
                                .toString()
                                .replaceAll("[0-9a-f-]{36}|\\w+(?=\\.shard)|\\d+", "#")
                                .replaceAll("^live/.*", "live")
                                .replaceAll("[^/]*\\.md#", "#.md5"),
                        file));
        return kinds;
    }
}
