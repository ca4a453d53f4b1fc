package io.quorate.bench.comparison.trial;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskUseTest {
    @TempDir
    Path server;

    @Test
    void aFileThatACheckpointSharesCountsOnce() throws IOException {
        Path table = Files.write(server.resolve("1.sst"), new byte[100]);
        Path checkpoint = Files.createDirectory(server.resolve("checkpoint"));
        Files.createLink(checkpoint.resolve("1.sst"), table);
        Files.write(checkpoint.resolve("0.sst"), new byte[20]);

        assertThat(DiskUse.bytesBelow(server)).isEqualTo(120);
    }

    @Test
    void aDirectoryThatHasVanishedIsEmpty() {
        assertThat(DiskUse.bytesBelow(server.resolve("gone"))).isZero();
    }
}
