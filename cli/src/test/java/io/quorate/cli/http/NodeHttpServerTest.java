package io.quorate.cli.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.codahale.metrics.MetricRegistry;
import io.quorate.cli.tls.TestCertificates;
import io.quorate.server.health.HealthCheck;
import io.quorate.server.http.NodeHttpServer;
import io.quorate.server.http.WalEndpoint;
import io.quorate.server.metrics.MetricsLevel;
import io.quorate.server.metrics.MetricsPage;
import io.quorate.server.tls.TlsMaterial;
import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.cluster.ship.HttpShipping;
import io.quorate.statemachine.cluster.ship.ShipSeal;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.ShardDirectory;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class NodeHttpServerTest {
    private static final int MORE_THAN_THREADS = 200;
    private static final PeerId N1 = new PeerId(new NodeId("n1"), new Incarnation(0xabc));

    @TempDir
    private Path directory;

    private final HealthCheck health =
            new HealthCheck(N1.node(), () -> CompletableFuture.completedFuture(Optional.empty()));
    private final MetricRegistry registry = new MetricRegistry();
    private final MetricsPage metrics =
            new MetricsPage(registry, health, MetricsLevel.FULL, Optional::empty, Optional.empty());
    private NodeHttpServer server;

    private NodeHttpServer start(int port, Optional<TlsMaterial> tls) throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        server = BareHttp.start(address, tls, health, metrics, WalEndpoint.CLOSED);
        return server;
    }

    @AfterEach
    void stop() {
        if (server != null) {
            server.close();
        }
    }

    private HttpRequest.Builder request(String scheme, String path) {
        return HttpRequest.newBuilder(
                URI.create(scheme + "://127.0.0.1:" + server.address().getPort() + path));
    }

    private HttpResponse<String> get(String path) throws Exception {
        return HttpClient.newHttpClient().send(request("http", path).build(), BodyHandlers.ofString());
    }

    @Test
    void healthAndReadinessFollowThePhase() throws Exception {
        start(0, Optional.empty());
        assertThat(get("/health").statusCode()).isEqualTo(200);
        assertThat(get("/ready").statusCode()).isEqualTo(503);
        assertThat(get("/ready").body()).contains("\"phase\":\"starting\"");
        assertThat(get("/serving").statusCode()).isEqualTo(503);
        health.watch(N1, Optional::empty, Optional::empty);
        assertThat(get("/ready").body()).contains("\"phase\":\"not-in-a-cluster\"");
        health.watch(N1, () -> Optional.of(new NothingServed()), Optional::empty);
        HttpResponse<String> ready = get("/ready");
        assertThat(ready.statusCode()).isEqualTo(200);
        assertThat(ready.headers().firstValue("Content-Type")).hasValue("application/json; charset=utf-8");
        var json = Json.MAPPER.readTree(ready.body());
        assertThat(json.get("node").asString()).isEqualTo("n1");
        assertThat(json.get("phase").asString()).isEqualTo("serving");
        assertThat(json.get("shards").size()).isZero();
        assertThat(get("/serving").statusCode()).isEqualTo(200);
        health.drain();
        assertThat(get("/serving").statusCode()).isEqualTo(503);
        assertThat(get("/ready").body()).contains("\"phase\":\"draining\"");
    }

    @Test
    void metricsComeAsTextOrOpenMetrics() throws Exception {
        registry.counter("quorate.demo;kind=a").inc(3);
        start(0, Optional.empty());
        HttpResponse<String> plain = get("/metrics");
        assertThat(plain.headers().firstValue("Content-Type"))
                .hasValueSatisfying(type -> assertThat(type).startsWith("text/plain; version=0.0.4"));
        assertThat(plain.body()).contains("quorate_demo_total{kind=\"a\",} 3.0", "quorate_node_ready 0.0");
        HttpResponse<String> open = HttpClient.newHttpClient()
                .send(
                        request("http", "/metrics")
                                .header("Accept", "application/openmetrics-text; version=1.0.0")
                                .build(),
                        BodyHandlers.ofString());
        assertThat(open.body()).endsWith("# EOF\n");
    }

    @Test
    void otherPathsAndMethodsAreRefusedWithWhatThereIs() throws Exception {
        start(0, Optional.empty());
        HttpResponse<String> missing = get("/metric");
        assertThat(missing.statusCode()).isEqualTo(404);
        assertThat(missing.body()).contains("/metrics, /health, /ready");
        HttpResponse<String> post = HttpClient.newHttpClient()
                .send(
                        request("http", "/health")
                                .POST(BodyPublishers.ofString("x"))
                                .build(),
                        BodyHandlers.ofString());
        assertThat(post.statusCode()).isEqualTo(405);
        assertThat(post.headers().firstValue("Allow")).hasValue("GET, HEAD");
        HttpResponse<String> head = HttpClient.newHttpClient()
                .send(
                        request("http", "/health")
                                .method("HEAD", BodyPublishers.noBody())
                                .build(),
                        BodyHandlers.ofString());
        assertThat(head.statusCode()).isEqualTo(200);
        assertThat(head.body()).isEmpty();
    }

    @Test
    void aPageThatFailsIsAnErrorAndTheServerGoesOn() throws Exception {
        registry.counter("not;a;name");
        start(0, Optional.empty());
        HttpResponse<String> broken = get("/metrics");
        assertThat(broken.statusCode()).isEqualTo(500);
        assertThat(broken.body()).contains("label 'a' has no value");
        assertThat(get("/health").statusCode()).isEqualTo(200);
    }

    @Tag("integration")
    @Test
    @Timeout(120)
    void clientsThatNeverEndTheirRequestGiveTheirThreadsBack() throws Exception {
        start(0, Optional.empty());
        List<Socket> slow = new ArrayList<>();
        try {
            for (int i = 0; i < MORE_THAN_THREADS; i++) {
                Socket socket = new Socket(
                        InetAddress.getLoopbackAddress(), server.address().getPort());
                slow.add(socket);
                socket.getOutputStream().write("GET /health HTTP/1.1\r\nHost: n1\r\nX-Slow: ".getBytes(US_ASCII));
            }
            Awaitility.await("the server answers others again")
                    .atMost(Duration.ofSeconds(90))
                    .ignoreExceptions()
                    .until(() -> get("/health").statusCode() == 200);
        } finally {
            for (Socket socket : slow) {
                socket.close();
            }
        }
    }

    @Tag("integration")
    @Test
    @Timeout(120)
    void aClientThatDoesNotReadItsAnswerGivesItsThreadBack() throws Exception {
        for (int i = 0; i < 40_000; i++) { // more than the sockets of both sides hold
            registry.counter("quorate.demo;kind=" + "x".repeat(200) + i).inc();
        }
        start(0, Optional.empty());
        List<Socket> slow = new ArrayList<>();
        try {
            for (int i = 0; i < 4; i++) {
                Socket socket = new Socket();
                socket.setReceiveBufferSize(4096);
                socket.connect(server.address());
                slow.add(socket);
                socket.getOutputStream().write("GET /metrics HTTP/1.1\r\nHost: n1\r\n\r\n".getBytes(US_ASCII));
            }
            Awaitility.await("the server answers others again")
                    .atMost(Duration.ofSeconds(90))
                    .ignoreExceptions()
                    .until(() -> get("/health").statusCode() == 200);
        } finally {
            for (Socket socket : slow) {
                socket.close();
            }
        }
    }

    /** Returns once a thread of the server has the request, whose body never comes. */
    private void beginToShip(Socket socket, Map<String, String> headers) throws IOException {
        StringBuilder head = new StringBuilder("POST " + HttpShipping.PATH + " HTTP/1.1\r\nHost: n1\r\n");
        headers.forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
        socket.connect(server.address());
        socket.getOutputStream().write((head + "Expect: 100-continue\r\nContent-Length: 1\r\n\r\n").getBytes(US_ASCII));
        assertThat(socket.getInputStream().readNBytes(12))
                .asString(US_ASCII)
                .isEqualTo(headers.isEmpty() ? "HTTP/1.1 401" : "HTTP/1.1 100");
    }

    @Test
    void neitherSlowStrangersNorAFewOtherShardsTakeTheRoomOfASender() throws Exception {
        ShipSeal seal = new ShipSeal(new byte[32], InstantSource.system(), List.of());
        server = BareHttp.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                Optional.empty(),
                health,
                metrics,
                new WalEndpoint(Optional.of(seal), Optional::empty));
        byte[] body = {1};
        List<Socket> slow = new ArrayList<>();
        try {
            for (int i = 0; i < MORE_THAN_THREADS; i++) {
                slow.add(new Socket());
                beginToShip(slow.get(i), i < 4 ? seal.seal(body, seal.token()) : Map.of());
            }
            HttpRequest.Builder post = request("http", HttpShipping.PATH).POST(BodyPublishers.ofByteArray(body));
            seal.seal(body, seal.token()).forEach(post::header);

            assertThat(HttpClient.newHttpClient()
                            .send(post.build(), BodyHandlers.ofString())
                            .body())
                    .as("it was read")
                    .startsWith("malformed");
        } finally {
            for (Socket socket : slow) {
                socket.close();
            }
        }
    }

    @Test
    void aPortInUseIsNamed() throws Exception {
        start(0, Optional.empty());
        InetSocketAddress taken = server.address();
        assertThatThrownBy(() -> BareHttp.start(taken, Optional.empty(), health, metrics, WalEndpoint.CLOSED))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(Integer.toString(taken.getPort()))
                .hasMessageContaining("is another process using the port?");
    }

    @Test
    void withMutualTlsOnlyTrustedCertificatesGetAnAnswer() throws Exception {
        TlsFiles own = TestCertificates.make(directory, "own", "EC");
        TlsFiles stranger = TestCertificates.make(directory, "stranger", "EC");
        start(0, Optional.of(TlsMaterial.load(own)));
        assertThat(secureGet(TlsMaterial.load(own).context()).statusCode()).isEqualTo(200);
        assertThat(TestCertificates.speaks(server.address().getPort(), own, "TLSv1.3"))
                .isTrue();
        assertThat(TestCertificates.speaks(server.address().getPort(), own, "TLSv1.2"))
                .isFalse();
        TlsFiles strangerWhoTrustsUs = new TlsFiles(stranger.certificate(), stranger.privateKey(), own.trusted(), true);
        assertThatThrownBy(() -> secureGet(TlsMaterial.load(strangerWhoTrustsUs).context()))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> secureGet(TlsMaterial.load(stranger).context()))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> get("/health")).isInstanceOf(IOException.class);
    }

    @Test
    void withoutMutualTlsAClientNeedsNoCertificate() throws Exception {
        TlsFiles own = TestCertificates.make(directory, "own", "EC");
        TlsFiles oneSided = new TlsFiles(own.certificate(), own.privateKey(), own.trusted(), false);
        start(0, Optional.of(TlsMaterial.load(oneSided)));
        TlsMaterial trustOnly = TlsMaterial.load(own);
        TlsFiles other = TestCertificates.make(directory, "other", "EC");
        TlsMaterial client = new TlsMaterial(TlsMaterial.load(other).keys(), trustOnly.trust(), false);
        assertThat(secureGet(client.context()).statusCode()).isEqualTo(200);
    }

    private HttpResponse<String> secureGet(SSLContext context) throws Exception {
        return HttpClient.newBuilder()
                .sslContext(context)
                .build()
                .send(request("https", "/health").build(), BodyHandlers.ofString());
    }

    /** A node of a cluster that has no shard yet. */
    private static final class NothingServed implements ShardDirectory {
        @Override
        public Optional<ManagedShard> find(ShardId shard) {
            return Optional.empty();
        }

        @Override
        public List<ManagedShard> all() {
            return List.of();
        }
    }
}
