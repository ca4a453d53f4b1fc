package io.quorate.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.codahale.metrics.MetricRegistry;
import io.quorate.statemachine.access.AccessControl;
import io.quorate.topology.NodeId;
import io.quorate.wal.resource.HeapShares;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What proxies and the browsers behind them need from a node. */
class BehindProxyTest {
    private static final String LOCAL = "Host: localhost";
    private static final String EVENT_SOURCE = "Accept: text/event-stream";

    private static NodeHttpServer server;

    @BeforeAll
    static void start() throws IOException {
        AccessControl access = new AccessControl(new NodeId("n1"), Optional.empty());
        HttpRoute.Action action = call -> {
            int status = call.number("status", 200, 599).orElseThrow().intValue();
            if (status != 200) {
                throw new HttpProblem(status, "CODE", "a\u2028b");
            }
            return HttpReply.stream(EventText.CONTENT_TYPE, HttpStream::close);
        };
        server = NodeHttpServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                Optional.empty(),
                () -> access,
                List.of(
                        new HttpRoute("GET", "/stream/{status}", Optional.empty(), Lane.STREAMS, Set.of(), action),
                        new HttpRoute("GET", "/key/{status}", Optional.empty(), Lane.KEYS, Set.of(), action)),
                new MetricRegistry(),
                new HttpSettings(Set.of(HostNames.check("DB.example.org")), Set.of(), HeapShares.ofJvm(), false));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static String get(String path, String... headers) throws IOException {
        try (Socket socket =
                new Socket(server.address().getAddress(), server.address().getPort())) {
            socket.setSoTimeout(60_000);
            String request =
                    "GET " + path + " HTTP/1.1\r\nConnection: close\r\n" + String.join("\r\n", headers) + "\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void aStreamTellsProxiesNotToBufferIt() throws IOException {
        assertThat(get("/stream/200", LOCAL)).contains("X-Accel-Buffering: no");
    }

    @Test
    void onlyAnEventSourceGetsATemporaryRefusalAsAStream() throws IOException {
        for (int status : List.of(429, 500, 503, 504)) {
            assertThat(get("/stream/" + status, LOCAL, EVENT_SOURCE, "Last-Event-ID: 7.a"))
                    .startsWith("HTTP/1.1 200")
                    .contains("text/event-stream", "retry: 1000\nid: 7.a\nevent: end\ndata: {", "\"status\":" + status)
                    .endsWith("a\\u2028b\"}\n\n");
            assertThat(get("/stream/" + status, LOCAL, EVENT_SOURCE + ", application/problem+json"))
                    .startsWith("HTTP/1.1 " + status);
            assertThat(get("/key/" + status, LOCAL, EVENT_SOURCE)).startsWith("HTTP/1.1 " + status);
        }
        for (int status : List.of(400, 403, 404, 409, 410)) {
            assertThat(get("/stream/" + status, LOCAL, EVENT_SOURCE)).startsWith("HTTP/1.1 " + status);
        }
    }

    @Test
    void aListedHostIsAcceptedAndOpensNoOtherOrigin() throws IOException {
        String host = "Host: db.example.org:8443";
        assertThat(get("/stream/200", host, "Origin: https://db.example.org:8443"))
                .startsWith("HTTP/1.1 200");
        assertThat(get("/stream/200", host, "Origin: https://example.org")).contains("FOREIGN_ORIGIN");
        assertThat(get("/stream/200", LOCAL, "Origin: https://localhost")).contains("FOREIGN_ORIGIN");
        assertThat(get("/stream/200", "Host: a.db.example.org")).contains("FOREIGN_HOST", "httpHosts");
    }

    @Test
    void aHostNameHasNoSchemePortOrWildcard() {
        assertThat(List.of("lb", "10.0.0.1", "fd00::1"))
                .allMatch(name -> HostNames.check(name).equals(name));
        for (String name : List.of("", "https://lb", "lb:443", "db:443", "*.example.org", "[::1]")) {
            assertThatThrownBy(() -> HostNames.check(name)).hasMessageContaining("is not a host name");
        }
    }
}
