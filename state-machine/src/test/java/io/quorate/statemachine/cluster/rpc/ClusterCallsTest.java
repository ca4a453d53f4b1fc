package io.quorate.statemachine.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.service.AdminService;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.junit.jupiter.api.Test;

class ClusterCallsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** A command that may have changed something ends as indeterminate, and {@code log tail --follow} does not retry then. */
    @Test
    void checksOfTheLogDoNotCountAsChanges() throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new AdminService((operation, json, principal) -> {
                    throw new AdminException("BEHIND", "not applied yet");
                }))
                .build()
                .start();
        String address = "127.0.0.1:" + server.getPort();
        try (ClusterCalls calls = new ClusterCalls(List.of(address), Optional.empty(), TIMEOUT, TIMEOUT, line -> {})) {
            for (String operation : List.of(AdminProtocol.LOG_OUTCOMES, AdminProtocol.SHARD_FORK, "shard.open")) {
                assertThatThrownBy(() -> calls.call(address, operation, ClusterCalls.none(), TIMEOUT))
                        .hasMessageContaining("not applied yet");
                assertThat(calls.mayHaveChanged()).as(operation).isEqualTo(operation.equals("shard.open"));
            }
        } finally {
            server.shutdownNow();
        }
    }
}
