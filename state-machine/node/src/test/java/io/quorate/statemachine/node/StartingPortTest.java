package io.quorate.statemachine.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.statemachine.client.net.StartingPort;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.raft.RatisShardHost;
import io.quorate.statemachine.rocksdb.RocksDbMemory;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.period.Periods;
import io.quorate.statemachine.store.identity.NodeDirectory;
import io.quorate.topology.ClusterId;
import io.quorate.topology.NodeId;
import io.quorate.wal.resource.HeapShares;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartingPortTest {
    private final String address = "127.0.0.1:" + QuorateNodeTest.freePort();

    private NodeOps.Hello greet() {
        try (AdminClient operator = new AdminClient(Optional.empty())) {
            return operator.call(address, NodeOps.HELLO, AdminOperation.EMPTY, Duration.ofSeconds(60));
        }
    }

    @Test
    void aNodeIsStartingUntilItsPortServesAndNeitherBeforeNorAfter(@TempDir Path directory) throws Exception {
        NodeId name = new NodeId("n1");
        try (NodeDirectory member = NodeDirectory.open(directory, name, new SecureRandom())) {
            member.join(new ClusterId(UUID.randomUUID()));
        }
        assertThat(AdminClient.isStarting(catchThrowableOfType(AdminException.class, this::greet)))
                .isFalse();

        List<AdminException> whileStarting = new ArrayList<>();
        try (RocksDbStateStoreFactory stores =
                        new RocksDbStateStoreFactory(new RocksDbMemory(32 << 20, 16 << 20, 4 << 20, 2));
                QuorateNode node = OpenedNodes.start(
                        QuorateNode.builder(name.value(), address, directory),
                        stores,
                        (hosting, identity, services) -> new RatisShardHost(
                                hosting,
                                identity,
                                host -> {
                                    whileStarting.add(catchThrowableOfType(AdminException.class, this::greet));
                                    return services.apply(host);
                                },
                                Optional.empty(),
                                Periods.REAL,
                                HeapShares.ofJvm()))) {
            assertThat(whileStarting).singleElement().matches(AdminClient::isStarting);
            assertThat(whileStarting.get(0).kind())
                    .as("it has not taken the call")
                    .isEqualTo(AdminError.UNREACHABLE);
            assertThat(greet().peer()).isEqualTo(node.identity().peer());
            assertThat(StartingPort.isAt(address)).isFalse();
        }
        assertThat(StartingPort.isAt(address)).isFalse();
    }
}
