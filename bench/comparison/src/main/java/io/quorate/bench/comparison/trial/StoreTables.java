package io.quorate.bench.comparison.trial;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** The table files below a directory. */
record StoreTables(Path directory) {
    long bytes() {
        return tables(directory.toFile()).mapToLong(File::length).sum();
    }

    Map<Path, Long> sizes() {
        Map<Path, Long> sizes = new HashMap<>();
        for (File table : tables(directory.toFile()).toList()) {
            long bytes = table.length();
            // A table that has just been deleted has the length 0, which must not replace its last known size.
            if (table.exists()) {
                sizes.put(table.toPath(), bytes);
            }
        }
        return sizes;
    }

    /** Brings a suspended server's tables into the page cache. It reads each twice, because Linux first evicts the pages that were read once. */
    void cache() throws IOException {
        try (FileChannel sink = FileChannel.open(Path.of("/dev/null"), StandardOpenOption.WRITE)) {
            for (File file : tables(directory.toFile()).toList()) {
                try (FileChannel table = FileChannel.open(file.toPath())) {
                    table.transferTo(0, table.size(), sink);
                    table.transferTo(0, table.size(), sink);
                }
            }
        }
    }

    /** Unlike {@code Files.walk}, this tolerates a compaction that deletes a file meanwhile. */
    private static Stream<File> tables(File root) {
        return root.getName().endsWith(".sst")
                ? Stream.of(root)
                : Stream.ofNullable(root.listFiles()).flatMap(Stream::of).flatMap(StoreTables::tables);
    }
}
