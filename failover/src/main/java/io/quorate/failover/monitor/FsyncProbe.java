package io.quorate.failover.monitor;

import io.quorate.failover.detector.ProbeResult;
import io.quorate.statemachine.cluster.rpc.NodeProblems;
import io.quorate.statemachine.store.health.DiskGuard;
import io.quorate.statemachine.store.health.OutOfSpace;
import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.Directory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Overwrites and syncs one page in the data directory. This measures the disk alike for all engines, and on an idle node too. */
final class FsyncProbe {
    private static final String FILE = "PROBE";
    private static final int PAGE_BYTES = 4096;

    private final Directory directory;
    private final DiskGuard space;
    private final byte[] page = new byte[PAGE_BYTES];
    private volatile Optional<Duration> latest = Optional.empty();

    FsyncProbe(Path dataDirectory, long reserveBytes) {
        this.directory = Directory.onDisk(dataDirectory);
        this.space = new DiskGuard(dataDirectory, reserveBytes);
    }

    Optional<Duration> latest() {
        return latest;
    }

    /** Blocks for as long as the disk does. */
    ProbeResult run() {
        space.look();
        page[0]++; // some file systems skip a write that changes nothing
        try (BlockFile file = Files.exists(directory.pathOf(FILE)) ? directory.open(FILE) : directory.create(FILE)) {
            file.write(page, 0, page.length, 0);
            long start = System.nanoTime();
            file.sync();
            long nanos = System.nanoTime() - start;
            latest = Optional.of(Duration.ofNanos(nanos));
            return new ProbeResult(Math.max(1, nanos / 1000), "", space.isFull());
        } catch (IOException e) {
            return new ProbeResult(0, NodeProblems.describe(e), OutOfSpace.isCauseOf(e));
        }
    }
}
