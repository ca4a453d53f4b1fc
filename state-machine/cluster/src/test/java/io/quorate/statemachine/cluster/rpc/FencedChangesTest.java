package io.quorate.statemachine.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FencedChangesTest {
    @Test
    void aFenceStopsAChangeBeforeItIsSent() throws IOException {
        Duration timeout = Duration.ofSeconds(1);
        AdminException deposed = new AdminException("NOT_LEADER", "deposed");
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ClusterCalls calls = new ClusterCalls(List.of(), Optional.empty(), timeout, timeout, line -> {})) {
            calls.fenceChanges(() -> {
                throw deposed;
            });

            assertThatThrownBy(() -> calls.call(
                            "127.0.0.1:" + silent.getLocalPort(),
                            LogOps.CHECKPOINT,
                            new LogOps.Of(ShardId.METADATA),
                            timeout))
                    .isSameAs(deposed);
            assertThat(calls.mayHaveChanged()).isFalse();
        }
    }
}
