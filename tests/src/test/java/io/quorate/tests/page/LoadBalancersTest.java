package io.quorate.tests.page;

import static io.quorate.tests.page.BalancedCluster.PATIENCE;
import static io.quorate.tests.page.BalancedCluster.ROUTE;
import static io.quorate.tests.page.BalancedCluster.eventually;
import static io.quorate.tests.page.BalancedCluster.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.process.ProcessCluster;
import io.quorate.statemachine.client.json.Json;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The recipes for nginx and HAProxy on one cluster. Each balancer has a writer and a watcher in Chromium, which both use a route. */
@Tag("release")
class LoadBalancersTest {
    private final List<BrowserWatcher> watchers = new ArrayList<>();
    private List<RouteWriter> writers;
    private BalancedCluster cluster;

    /** A failure leaves the logs of all processes here. */
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void writersAndWatchersMissNothingInARollingRestartAndASplit() throws Exception {
        try (ProcessCluster processes = ProcessCluster.open(directory, true);
                Browser browser = new Browser(Balancer.HOST)) {
            cluster = new BalancedCluster(processes);
            cluster.startNodes();
            for (Balancer balancer : cluster.balancers()) {
                checkRoles(balancer);
                checkListedOrigin(balancer);
                watchers.add(new BrowserWatcher(browser, balancer, cluster.readerToken));
            }
            try (RouteWriter first = new RouteWriter(cluster, cluster.nginx);
                    RouteWriter second = new RouteWriter(cluster, cluster.haproxy)) {
                writers = List.of(first, second);
                awaitFurtherWritesSeenOnce();
                for (int node = 1; node <= 3; node++) {
                    restart(node);
                }
                split();
            }
            checkNothingIsLostOrDoubled();
            cutOffOneNode();
            stopAllNodes();
        }
    }

    /** A balancer lends no role to its callers, and a cookie allows only reads. */
    private void checkRoles(Balancer balancer) {
        String key = ROUTE + "/keys/refused";
        HttpRequest.BodyPublisher value = HttpRequest.BodyPublishers.ofString("1");
        String cookie = "quorate_token=" + cluster.writerToken;
        int port = balancer.port();
        eventually().untilAsserted(() -> {
            cluster.assertStatus(401, request(port, key));
            cluster.assertStatus(403, cluster.asReader(port, key).PUT(value));
            cluster.assertStatus(
                    401, request(port, key).header("Cookie", cookie).PUT(value));
            cluster.assertStatus(404, request(port, key).header("Cookie", cookie));
            cluster.assertStatus(403, request(port, key).headers("Cookie", cookie, "Sec-Fetch-Site", "cross-site"));
            cluster.assertStatus(404, cluster.asReader(port, key).header("Cookie", "quorate_token=revoked"));
        });
    }

    /** A page of another origin gets HTTP/2 and the nodes' headers of CORS, and cannot use the cookie. */
    private void checkListedOrigin(Balancer balancer) {
        Supplier<HttpRequest.Builder> fromPage = () -> request(balancer.port(), ROUTE + "/keys")
                .version(HttpClient.Version.HTTP_2)
                .header("Origin", BalancedCluster.PAGE);
        eventually().untilAsserted(() -> {
            List<HttpResponse<String>> answers = List.of(
                    cluster.assertStatus(
                            204,
                            fromPage.get()
                                    .header("Access-Control-Request-Method", "GET")
                                    .method("OPTIONS", HttpRequest.BodyPublishers.noBody())),
                    cluster.assertStatus(200, fromPage.get().header("Authorization", "Bearer " + cluster.readerToken)),
                    cluster.assertStatus(401, fromPage.get().header("Cookie", "quorate_token=" + cluster.readerToken)));
            for (HttpResponse<String> answer : answers) {
                assertThat(answer.version()).isEqualTo(HttpClient.Version.HTTP_2);
                assertThat(answer.headers().allValues("Access-Control-Allow-Origin"))
                        .containsExactly(BalancedCluster.PAGE);
            }
        });
    }

    private void restart(int node) throws IOException, InterruptedException {
        cluster.nodes.process(node).terminate(PATIENCE);
        eventually().until(() -> cluster.haproxy.leavesOut(node));
        awaitFurtherWritesSeenOnce();
        cluster.nodes.restart(node);
        cluster.awaitReady();
        eventually().until(() -> !cluster.haproxy.leavesOut(node));
        // A restarted replica has only the changes after its checkpoint, so the watchers must pass that before the next
        // one stops.
        awaitFurtherWritesSeenOnce();
    }

    private void awaitFurtherWritesSeenOnce() throws IOException {
        writers.forEach(RouteWriter::awaitMore);
        for (RouteWriter writer : writers) {
            List<String> written = writer.acknowledged();
            for (BrowserWatcher watcher : watchers) {
                awaitKeys(watcher, written);
                List<List<String>> rounds = watcher.seen().rounds();
                assertThat(rounds).as("only a split makes a watcher start over").hasSize(1);
                assertThat(keysOf(writer, rounds.get(0)))
                        .startsWith(written.toArray(String[]::new))
                        .doesNotHaveDuplicates();
            }
        }
    }

