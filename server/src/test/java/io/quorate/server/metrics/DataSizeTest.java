package io.quorate.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataSizeTest {
    @Test
    void aFileThatACheckpointSharesCountsOnce(@TempDir Path data) throws IOException {
        String group = new UUID(1, 2).toString();
        Path live = Files.createDirectories(data.resolve("live/" + group));
        Path raft = Files.createDirectories(data.resolve("raft/" + group));
        Files.createLink(raft.resolve("1.sst"), Files.write(live.resolve("1.sst"), new byte[100]));
        Files.write(raft.resolve("log"), new byte[20]);
        Files.write(data.resolve("NODE"), new byte[3]);

        DataSize size = DataSize.measure(data);

        assertThat(size.disk().dataBytes()).isEqualTo(123);
        assertThat(size.byGroup()).isEqualTo(Map.of(group, 120L));
    }
}
