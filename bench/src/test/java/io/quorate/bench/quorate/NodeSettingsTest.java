package io.quorate.bench.quorate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.rocksdb.RocksDbMemory;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class NodeSettingsTest {
    @Test
    void aConfiguredMemoryIsTheNodesMemory() throws IOException {
        assertThat(NodeSettings.memoryBytes(Map.of("memory", "48MiB"), List.of()))
                .isEqualTo(48 << 20);
    }

    @Test
    @Tag("integration")
    void theDefaultMemoryIsThatOfAJvmWithTheServersOptions() throws IOException {
        // This heap leaves nothing of the machine, which gives the smallest default.
        assertThat(NodeSettings.memoryBytes(Map.of(), List.of("-Xmx2048g", "-Xms8m", "-XX:+UseSerialGC")))
                .isEqualTo(RocksDbMemory.lan().totalBytes());
        assertThatThrownBy(() -> NodeSettings.memoryBytes(Map.of(), List.of("-XX:+NoSuchOption")))
                .hasMessageContaining("Unrecognized VM option");
    }
}
