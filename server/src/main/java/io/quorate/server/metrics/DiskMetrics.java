package io.quorate.server.metrics;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import java.io.File;
import java.nio.file.Path;

/** The space on the file system of a node's data directory. */
public final class DiskMetrics {
    private DiskMetrics() {}

    /** Registers the gauges. Size and free space are NaN while they cannot be read, so that the disk does not appear to be full. */
    public static void register(MetricRegistry registry, Path dataDirectory, long reserveBytes) {
        File directory = dataDirectory.toFile();
        registry.<Gauge<?>>register("quorate_disk_size_bytes", () -> ifReadable(directory, directory.getTotalSpace()));
        registry.<Gauge<?>>register("quorate_disk_free_bytes", () -> ifReadable(directory, directory.getUsableSpace()));
        registry.<Gauge<?>>register("quorate_disk_reserve_bytes", () -> reserveBytes);
    }

    /** {@link File} reports an error as 0 bytes. */
    private static double ifReadable(File directory, long bytes) {
        return bytes == 0 && directory.getTotalSpace() == 0 ? Double.NaN : bytes;
    }
}
