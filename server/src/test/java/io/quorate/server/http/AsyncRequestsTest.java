package io.quorate.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.codahale.metrics.MetricRegistry;
import io.quorate.statemachine.access.AccessControl;
import io.quorate.topology.NodeId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Waiting requests, streams and stops on a real port, with routes whose answers the test controls. */
class AsyncRequestsTest {
    private final AtomicInteger held = new AtomicInteger();
    private final CompletableFuture<HttpReply> released = new CompletableFuture<>();
    private final CompletableFuture<HttpStream> stream = new CompletableFuture<>();
    private final MetricRegistry metrics = new MetricRegistry();
    private final List<Socket> sockets = new ArrayList<>();
    private NodeHttpServer server;

    @BeforeEach
    void start() throws IOException {
        AccessControl access = new AccessControl(new NodeId("n1"), Optional.empty());
        server = NodeHttpServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                Optional.empty(),
                () -> access,
                List.of(
                        HttpRoute.async("PUT", "/{shard}/key", Optional.empty(), Lane.KEYS, Set.of(), this::echo),
                        new HttpRoute(
                                "GET",
                                "/{shard}/slots",
                                Optional.empty(),
                                Lane.STATUS,
                                Set.of(),
                                call -> echo(call).join()),
                        new HttpRoute(
                                "GET",
                                "/stream",
                                Optional.empty(),
                                Lane.STREAMS,
                                Set.of(),
                                call -> HttpReply.stream("text/plain", stream::complete))),
                metrics);
    }

    private CompletableFuture<HttpReply> echo(HttpCall call) {
        if (call.text("shard").orElseThrow().equals("dead")) {
            held.incrementAndGet();
            return released;
        }
        return CompletableFuture.completedFuture(HttpReply.of(200, "text/plain", call.body()));
    }

    @AfterEach
    void stop() throws IOException {
        released.complete(HttpReply.empty(200));
        for (Socket socket : sockets) {
            socket.close();
        }
        server.close();
    }

    private Socket open(String request, String headers) throws IOException {
        Socket socket =
                new Socket(server.address().getAddress(), server.address().getPort());
        sockets.add(socket);
        socket.setSoTimeout(30_000);
        write(socket, request + " HTTP/1.1\r\nHost: localhost\r\n" + headers + "\r\n");
        return socket;
    }

    private static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String untilClosed(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private String send(String request) throws IOException {
        return untilClosed(open(request, "Connection: close\r\n"));
    }

    private void awaitOpen(long requests) {
        Awaitility.await()
                .pollInterval(Duration.ofMillis(5))
                .until(() -> metrics.getGauges()
                        .get("quorate_http_open_requests")
                        .getValue()
                        .equals(requests));
    }

    @Test
    void moreRequestsThanThreadsWaitForOneShardWhileAnotherIsServed() throws IOException {
        for (int i = 0; i < 200; i++) {
            open("PUT /dead/key", "Connection: close\r\n");
        }
        Awaitility.await().until(() -> held.get() == 200);
        for (int i = 0; i < 40; i++) {
            open("GET /dead/slots", "Connection: close\r\n");
        }
        awaitOpen(240);
        List<Socket> waiting = List.copyOf(sockets);

        assertThat(send("PUT /good/key")).startsWith("HTTP/1.1 200");
        assertThat(send("GET /good/slots")).startsWith("HTTP/1.1 200");

        released.complete(HttpReply.empty(200));
        for (Socket socket : waiting) {
            assertThat(untilClosed(socket)).startsWith("HTTP/1.1 200");
        }
        assertThat(metrics.counter("quorate_http_requests_total;method=PUT;route=/:shard/key;status=200")
                        .getCount())
                .isEqualTo(201);
    }

    @Test
    void aStopAnswersAcceptedRequestsRefusesNewOnesAndEndsStreams() throws IOException {
        Socket upload = open("PUT /good/key", "Content-Length: 4\r\nExpect: 100-continue\r\n");
        assertThat(upload.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 100");
        write(upload, "ab");
        Socket watcher = open("GET /stream", "Connection: close\r\n");
        stream.join().write(Bytes.utf8("event")).join();

        server.stopAccepting();

        assertThat(untilClosed(watcher)).contains("event");
        assertThat(server.awaitAccepted(Duration.ZERO)).isFalse();
        assertThat(untilClosed(open("PUT /good/key", ""))).contains("503", "rejected", "Connection: close");
        assertThat(metrics.counter("quorate_http_refusals_total;code=NOT_SERVING")
                        .getCount())
                .isEqualTo(1);
        write(upload, "cd");
        assertThat(server.awaitAccepted(Duration.ofSeconds(30))).isTrue();
        assertThat(untilClosed(upload)).contains("200 OK", "Connection: close").endsWith("abcd");
    }

    @Test
    void aStreamWaitsForItsReaderAndEndsWhenTheReaderLeaves() throws IOException {
        Socket reader = open("GET /stream", "");
        CompletableFuture<Void> written = stream.join().write(Bytes.wrap(new byte[32 << 20]));
        assertThatThrownBy(() -> stream.join().write(Bytes.EMPTY)).isInstanceOf(IllegalStateException.class);

        reader.close();

        assertThatThrownBy(written::join).hasCauseInstanceOf(IOException.class);
        stream.join().closed().join();
        awaitOpen(0);
    }

    @Test
    void everyErrorThatClosesTheConnectionSaysSo() throws IOException {
        String tooLong = "x".repeat(NodeHttpServer.MAX_HEADER_BYTES);
        for (String path : List.of("/%00", "/%zz", "/../a", "/a b", "/" + tooLong)) {
            assertThat(untilClosed(open("GET " + path, ""))).contains("Connection: close", "problem+json");
        }
        for (String header : List.of(
                "no colon",
                "Long: " + tooLong,
                "Content-Length: 9999999",
                "Content-Length: x",
                "Expect: more",
                "Transfer-Encoding: chunked\r\n\r\nzz")) {
            assertThat(untilClosed(open("PUT /good/key", header + "\r\n"))).contains("Connection: close", "rejected");
        }
    }

    @Test
    void smallChunkedBodiesGiveTheirReservationBack() throws IOException {
        for (int i = 0; i < 40; i++) {
            write(open("PUT /dead/key", "Transfer-Encoding: chunked\r\n"), "1\r\nx\r\n0\r\n\r\n");
        }
        Awaitility.await().untilAsserted(() -> assertThat(held).hasValue(40));
    }

    @Test
    void aWriteThatIsQueuedAtAStopIsRejected() throws IOException {
        for (int i = 0; i < LaneQueues.MAX_BODY_BYTES / 2 / Lane.KEYS.maxBodyBytes; i++) {
            Socket upload = open("PUT /good/key", "Transfer-Encoding: chunked\r\nExpect: 100-continue\r\n");
            assertThat(upload.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 100");
        }
        Socket queued = open("PUT /good/key", "Transfer-Encoding: chunked\r\n\r\n0\r\n");
        awaitOpen(sockets.size());

        server.stopAccepting();
        write(sockets.get(0), "0\r\n\r\n");

        assertThat(untilClosed(queued)).contains("NOT_SERVING", "rejected");
    }
}
