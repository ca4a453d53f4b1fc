package io.quorate.cli.command.standby;

import static io.quorate.cli.command.TwoClusters.KEY;
import static io.quorate.cli.command.TwoClusters.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.NarrowProxy;
import io.quorate.cli.command.TwoClusters;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.process.FreePorts;
import io.quorate.statemachine.cluster.ship.HttpShipping;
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
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A standby that is reached over HTTP, by whoever has its key. */
@Tag("integration")
class HttpStandbyTest {
    private static final Pattern LABEL = Pattern.compile("(?<=[{,])\\w+=\"[^\"]*\"");
    /** Numbers are bounds of buckets and quantiles only, so no LSN is among them. */
    private static final Pattern BOUNDED_LABEL = Pattern.compile(String.join(
            "|",
            "shard=\"\\D+\"",
            "slot=\"standby\"",
            "(peer|follower)=\"n1\\.\\p{XDigit}+\"", // with its incarnation
            "(reason|cause|kind|engine|service|method|area|pool|gc|state|code|severity)=\"(G1)?\\D+\"",
            "(feature_level|status)=\"\\d{1,3}\"",
            "(version|release|commit)=\"[^\"]+\"",
            "route=\"/metrics\"",
            "(le|quantile)=\"(\\+Inf|\\d+\\.[\\dE-]+)\""));

    @TempDir
    private Path directory;

    private final List<Integer> ports = FreePorts.pick(2);
    private final int port = ports.get(0);
    private final String primary = "127.0.0.1:" + ports.get(1);
    private final URI uri = URI.create("http://127.0.0.1:" + port + HttpShipping.PATH);

    private TwoClusters clusters() throws IOException {
        String key = "shippingKey: ../key\n";
        return new TwoClusters(directory, 1, key + "http: " + primary + "\n", key + "http: 127.0.0.1:" + port + "\n");
    }

