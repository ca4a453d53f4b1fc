package io.quorate.cli.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.codahale.metrics.MetricRegistry;
import io.quorate.cli.tls.TestCertificates;
import io.quorate.server.http.HttpReply;
import io.quorate.server.http.HttpRoute;
import io.quorate.server.http.HttpSettings;
import io.quorate.server.http.HttpStream;
import io.quorate.server.http.Lane;
import io.quorate.server.http.NodeHttpServer;
import io.quorate.server.tls.TlsMaterial;
import io.quorate.statemachine.access.AccessControl;
import io.quorate.statemachine.access.AccessPolicy;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.AccessToken;
import io.quorate.topology.NodeId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.resource.HeapShares;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.SubmissionPublisher;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A port with mutual TLS, and a client that sends all its requests over one connection of HTTP/2. */
@Tag("integration")
class Http2Test {
    private static final String SHARD = "/api/v1/shards/{shard}/";
    private static final String SHOP = "https://shop.example.com";
    private static final AccessToken TOKEN = AccessToken.of("a-token-that-is-long-enough-for-the-policy");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** How much of an answer a new connection of Java's client takes unasked, which is otherwise 16 MiB. */
    private static final String CLIENT_WINDOW = "jdk.httpclient.windowsize";

    @TempDir
    private Path directory;

    private final MetricRegistry metrics = new MetricRegistry();
    private final List<HttpStream> streams = new CopyOnWriteArrayList<>();
    private TlsMaterial tls;
    private HttpClient client;
    private NodeHttpServer server;

    @BeforeEach
    void createTheClient() throws Exception {
        tls = TlsMaterial.load(TestCertificates.make(directory, "own", "EC"));
        client = HttpClient.newBuilder().sslContext(tls.context()).build();
    }

    @AfterEach
    void stop() {
        server.close();
        client.shutdownNow();
    }

    private void start(long heapBytes) throws IOException {
        AccessPolicy policy = AccessPolicy.builder()
                .certificate("own", AccessRole.NODE)
                .token("page", AccessRole.WRITER, TOKEN.sha256())
                .build();
        start(heapBytes, Optional.of(policy));
    }

