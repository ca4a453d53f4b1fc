package io.quorate.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskMetricsTest {
    private final MetricRegistry registry = new MetricRegistry();

    @Test
    void spaceIsUnknownRatherThanZeroUntilTheDirectoryExists(@TempDir Path parent) throws IOException {
        Path directory = parent.resolve("data");
        DiskMetrics.register(registry, directory, 64);
        assertThat(bytes("free")).isNaN();
        assertThat(bytes("size")).isNaN();

        Files.createDirectory(directory);

        assertThat(bytes("free")).isBetween(1.0, bytes("size"));
        assertThat(bytes("reserve")).isEqualTo(64);
    }

    private double bytes(String name) {
        return ((Number) registry.getGauges()
                        .get("quorate_disk_" + name + "_bytes")
                        .getValue())
                .doubleValue();
    }
}
