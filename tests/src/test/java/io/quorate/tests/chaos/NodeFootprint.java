package io.quorate.tests.chaos;

import io.quorate.cli.process.ChildProcess;
import io.quorate.cli.process.ProcessUsage;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** What a node uses at one moment, in MiB. The heap is that after its last collection. A node that is down uses no memory. */
record NodeFootprint(long heapMiB, long residentMiB, long diskMiB) {
    private static final Pattern COLLECTION = Pattern.compile("M->(\\d+)M\\(");

    /** Returns the JVM option that writes the log which {@link #of} reads. */
    static String gcLogOption(Path logs) {
        return "-Xlog:gc:file=" + logs.resolve("gc-%p.log");
    }

    static NodeFootprint of(ChildProcess node, Path logs, Path data) throws IOException {
        Path log = logs.resolve("gc-" + node.pid() + ".log");
        long heapMiB = !node.isAlive() || Files.notExists(log)
                ? 0
                : COLLECTION
                        .matcher(Files.readString(log))
                        .results()
                        .mapToLong(collection -> Long.parseLong(collection.group(1)))
                        .reduce(0, (earlier, later) -> later);
        long residentBytes = node.usage()
                .map(ProcessUsage::residentBytes)
                .map(bytes -> bytes.orElse(0))
                .orElse(0L);
        return new NodeFootprint(heapMiB, residentBytes >> 20, diskBytes(data) >> 20);
    }

    /** Counts each file once, however many checkpoints link it. */
    private static long diskBytes(Path directory) throws IOException {
        Map<Object, Long> sizes = new HashMap<>();
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                sizes.put(attributes.fileKey(), attributes.size());
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException deleted) {
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path visited, IOException deleted) {
                return FileVisitResult.CONTINUE;
            }
        });
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }
}
