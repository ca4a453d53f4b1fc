package io.quorate.tests.cluster;

import io.quorate.cli.fixture.LocalCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Makes a node believe that its data directory is a small disk. No write fails, so the test has to look at the peak. It needs no root. */
public final class SmallDisk {
    private final Path directory;
    private final AtomicLong peakBytes = new AtomicLong();

    public SmallDisk(LocalCluster nodes, int node, long capacityBytes) {
        this.directory = nodes.data(node);
        nodes.host("n" + node).shards().space().disk().measureWith(capacityBytes, () -> {
            long used = usedBytes();
            peakBytes.accumulateAndGet(used, Math::max);
            return Math.max(0, capacityBytes - used);
        });
    }

    public long peakBytes() {
        return peakBytes.get();
    }

    public long usedBytes() {
        Map<Object, Long> sizes = new HashMap<>();
        try {
            Files.walkFileTree(directory, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    sizes.put(attributes.fileKey(), attributes.size());
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path deletedMeanwhile, IOException failure) {
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }
}
