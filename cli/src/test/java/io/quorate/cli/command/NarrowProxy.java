package io.quorate.cli.command;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.statemachine.cluster.ship.ShipSeal;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.ship.ShipRequest;
import io.quorate.wal.ship.ShippedEntries;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.atomic.AtomicLong;

/** Before a standby: answers 413 to each batch of several entries, and passes the rest on. */
public final class NarrowProxy implements AutoCloseable {
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final AtomicLong payloadBytes = new AtomicLong();
    private final HttpServer server;
    private final URI standby;

    /** Only once a node serves HTTP: the first server in a JVM fixes the time limits of all. */
    public NarrowProxy(URI standby) throws IOException {
        this.standby = standby;
        this.server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", this::handle);
        server.start();
    }

    public String address() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Of all that came, but for what comes again with the standby's token. */
    public long payloadBytes() {
        return payloadBytes.get();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] body = exchange.getRequestBody().readAllBytes();
            LogRecord record = ShipRequest.decode(Bytes.wrap(body)).record();
            boolean isBatch = record.kind() == EntryKind.SHIPPED; // Notes of lineage take the same way.
            if (isBatch
                    && !ShipSeal.UNKNOWN_RECEIVER.equals(
                            exchange.getRequestHeaders().getFirst(ShipSeal.RECEIVER))) {
                payloadBytes.addAndGet(record.payload().length());
            }
            if (isBatch && ShippedEntries.decode(record.payload()).entries().size() > 1) {
                exchange.sendResponseHeaders(413, -1);
                return;
            }
            HttpRequest.Builder request =
                    HttpRequest.newBuilder(standby).POST(HttpRequest.BodyPublishers.ofByteArray(body));
            request.header("Accept", exchange.getRequestHeaders().getFirst("Accept"));
            for (String name : ShipSeal.HEADERS) {
                request.header(name, exchange.getRequestHeaders().getFirst(name));
            }
            HttpResponse<byte[]> answer = client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray())
                    .join();
            answer.headers().map().forEach(exchange.getResponseHeaders()::put);
            exchange.sendResponseHeaders(answer.statusCode(), answer.body().length);
            exchange.getResponseBody().write(answer.body());
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
