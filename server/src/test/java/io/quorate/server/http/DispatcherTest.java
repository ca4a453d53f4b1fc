package io.quorate.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import io.quorate.statemachine.access.AccessControl;
import io.quorate.statemachine.access.AccessPolicy;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.topology.NodeId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Guards and limits on a real port, with routes that only count their calls. */
class DispatcherTest {
    private static final InetSocketAddress LOOPBACK = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final String HOST = "Host: localhost:7101";

    private final AtomicInteger calls = new AtomicInteger();
    private final CompletableFuture<HttpReply> released = new CompletableFuture<>();
    private NodeHttpServer server;

    /** Always listens on loopback; the guard is told of the given address. */
    private void start(InetSocketAddress configured) throws IOException {
        List<HttpRoute> routes = new ArrayList<>(List.of(HttpRoute.open("/probe", call -> HttpReply.empty(200))));
        for (Lane lane : Lane.values()) {
            for (String method : List.of("GET", "PUT")) {
                routes.add(new HttpRoute(method, "/" + lane, Optional.of(AccessRole.READER), lane, Set.of(), call -> {
                    calls.incrementAndGet();
                    return call.header("Hold").isPresent()
                            ? released.join()
                            : HttpReply.of(200, "text/plain", Bytes.utf8("x".repeat(5000)));
                }));
            }
        }
        AccessControl access = new AccessControl(new NodeId("n1"), Optional.empty());
        server = NodeHttpServer.start(
                LOOPBACK,
                Optional.empty(),
                new RequestGuard(configured, Optional.empty(), () -> access, HttpSettings.defaults()),
                routes,
                new MetricRegistry(),
                HttpSettings.defaults());
    }

    @AfterEach
    void stop() {
        released.complete(HttpReply.empty(200));
        server.close();
    }

    private Socket open(String request, String... lines) throws IOException {
        Socket socket =
                new Socket(server.address().getAddress(), server.address().getPort());
        socket.setSoTimeout(60_000);
        String text = request + " HTTP/1.1\r\nConnection: close\r\n" + String.join("\r\n", lines) + "\r\n\r\n";
        socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
        return socket;
    }