    private void split() {
        cluster.operate("shards", "split", "users-1", "--into=users-2,users-3", "--max-pause=2m", "--yes");
        for (BrowserWatcher watcher : watchers) {
            eventually().untilAsserted(() -> {
                writers.forEach(RouteWriter::acknowledged);
                BrowserWatcher.Seen seen = watcher.seen();
                assertThat(seen.rounds()).as("the watcher has started over").hasSizeGreaterThan(1);
                assertThat(seen.lastRound()).hasSizeGreaterThan(30);
            });
        }
        writers.forEach(RouteWriter::finish);
    }

    private void checkNothingIsLostOrDoubled() throws IOException {
        Map<String, String> expected = writers.stream()
                .flatMap(writer -> writer.acknowledged().stream())
                .collect(Collectors.toMap(key -> key, RouteWriter::valueOf));
        eventually().untilAsserted(() -> assertThat(list(ROUTE)).isEqualTo(expected));
        for (BrowserWatcher watcher : watchers) {
            // No write follows, so a balancer that buffers would keep the last events.
            awaitKeys(watcher, List.copyOf(expected.keySet()));
            BrowserWatcher.Seen seen = watcher.seen();
            assertThat(seen.copy()).isEqualTo(expected);
            assertThat(seen.rounds().stream().flatMap(List::stream)).doesNotHaveDuplicates();
            for (RouteWriter writer : writers) {
                assertThat(writer.acknowledged())
                        .startsWith(keysOf(writer, seen.rounds().get(0)).toArray(String[]::new));
            }
        }
        for (String half : List.of("users-2", "users-3")) {
            eventually()
                    .untilAsserted(() -> assertThat(list("/api/v1/shards/" + half))
                            .isNotEmpty()
                            .hasSizeLessThan(expected.size()));
        }
    }

    private static void awaitKeys(BrowserWatcher watcher, List<String> keys) {
        eventually()
                .untilAsserted(() -> assertThat(watcher.seen().copy().keySet()).containsAll(keys));
    }

    private static List<String> keysOf(RouteWriter writer, List<String> keys) {
        return keys.stream().filter(key -> key.startsWith(writer.prefix())).toList();
    }

    private Map<String, String> list(String shard) throws IOException, InterruptedException {
        Map<String, String> values = new HashMap<>();
        String cursor = "";
        do {
            HttpRequest.Builder request = cluster.asReader(cluster.nginx.port(), shard + "/keys?cursor=" + cursor);
            JsonNode page =
                    Json.MAPPER.readTree(cluster.assertStatus(200, request).body());
            page.path("entries").forEach(entry -> values.put(text(entry.path("key")), text(entry.path("value"))));
            cursor = page.path("next").asString();
        } while (!cursor.isEmpty());
        return values;
    }

    private static String text(JsonNode base64url) {
        return new String(Base64.getUrlDecoder().decode(base64url.asString()), StandardCharsets.UTF_8);
    }

    /** Paused peers close no connection, so n1 sees what it would see in a partition. */
    private void cutOffOneNode() throws Exception {
        HttpRequest watch =
                cluster.asReader(cluster.httpPort(1), ROUTE + "/changes").build();
        HttpResponse<Stream<String>> stream = eventually()
                .until(
                        () -> cluster.http.send(watch, HttpResponse.BodyHandlers.ofLines()),
                        response -> response.statusCode() == 200);
        cluster.nodes.process(2).pause();
        cluster.nodes.process(3).pause();
        String events = CompletableFuture.supplyAsync(() -> stream.body().collect(Collectors.joining("\n")))
                .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(events).containsSubsequence("event: position", "event: end", "\"status\":503");

        eventually().until(() -> Stream.of(1, 2, 3).allMatch(cluster.haproxy::leavesOut));
        // With no node ready, HAProxy still leads to one that runs. Only a node would ask for a token.
        eventually().untilAsserted(() -> cluster.assertStatus(401, request(cluster.haproxy.port(), ROUTE + "/keys")));
    }

    /** The balancers now answer by themselves, and no browser may take that for a reason to give up. */
    private void stopAllNodes() throws IOException {
        Stream.of(1, 2, 3).forEach(cluster.nodes::kill);
        Map<BrowserWatcher, Integer> streams = new HashMap<>();
        for (BrowserWatcher watcher : watchers) {
            streams.put(watcher, watcher.seen().streams());
        }
        streams.forEach((watcher, before) -> eventually()
                .untilAsserted(() -> assertThat(watcher.seen().streams()).isGreaterThan(before + 1)));
    }
}
