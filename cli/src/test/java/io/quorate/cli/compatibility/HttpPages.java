package io.quorate.cli.compatibility;

import io.quorate.statemachine.cluster.ship.ShipSeal;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShipRequest;
import io.quorate.wal.ship.ShippedEntries;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Adds the HTTP routes of running nodes, the fields of their answers and their metrics to a snapshot. */
final class HttpPages {
    private static final String APPLY = "/api/v1/wal/apply";

    private final HttpClient client = HttpClient.newHttpClient();
    private final Snapshot snapshot;
    private final List<String> addresses;

    HttpPages(Snapshot snapshot, List<String> addresses) {
        this.snapshot = snapshot;
        this.addresses = addresses;
    }

    /** Reads every node, since some metrics exist only on a leader. */
    void addPages() throws IOException, InterruptedException {
        Recorder.eventually().until(this::hasStripeMetrics);
        for (String address : addresses) {
            for (String path : List.of("/health", "/ready")) {
                Recorder.eventually().until(() -> send(address, "HEAD", path).statusCode() == 200);
                snapshot.add("route HEAD " + path);
                snapshot.add("route GET " + path);
                snapshot.addJson(
                        "GET " + path,
                        CommandReply.parse(send(address, "GET", path).body()));
            }
            HttpResponse<String> metrics = send(address, "GET", "/metrics");
            snapshot.add("route GET /metrics: " + metrics.statusCode());
            snapshot.addMetrics(metrics.body());
        }
    }

    /** Leaves out the metrics of libraries, some of which exist only after an election or a garbage collection. */
    void addOwnMetrics() throws IOException, InterruptedException {
        for (String address : addresses) {
            send(address, "GET", "/metrics")
                    .body()
                    .lines()
                    .filter(line -> line.startsWith("quorate_") || line.startsWith("# TYPE quorate_"))
                    .forEach(snapshot::addMetrics);
        }
    }

    /** The leader of a shard with striped files registers these at its next periodic check. */
    private boolean hasStripeMetrics() throws IOException, InterruptedException {
        for (String address : addresses) {
            if (send(address, "GET", "/metrics").body().contains("\nquorate_stripe_")) {
                return true;
            }
        }
        return false;
    }

    /** Sends a standby an empty batch of another log, which it refuses without any effect. */
    void addShipping(String address, String key, ShardId standby) throws IOException, InterruptedException {
        ShipSeal seal = new ShipSeal(key.getBytes(StandardCharsets.US_ASCII), InstantSource.system(), List.of());
        ShippedEntries empty = new ShippedEntries(LogHistory.of(new UUID(1, 2)), 0, List.of());
        LogRecord batch = LogRecord.sessionless(EntryKind.SHIPPED, empty.encode(Compression.NONE));
        byte[] body = new ShipRequest(standby, 0, Lsn.ZERO, batch).encode().toArray();
        String receiver = post(address, body, seal.seal(body, ShipSeal.UNKNOWN_RECEIVER))
                .headers()
                .firstValue(ShipSeal.RECEIVER)
                .orElseThrow(() -> new AssertionError("POST " + APPLY + " does not name its receiver"));
        snapshot.addJson(
                "POST " + APPLY,
                CommandReply.parse(
                        post(address, body, seal.seal(body, receiver)).body()));
    }

    private HttpResponse<String> post(String address, byte[] body, Map<String, String> headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = request(address, APPLY).POST(HttpRequest.BodyPublishers.ofByteArray(body));
        headers.forEach(request::header);
        headers.keySet().forEach(name -> snapshot.add("route POST " + APPLY + ": header " + name));
        HttpResponse<String> response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        snapshot.add("route POST " + APPLY + ": " + response.statusCode());
        return response;
    }

    private HttpResponse<String> send(String address, String method, String path)
            throws IOException, InterruptedException {
        return client.send(
                request(address, path)
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static HttpRequest.Builder request(String address, String path) {
        return HttpRequest.newBuilder(URI.create("http://" + address + path));
    }
}