    private void start(long heapBytes, Optional<AccessPolicy> policy) throws IOException {
        AccessControl access = new AccessControl(new NodeId("n1"), policy);
        HttpRoute.Action echo = call -> HttpReply.of(
                200,
                "text/plain",
                Bytes.utf8(call.caller().name() + " " + call.body().length()));
        HttpRoute.Action watch = _ -> HttpReply.stream(
                "text/plain", stream -> stream.write(Bytes.utf8("a")).thenRun(() -> streams.add(stream)));
        Optional<AccessRole> role = Optional.of(AccessRole.WRITER);
        server = NodeHttpServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                Optional.of(tls),
                () -> access,
                List.of(
                        new HttpRoute("POST", SHARD + "entries", role, Lane.KEYS, Set.of(), echo),
                        new HttpRoute("GET", SHARD + "watches/{query}", role, Lane.STREAMS, Set.of(), watch),
                        new HttpRoute("POST", SHARD + "watches/{query}", role, Lane.STREAMS, Set.of(), watch)),
                metrics,
                new HttpSettings(Set.of(), Set.of(SHOP), new HeapShares(heapBytes), false));
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(
                        URI.create("https://127.0.0.1:" + server.address().getPort() + "/api/v1/shards/shop/" + path))
                .timeout(TIMEOUT);
    }

    private HttpRequest.Builder write(int bytes) {
        return request("entries").POST(BodyPublishers.ofByteArray(new byte[bytes]));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        HttpResponse<String> response = client.send(request.build(), BodyHandlers.ofString());
        assertThat(response.version()).isEqualTo(HttpClient.Version.HTTP_2);
        return response;
    }

    private HttpResponse<InputStream> watch(HttpRequest.Builder request) throws Exception {
        return client.send(request.build(), BodyHandlers.ofInputStream());
    }

    private HttpResponse<InputStream> openWatch() throws Exception {
        int before = streams.size();
        HttpResponse<InputStream> response = watch(request("watches/Seats"));
        await().pollInterval(Duration.ofMillis(1)).atMost(TIMEOUT).until(() -> streams.size() > before);
        return response;
    }

    private void awaitOpenRequests(long count) {
        await().pollInterval(Duration.ofMillis(1))
                .atMost(TIMEOUT)
                .until(() -> metrics.getGauges()
                        .get("quorate_http_open_requests")
                        .getValue()
                        .equals(count));
    }

    @Test
    void oneConnectionCarriesManyWatchesBesideCallsAndAResetEndsItsWatch() throws Exception {
        // This heap has room for the watches only if a request without a body reserves none for one.
        start(32 << 20);
        String connection = send(write(1)).connectionLabel().orElseThrow();
        List<HttpResponse<InputStream>> watches = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            watches.add(watch(request("watches/Seats")));
        }
        assertThat(watches).extracting(HttpResponse::statusCode).containsOnly(200);
        assertThat(watches).allMatch(watch -> watch.connectionLabel().equals(Optional.of(connection)));
        assertThat(send(write(300 << 10)).body()).isEqualTo("CN=own " + (300 << 10));
        assertThat(send(request("nothing")).statusCode()).isEqualTo(404);

        for (HttpResponse<InputStream> watch : watches) {
            watch.body().close();
        }
        awaitOpenRequests(0);
        assertThat(send(write(1)).connectionLabel()).hasValue(connection);
        assertThat(metrics.getNames()).noneMatch(name -> name.contains("status=500"));
    }

    @Test
    void bodiesThatWaitForMemoryDoNotHoldUpThoseThatHaveIt() throws Exception {
        start(64 << 20);
        send(write(1));
        awaitOpenRequests(0);
        List<CompletableFuture<HttpResponse<String>>> writes = new ArrayList<>();
        try (SubmissionPublisher<ByteBuffer> late = new SubmissionPublisher<>()) {
            // Two bodies of unknown length take the shard's share of the lane, so the others stay unread.
            for (int i = 0; i < 14; i++) {
                HttpRequest.Builder next =
                        i < 2 ? request("entries").POST(BodyPublishers.fromPublisher(late)) : write(128 << 10);
                writes.add(client.sendAsync(next.build(), BodyHandlers.ofString()));
                awaitOpenRequests(writes.size());
            }
            URI other = URI.create("https://127.0.0.1:" + server.address().getPort() + "/api/v1/shards/other/entries");
            assertThat(send(write(8 << 10).uri(other)).statusCode()).isEqualTo(200);
        }
        assertThat(writes).extracting(write -> write.join().statusCode()).containsOnly(200);
    }

    @Test
    void aBodyOfUnknownLengthCountsAsTheLargest() throws Exception {
        start(4 << 20);
        HttpRequest.Builder unknown = request("watches/Seats")
                .POST(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(new byte[1])));
        List<HttpResponse<InputStream>> watches = new ArrayList<>();
        for (int i = 0; i < 7; i++) {
            watches.add(watch(unknown));
        }
        assertThat(watches).extracting(HttpResponse::statusCode).containsExactly(200, 200, 200, 200, 200, 200, 503);
        assertThat(watches.getLast().body()).asString(StandardCharsets.UTF_8).contains("BUSY", "HTTP/2");

        watches.getFirst().body().close();
        await().atMost(TIMEOUT).until(() -> watch(unknown).statusCode() == 200);
    }

    @Test
    void aReaderThatStallsLosesOnlyItsOwnStream() throws Exception {
        start(32 << 20);
        HttpResponse<InputStream> stalled;
        System.setProperty(CLIENT_WINDOW, "65535");
        try {
            stalled = openWatch();
        } finally {
            System.clearProperty(CLIENT_WINDOW);
        }
        HttpResponse<InputStream> quiet = openWatch();
        CompletableFuture<Void> flood = streams.getFirst().write(Bytes.wrap(new byte[1 << 20]));
        assertThat(flood).failsWithin(TIMEOUT);
        streams.getFirst().closed().get(1, TimeUnit.MINUTES);
        assertThatThrownBy(stalled.body()::readAllBytes).isInstanceOf(IOException.class);

        streams.getLast().write(Bytes.utf8("b"));
        assertThat(quiet.body().readNBytes(2)).asString().isEqualTo("ab");
        assertThat(send(write(1)).connectionLabel()).isEqualTo(stalled.connectionLabel());
    }

    @Test
    void aStoppingNodeEndsItsStreamsAndRetiresTheConnection() throws Exception {
        start(32 << 20);
        HttpResponse<InputStream> watch = openWatch();
        server.stopAccepting();
        assertThat(watch.body().readAllBytes()).asString().isEqualTo("a");
        assertThat(send(write(1)).body()).contains("NOT_SERVING");
        assertThat(send(write(1)).connectionLabel()).isNotEqualTo(watch.connectionLabel());
        assertThat(server.awaitAccepted(TIMEOUT)).isTrue();
    }

    @Test
    void aClientThatDoesNotAskForHttp2GetsHttp1() throws IOException {
        start(32 << 20);
        for (String[] offered : new String[][] {{}, {"http/1.1"}, {"http/1.0"}}) {
            try (SSLSocket socket = (SSLSocket) tls.context()
                    .getSocketFactory()
                    .createSocket("127.0.0.1", server.address().getPort())) {
                SSLParameters parameters = socket.getSSLParameters();
                parameters.setApplicationProtocols(offered);
                socket.setSSLParameters(parameters);
                socket.getOutputStream().write("GET /nothing HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                assertThat(socket.getInputStream().readNBytes(12)).asString().matches("HTTP/1.[01] 404");
            }
        }
    }

    @Test
    void aListedOriginCountsByItsTokenAndNeverByTheBrowsersCertificate() throws Exception {
        start(32 << 20);
        assertThat(send(write(1)).body()).isEqualTo("CN=own 1");
        HttpResponse<String> refused = send(write(1).header("Origin", SHOP));
        assertThat(refused.statusCode()).isEqualTo(401);
        assertThat(refused.headers().firstValue("Access-Control-Allow-Origin")).hasValue(SHOP);
        assertThat(send(write(1).headers("Origin", SHOP, "Authorization", "Bearer " + TOKEN.secret()))
                        .body())
                .isEqualTo("token page 1");
    }

    @Test
    void whereOnlyACertificateAdmitsCallersAListedOriginIsRefused() throws Exception {
        start(32 << 20, Optional.empty());
        String own = "https://127.0.0.1:" + server.address().getPort();
        assertThat(send(write(1).header("Origin", own)).statusCode()).isEqualTo(200);
        assertThat(send(write(1).header("Origin", SHOP)).body()).contains("ACCESS_NOT_CONFIGURED");
    }
}