    private static boolean sends() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().equals("ship-orders/standby"));
    }

    private HttpResponse<String> post(byte[] body, Map<String, String> headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofByteArray(body));
        headers.forEach(request::header);
        return HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private void assertRefused(int status, String why, byte[] body, Map<String, String> headers) throws Exception {
        HttpResponse<String> response = post(body, headers);
        assertThat(response.body()).contains(why);
        assertThat(response.statusCode()).isEqualTo(status);
    }

    private static JsonNode slot(TwoClusters two) throws IOException {
        return LocalCluster.ONE_OBJECT
                .readTree(two.atA("slots list orders --json"))
                .at("/slots/0");
    }

    private static double metric(String page, String name) {
        return page.lines()
                .filter(line -> line.startsWith("quorate_" + name + "{") && line.contains("shard=\"orders\""))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    private String metricsPage() throws Exception {
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://" + primary + "/metrics"))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }

    /** A label that is added must be one of few values, and be named here. */
    private static void assertLabelsAreBounded(String page) {
        assertThat(LABEL.matcher(page).results().map(MatchResult::group).distinct())
                .contains("shard=\"orders\"", "slot=\"standby\"")
                .allMatch(BOUNDED_LABEL.asMatchPredicate());
    }

    private static void assertLatenciesAreHistograms(String page) {
        for (String name : List.of("batch_answer", "apply", "standby_answer", "slot_fsync")) {
            assertThat(page).contains("# TYPE quorate_" + name + "_seconds histogram");
            assertThat(metric(page, name + "_seconds_bucket"))
                    .as("%s, also in buckets that have a bound", name)
                    .isGreaterThan(metric(page, name + "_seconds_count"));
        }
    }

    private void assertMetrics(TwoClusters two, NarrowProxy proxy) throws Exception {
        double came = proxy.payloadBytes();
        String page = metricsPage();
        JsonNode slot = slot(two);
        assertThat(metric(page, "slot_lag_entries"))
                .isPositive()
                .isEqualTo(slot.path("lagEntries").asDouble());
        assertThat(metric(page, "slot_held_bytes"))
                .isPositive()
                .isEqualTo(slot.path("heldBytes").asDouble());
        assertThat(metric(page, "standby_sent_bytes_total"))
                .isBetween(came, slot.at("/standby/sentBytes").asDouble());
        assertThat(metric(page, "standby_answer_seconds_count"))
                .as("answers to the greeting, the state and an entry")
                .isGreaterThanOrEqualTo(3);
        assertThat(List.of(
                        "standby_failures_total",
                        "standby_answer_seconds_sum",
                        "slot_fsync_seconds_sum",
                        "slot_fsync_seconds_bucket"))
                .allMatch(name -> metric(page, name) > 0);
    }

    @Test
    void entriesComeOverHttpOnceAndOnlyFromWhoeverHasTheKey() throws Exception {
        try (TwoClusters two = clusters()) {
            two.found();
            two.createOrders("kv");
            two.atA("kv put orders k1 v1");
            try (NarrowProxy proxy = new NarrowProxy(uri)) {
                two.atA("standby attach orders " + proxy.address() + " --wait --max-bytes 9000000"
                        + " --compress lz4 --batch-entries 16 --batch-bytes 999 --linger 20ms");
                assertThat(slot(two).toString())
                        .contains("batch=16,999,20", "\"awaited\":true", "\"maxBytes\":9000000");
                long put = LocalCluster.ONE_OBJECT
                        .readTree(two.atA("kv put orders k2 v2 --json"))
                        .path("lsn")
                        .asLong();
                assertThat(slot(two).at("/standby/applied").asLong())
                        .as("it was waited for")
                        .isGreaterThanOrEqualTo(put);
                two.awaitSentBy(two.a);
                await().atMost(PATIENCE).untilAsserted(() -> assertMetrics(two, proxy));
                String page = metricsPage();
                assertLabelsAreBounded(page);
                assertLatenciesAreHistograms(page);
            }

            ShipSeal seal = new ShipSeal(KEY, InstantSource.system(), List.of());
            ShippedEntries nothing = new ShippedEntries(LogHistory.of(new UUID(1, 2)), 0, List.of());
            byte[] request = new ShipRequest(
                            new ShardId("orders"),
                            0,
                            Lsn.ZERO,
                            LogRecord.sessionless(EntryKind.SHIPPED, nothing.encode(Compression.NONE)))
                    .encode()
                    .toArray();
            HttpResponse<String> elsewhere = post(request, seal.seal(request, seal.token()));
            assertThat(elsewhere.statusCode())
                    .as("it was meant for another process")
                    .isEqualTo(401);
            String token = elsewhere.headers().firstValue(ShipSeal.RECEIVER).orElseThrow();
            Map<String, String> headers = seal.seal(request, token);
            HttpResponse<String> answer = post(request, headers);
            assertThat(answer.body()).contains("\"taken\":false", "\"reason\":\"OTHER_HISTORY\"", "\"applied\":");
            assertThat(answer.statusCode())
                    .as("it has the key, and is not the primary")
                    .isEqualTo(409);
            assertRefused(401, "it was sent before", request, headers);
            assertRefused(401, "headers Quorate-Time", request, Map.of());
            assertRefused(401, "signature does not match", new byte[] {1}, seal.seal(request, token));
            assertRefused(400, "malformed", new byte[] {1}, seal.seal(new byte[] {1}, token));
            byte[] oversized = new byte[(8 << 20) + 1];
            assertRefused(413, "more than", oversized, seal.seal(oversized, token));
            ShipSeal late = new ShipSeal(KEY, () -> Instant.now().minusSeconds(3600), List.of());
            assertRefused(401, "more than 60 s apart", request, late.seal(request, token));
            ShipSeal other = new ShipSeal(new byte[32], InstantSource.system(), List.of());
            assertRefused(401, "signature does not match", request, other.seal(request, token));

            for (int i = 0; i < 30; i++) { // more than are taken at once
                try (Socket dies = new Socket("127.0.0.1", port)) {
                    StringBuilder head = new StringBuilder("POST " + HttpShipping.PATH + " HTTP/1.1\r\nHost: x\r\n");
                    seal.seal(request, token).forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
                    String half = head + "Content-Length: 1000\r\n\r\nhalf";
                    dies.getOutputStream().write(half.getBytes(StandardCharsets.US_ASCII));
                }
            }
            await("there is room again")
                    .atMost(PATIENCE)
                    .until(() -> post(request, seal.seal(request, token)).statusCode() == 409);

            two.atB("standby promote orders --yes");
            assertThat(two.atB("kv get orders k2")).isEqualTo("v2");
            assertThat(sends()).isTrue();
            two.atA("shards remove orders --yes");
            await("nobody sends the log of a shard that is gone")
                    .atMost(PATIENCE)
                    .until(() -> !sends());
        }
    }
}
