package io.quorate.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.process.FreePorts;
import io.quorate.cli.tls.TestCertificates;
import io.quorate.server.QuorateServer;
import io.quorate.server.ServerBuilder;
import io.quorate.server.tls.TlsMaterial;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeBuilder;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses the builders without a node's file. {@link NodeDaemonTest} covers draining and failed starts, which are the same code. */
class EmbeddedServerTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final ShardId SHARD = new ShardId("orders");
    private static final Bytes APPLE = Bytes.utf8("apple");

    private final List<Integer> ports = FreePorts.pick(2);
    private final String address = "127.0.0.1:" + ports.get(0);
    private final String http = "127.0.0.1:" + ports.get(1);

    @TempDir
    private Path directory;

    private NodeBuilder node() {
        return QuorateNode.builder("e1", address, directory.resolve("e1"));
    }

    @Test
    void unsafeHttpIsRefusedBeforeAnythingIsOpened() {
        ServerBuilder server = QuorateServer.builder(node());

        assertThatIllegalArgumentException()
                .isThrownBy(() -> server.http("0.0.0.0:" + ports.get(1)).start().close())
                .withMessageContaining("requires TLS");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> server.http(address).start().close())
                .withMessageContaining("another port");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    @Tag("integration")
    void oneSetOfTlsFilesServesTheNodeItsHttpTheAdminAndTheClient() throws Exception {
        TlsFiles tls = TestCertificates.make(directory, "e1", "EC");
        ServerBuilder builder = QuorateServer.builder(node().tls(tls));
        try (QuorateServer bare = builder.start();
                ClusterAdmin admin = ClusterAdmin.of(tls, address);
                QuorateClient client = QuorateClient.create(
                        ClientConfig.of(address).withTls(tls).withTimeout(TIMEOUT))) {
            assertThat(bare.httpAddress()).isEmpty();
            assertThat(bare.failover()).isEmpty();
            assertThat(bare.isReady()).isFalse();
            admin.init(1);
            admin.typed().createShard(SHARD, "kv", List.of(), 1);
            KvClient kv = KvClient.of(client.shard(SHARD));
            kv.put(APPLE, APPLE);
            assertThat(kv.get(APPLE)).isPresent();
        }
        try (QuorateServer restarted = builder.http(http).start()) {
            await().atMost(TIMEOUT).until(restarted::isReady);
            restarted.metrics().counter("shop_orders_total").inc(3);
            assertThatThrownBy(() -> restarted.metrics().counter("shop-orders")).hasMessageContaining("cannot export");
            assertThat(get(tls, "/api/v1/replication/topology")).contains("\"orders\"");

            assertThat(get(tls, "/metrics"))
                    .containsPattern("(?m)^shop_orders_total\\S* 3")
                    .contains("quorate_tls_expiry_seconds");
        }
    }

    private String get(TlsFiles tls, String path) throws Exception {
        HttpClient client = HttpClient.newBuilder()
                .sslContext(TlsMaterial.load(tls).context())
                .build();
        HttpRequest request = HttpRequest.newBuilder(URI.create("https://" + http + path))
                .timeout(TIMEOUT)
                .build();
        return client.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }
}
