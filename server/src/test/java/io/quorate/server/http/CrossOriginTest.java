package io.quorate.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.codahale.metrics.MetricRegistry;
import io.quorate.statemachine.access.AccessControl;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.topology.NodeId;
import io.quorate.wal.resource.HeapShares;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the pages of other origins may do at a port without an access policy. */
class CrossOriginTest {
    private static final String SHOP = "Origin: https://shop.example.com";
    private static final String ALLOWED = "Access-Control-Allow-Origin: https://shop.example.com\r\n";
    private static final String COMMAND = "/api/v1/shards/shop/commands/Place";
    private static final String ASKS = "Access-Control-Request-Method: POST";

    private final AtomicInteger calls = new AtomicInteger();
    private NodeHttpServer server;

    @BeforeEach
    void start() throws IOException {
        AccessControl access = new AccessControl(new NodeId("n1"), Optional.empty());
        HttpRoute.Action action = call -> {
            if (call.path().endsWith("Busy")) {
                throw new HttpProblem(503, "BUSY", "later");
            }
            calls.incrementAndGet();
            return HttpReply.empty(200);
        };
        Optional<AccessRole> role = Optional.of(AccessRole.WRITER);
        server = NodeHttpServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                Optional.empty(),
                () -> access,
                List.of(
                        new HttpRoute(
                                "POST", "/api/v1/shards/{shard}/commands/{request}", role, Lane.KEYS, Set.of(), action),
                        new HttpRoute("GET", "/api/v1/shards/{shard}/keys", role, Lane.KEYS, Set.of(), action),
                        new HttpRoute("DELETE", "/api/v1/shards/{shard}", role, Lane.ADMIN, Set.of(), action),
                        new HttpRoute("GET", "/api/v1/shards", role, Lane.STATUS, Set.of(), action),
                        new HttpRoute("GET", "/metrics", role, Lane.METRICS, Set.of(), action),
                        HttpRoute.open("/health", action)),
                new MetricRegistry(),
                new HttpSettings(
                        Set.of(), Set.of("https://shop.example.com", "http://localhost:*"), HeapShares.ofJvm(), false));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private String send(String request, String... headers) throws IOException {
        return sendTo("localhost:7101", request, headers);
    }

    private String sendTo(String host, String request, String... headers) throws IOException {
        try (Socket socket =
                new Socket(server.address().getAddress(), server.address().getPort())) {
            socket.setSoTimeout(60_000);
            String text = request + " HTTP/1.1\r\nConnection: close\r\nHost: " + host + "\r\n"
                    + String.join("\r\n", headers) + "\r\n\r\n";
            socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void aPreflightAllowsTokensAndKeysButNoCredentials() throws IOException {
        assertThat(send("OPTIONS " + COMMAND, SHOP, ASKS))
                .startsWith("HTTP/1.1 204")
                .contains(ALLOWED, "Authorization", "Content-Type", "Idempotency-Key", "Last-Event-ID")
                .contains("Access-Control-Max-Age: 7200", "Vary: Origin")
                .doesNotContain("Allow-Credentials");
        assertThat(calls).hasValue(0);
    }

    @Test
    void aListedOriginCanReadAnswersAndErrors() throws IOException {
        assertThat(send("POST " + COMMAND, SHOP, "Sec-Fetch-Site: cross-site"))
                .startsWith("HTTP/1.1 200")
                .contains(ALLOWED)
                .doesNotContain("Allow-Credentials");
        assertThat(send("POST " + COMMAND + "Busy", SHOP))
                .startsWith("HTTP/1.1 503")
                .contains(ALLOWED)
                .containsPattern("Access-Control-Expose-Headers: .*Retry-After");
        assertThat(send("POST /nothing", SHOP)).startsWith("HTTP/1.1 404").contains(ALLOWED);
        for (String origin : List.of("http://localhost:5173", "http://localhost")) {
            assertThat(send("POST " + COMMAND, "Origin: " + origin)).startsWith("HTTP/1.1 200");
        }
    }

    @Test
    void aSimilarOriginIsRefused() throws IOException {
        for (String origin : List.of(
                "null",
                "http://shop.example.com",
                "https://shop.example.com:8443",
                "https://shopxexample.com",
                "https://shop.example.com.invalid",
                "http://localhost.invalid:80",
                "https://localhost:5173")) {
            for (String method : List.of("POST ", "OPTIONS ")) {
                assertThat(send(method + COMMAND, "Origin: " + origin, ASKS))
                        .startsWith("HTTP/1.1 403")
                        .contains("FOREIGN_ORIGIN", "httpOrigins")
                        .doesNotContain("Access-Control-");
            }
        }
        assertThat(sendTo("other.invalid", "POST " + COMMAND, SHOP)).contains("FOREIGN_HOST");
        assertThat(calls).hasValue(0);
    }

    @Test
    void onlyTheNodesOwnPageReachesTheAdministration() throws IOException {
        List<String> requests = List.of(
                "DELETE /api/v1/shards/shop",
                "GET /api/v1/shards",
                "GET /api/v1/shards/meta/keys",
                "GET /api/v1/shards/%6Deta/keys",
                "GET /metrics",
                "GET /health");
        for (String request : requests) {
            assertThat(send(request, SHOP)).startsWith("HTTP/1.1 403").contains("FOREIGN_ORIGIN", ALLOWED);
        }
        assertThat(calls).hasValue(0);
        for (String request : requests) {
            assertThat(send(request, "Origin: http://localhost:7101")).startsWith("HTTP/1.1 200");
        }
    }

    @Test
    void anOriginMustBeWrittenAsABrowserSendsIt() {
        assertThat(ListedOrigins.LOCALHOST)
                .allMatch(origin -> ListedOrigins.check(origin).equals(origin));
        assertThat(ListedOrigins.check("https://shop.example.com:80")).isEqualTo("https://shop.example.com:80");
        Map.of(
                        "*", "any site",
                        "null", "any site",
                        "https://shop.example.com/", "as 'https://shop.example.com'",
                        "https://shop.example.com/cart", "as 'https://shop.example.com'",
                        "https://Shop.example.com", "as 'https://shop.example.com'",
                        "https://shop.example.com:443", "as 'https://shop.example.com'",
                        "https://shop.example.com:65536", "above 65535",
                        "https://*.example.com", "is not an origin",
                        "shop.example.com", "is not an origin")
                .forEach((origin, cause) ->
                        assertThatThrownBy(() -> ListedOrigins.check(origin)).hasMessageContaining(cause));
    }
}
