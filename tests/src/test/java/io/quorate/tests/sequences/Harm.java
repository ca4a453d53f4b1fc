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

    /** Strikes in the middle of the content. */
    void apply(Path file) {
        apply(file, 0.5);
    }

    /**
     * Returns the offset at which it struck.
     *
     * @param place from 0 to 1 within the content, which leaves out a segment's header and its preallocated zeros
     */
    int apply(Path file, double place) {
        byte[] bytes = Disk.call(() -> Files.readAllBytes(file));
        int end = Disk.contentLength(bytes);
        int start = file.toString().endsWith(".wal") && end > 4096 ? 4096 : 0;
        int offset = start + (int) ((end - start) * place);
        if (this == DELETE || bytes.length == 0) {
            Disk.delete(file);
        } else {
            bytes[offset] ^= 0x10;
            Disk.call(() -> Files.write(file, this == FLIP ? bytes : Arrays.copyOf(bytes, offset)));
        }
        return offset;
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