    private static String answer(Socket socket) throws IOException {
        try (socket) {
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }

    private String send(String request, String... lines) throws IOException {
        return answer(open(request, lines));
    }

    private static void assertProblem(String answer, int status, String code) {
        assertThat(answer).startsWith("HTTP/1.1 " + status).contains("application/problem+json", "\"code\":\"" + code);
    }

    @Test
    void otherOriginsAndForeignHostsCanNeitherReadNorChange() throws IOException {
        start(LOOPBACK);
        for (String request : List.of("GET /STATUS", "GET /KEYS", "PUT /KEYS", "PUT /ADMIN")) {
            for (String host : List.of("other.invalid", "127.0.0.1.other.invalid:7101", "localhost.invalid")) {
                assertProblem(send(request, "Host: " + host, "Origin: http://" + host), 403, "FOREIGN_HOST");
            }
            for (String header : List.of(
                    "Origin: null",
                    "Origin: http://localhost:3000",
                    "Sec-Fetch-Site: cross-site",
                    "Sec-Fetch-Site: same-site")) {
                assertProblem(send(request, HOST, header), 403, "FOREIGN_ORIGIN");
            }
        }
        assertThat(calls).hasValue(0);

        for (String host : List.of("localhost", "127.0.0.1:9000", "[::1]:7101", "[::1]")) {
            assertThat(send("PUT /ADMIN", "Host: " + host, "Origin: http://" + host, "Sec-Fetch-Site: same-origin"))
                    .startsWith("HTTP/1.1 200");
        }
        assertThat(send("GET /METRICS", "Host: proxy.invalid")).startsWith("HTTP/1.1 200");
    }

    @Test
    void beyondLoopbackNothingChangesWithoutAPolicy() throws IOException {
        start(new InetSocketAddress(7101));
        for (String request : List.of("PUT /ADMIN", "PUT /KEYS", "GET /KEYS")) {
            assertProblem(send(request, HOST), 403, "ACCESS_NOT_CONFIGURED");
        }
        assertThat(calls).hasValue(0);
        assertThat(send("GET /STATUS", HOST, "Accept-Encoding: gzip, br"))
                .startsWith("HTTP/1.1 200")
                .contains("Content-Encoding: gzip");
        assertThat(send("PUT /SHIPPING", HOST)).startsWith("HTTP/1.1 200");
    }

    @Test
    void oversizedMalformedAndTruncatedRequestsReachNoHandler() throws IOException {
        start(LOOPBACK);
        int tooMany = Lane.ADMIN.maxBodyBytes + 1;
        assertProblem(send("PUT /ADMIN", HOST, "Content-Length: " + tooMany), 413, "TOO_LARGE");
        assertProblem(
                send(
                        "PUT /ADMIN",
                        HOST,
                        "Transfer-Encoding: chunked",
                        "",
                        Integer.toHexString(tooMany),
                        "x".repeat(tooMany),
                        "0"),
                413,
                "TOO_LARGE");
        assertProblem(
                send("GET /KEYS", HOST, "Long: " + "x".repeat(NodeHttpServer.MAX_HEADER_BYTES)), 431, "TOO_LARGE");
        assertProblem(send("PUT /KEYS%zz", HOST), 400, "MALFORMED");
        assertProblem(send("PUT /KEYS", HOST, "no colon"), 400, "MALFORMED");
        assertProblem(send("PUT /KEYS", HOST, "Content-Encoding: gzip"), 415, "UNSUPPORTED_MEDIA_TYPE");
        assertProblem(send("GET /probe/../KEYS", HOST), 404, "UNKNOWN_ROUTE");
        assertProblem(send("OPTIONS /KEYS", HOST), 405, "METHOD_NOT_ALLOWED");
        Socket cut = open("PUT /KEYS", HOST, "Content-Length: 100", "", "half");
        cut.shutdownOutput();
        assertProblem(answer(cut), 400, "INCOMPLETE");
        assertThat(calls).hasValue(0);
    }

    @Test
    void waitingWritersLeaveRoomForOperators() throws IOException {
        HttpRoute route = new HttpRoute("PUT", "/slot", Optional.empty(), Lane.ADMIN, Set.of(), call -> {
            calls.incrementAndGet();
            return call.caller().has(AccessRole.OPERATOR) ? HttpReply.empty(200) : released.join();
        });
        NodeId node = new NodeId("n1");
        AccessPolicy policy =
                AccessPolicy.builder().certificate("n1", AccessRole.NODE).build();
        AtomicReference<AccessControl> access = new AtomicReference<>(new AccessControl(node, Optional.of(policy)));
        server = NodeHttpServer.start(
                LOOPBACK,
                Optional.empty(),
                new RequestGuard(LOOPBACK, Optional.empty(), access::get, HttpSettings.defaults()),
                List.of(route),
                new MetricRegistry(),
                HttpSettings.defaults());
        List<Socket> held = new ArrayList<>();
        for (int i = 0; i < Lane.CONFIRMATIONS.maxRunning; i++) {
            held.add(open("PUT /slot", HOST));
        }
        Awaitility.await().until(() -> calls.get() == held.size());
        assertProblem(send("PUT /slot", HOST), 503, "BUSY");

        access.set(new AccessControl(node, Optional.empty())); // Without a policy, every caller is an operator.
        assertThat(send("PUT /slot", HOST)).startsWith("HTTP/1.1 200");
        for (Socket socket : held) {
            socket.close();
        }
    }

    @Test
    void fullLanesRefuseWhileProbesAreAnswered() throws IOException {
        start(LOOPBACK);
        List<Socket> held = new ArrayList<>();
        for (Lane lane : List.of(Lane.STATUS, Lane.ADMIN)) {
            for (int i = 0; i < lane.maxRunning; i++) {
                held.add(open("GET /" + lane, HOST, "Hold: yes"));
            }
            Awaitility.await().until(() -> calls.get() == held.size());
            assertProblem(send("GET /" + lane, HOST), 503, "BUSY");
        }
        assertThat(send("GET /probe", HOST)).startsWith("HTTP/1.1 200");
        assertThat(send("GET /METRICS", HOST)).startsWith("HTTP/1.1 200");

        for (Socket socket : held) {
            socket.close();
        }
        released.complete(HttpReply.empty(200));
        Awaitility.await().until(() -> send("GET /ADMIN", HOST).startsWith("HTTP/1.1 200"));
    }

    @Test
    @Tag("integration")
    void stalledBodiesGiveTheirPlacesBackWhileASlowHandlerKeepsItsClient() throws IOException {
        start(LOOPBACK);
        Socket waiting = open("GET /KEYS", HOST, "Hold: yes");
        Awaitility.await().until(() -> calls.get() == 1);
        List<Socket> stalled = new ArrayList<>();
        for (int i = 0; i < Lane.ADMIN.maxRunning; i++) {
            stalled.add(open("PUT /ADMIN", HOST, "Content-Length: 10"));
        }
        for (Socket socket : stalled) {
            assertThat(answer(socket)).doesNotStartWith("HTTP/1.1 200");
        }
        Awaitility.await().until(() -> send("GET /ADMIN", HOST).startsWith("HTTP/1.1 200"));
        released.complete(HttpReply.empty(200));
        assertThat(answer(waiting)).startsWith("HTTP/1.1 200");
    }
}
