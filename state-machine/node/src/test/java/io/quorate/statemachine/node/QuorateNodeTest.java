package io.quorate.statemachine.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.client.net.LoopbackPorts;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.raft.RatisShardHost;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.rocksdb.RocksDbMemory;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import io.quorate.statemachine.shard.period.Periods;
import io.quorate.wal.resource.HeapShares;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuorateNodeTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    private Path directory;

    private final CountDownLatch begun = new CountDownLatch(1);
    private final CountDownLatch mayOpen = new CountDownLatch(1);

    static int freePort() {
        return LoopbackPorts.pick(1).get(0);
    }

    @Test
    void aPortBeyondLoopbackNeedsMutualTlsAndAPolicyOrThePermissionOfTheProgram() throws IOException {
        int port = freePort();
        Path data = directory.resolve("open");
        NodeBuilder node = QuorateNode.builder("n1", "127.0.0.1:" + port, data).listen("0.0.0.0:" + port);
        Path pem = directory.resolve("unread.pem");

        assertThatIllegalArgumentException().isThrownBy(node::start).withMessageContaining("allowAnybody()");
        assertThatIllegalArgumentException()
                .isThrownBy(QuorateNode.builder("n1", "127.0.0.1:" + port, data)
                        .listen("0.0.0.0:" + port)
                        .tls(new TlsFiles(pem, pem, pem, false))::start)
                .withMessageContaining("without mutual TLS");
        assertThatIllegalArgumentException()
                .isThrownBy(QuorateNode.builder("n1", "127.0.0.1:" + port, data)
                        .listen("0.0.0.0:" + port)
                        .tls(new TlsFiles(pem, pem, pem, true))::start)
                .withMessageContaining("without an access policy");
        assertThat(data).doesNotExist();

        node.allowAnybody().start().close();
        assertThat(data).isNotEmptyDirectory();
    }

    /** Goes on whether or not it is interrupted, as what opens a directory may. */
    private void holdUp() {
        begun.countDown();
        boolean held = true;
        while (held) {
            try {
                held = !mayOpen.await(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            } catch (InterruptedException toldToStop) {
                assertThat(Thread.interrupted()).isFalse();
            }
        }
    }

    private static void close(QuorateNode node) {
        try {
            node.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    @Tag("integration")
    void aNodeThatCannotBeginToServeNamesTheCauseAndRecovers() throws Exception {
        String address = "127.0.0.1:" + freePort();
        AtomicBoolean broken = new AtomicBoolean(true);
        try (RocksDbStateStoreFactory stores =
                        new RocksDbStateStoreFactory(new RocksDbMemory(32 << 20, 16 << 20, 4 << 20, 2));
                QuorateNode node = OpenedNodes.start(
                        QuorateNode.builder("n1", address, directory.resolve("n1")),
                        stores,
                        (hosting, identity, services) -> {
                            if (broken.get()) {
                                throw new UnsatisfiedLinkError("libx.so: failed to map segment");
                            }
                            return new RatisShardHost(
                                    hosting, identity, services, Optional.empty(), Periods.REAL, HeapShares.ofJvm());
                        });
                ClusterAdmin hasty =
                        new ClusterAdmin(List.of(address), Optional.empty(), Duration.ofSeconds(2), line -> {});
                ClusterAdmin admin = new ClusterAdmin(List.of(address), Optional.empty(), PATIENCE, line -> {})) {
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThatThrownBy(() -> hasty.init(1))
                            .hasMessageContaining("libx.so: failed to map segment"));
            assertThat(node.problem()).get().asString().contains("libx.so");

            broken.set(false);
            await().atMost(PATIENCE).until(() -> node.problem().isEmpty());
            assertThat(admin.init(1)).isEqualTo(node.identity().cluster().orElseThrow());
        }
    }

    @Test
    void aNodeThatIsClosedWhileItBeginsToServeLeavesNothingOpen() throws Exception {
        int port = freePort();
        String address = "127.0.0.1:" + port;
        try (RocksDbStateStoreFactory stores =
                        new RocksDbStateStoreFactory(new RocksDbMemory(32 << 20, 16 << 20, 4 << 20, 2));
                AdminClient operator = new AdminClient(Optional.empty())) {
            NodeBuilder builder = QuorateNode.builder("n1", address, directory.resolve("n1"));
            QuorateNode node = OpenedNodes.start(builder, stores, (hosting, identity, services) -> {
                holdUp();
                return new RatisShardHost(
                        hosting, identity, services, Optional.empty(), Periods.REAL, HeapShares.ofJvm());
            });
            FutureTask<Void> closing = new FutureTask<>(() -> close(node), null);
            Thread closer = new Thread(closing);
            try {
                operator.call(
                        address,
                        "cluster.join",
                        DescriptorJson.object().put("cluster", UUID.randomUUID().toString()),
                        PATIENCE);
                assertThat(begun.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
                closer.start();
                await().atMost(PATIENCE).until(() -> closing.isDone() || closer.getState() == Thread.State.BLOCKED);
            } finally {
                mayOpen.countDown();
            }
            closing.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            // An outgoing connection may hold this ephemeral port for a moment.
            await().atMost(PATIENCE).ignoreException(BindException.class).untilAsserted(() -> {
                try (ServerSocket again = new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1"))) {
                    assertThat(again.isBound()).as("nothing listens any more").isTrue();
                }
            });
        }
    }
}
