package io.quorate.cli.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.fixture.NodeStarter;
import io.quorate.server.QuorateServer;
import io.quorate.server.http.HttpRoute;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Sends an idempotency key to every route of a node that changes something. */
@Tag("integration")
class IdempotencyKeyRoutesTest {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();
    private static final String SHARD = "/api/v1/shards/{shard}/";

    /** A valid body for each route that honours a key. */
    private static final Map<String, Bytes> BODIES = Map.of(
            "PUT " + SHARD + "keys/{key}", Bytes.utf8("value"),
            "DELETE " + SHARD + "keys/{key}", Bytes.EMPTY,
            "POST " + SHARD + "entries", KvCommand.delete(Bytes.utf8("k")).encode(),
            "POST " + SHARD + "transactions", Bytes.utf8("{\"writes\": [{\"key\": \"k\", \"value\": \"v\"}]}"));

    @TempDir
    private static Path directory;

    private static LocalCluster nodes;

    @BeforeAll
    static void start() throws IOException {
        nodes = new LocalCluster(directory, NodeStarter.servers(QuorateServer::builder))
                .withHttp()
                .init(1);
        nodes.run("shards create raft --replicas 1");
        nodes.run("shards create gossip --replicas 1 --consensus gossip");
        for (String shard : List.of("raft", "gossip")) {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> send("GET " + SHARD + "keys", shard, "", Bytes.EMPTY)
                                    .statusCode()
                            == 200);
        }
    }

    @AfterAll
    static void stop() throws IOException {
        nodes.close();
    }

    private static Stream<String> changing(boolean honoursKey) {
        return OpenApiDocument.routes().entrySet().stream()
                .filter(route -> route.getValue().changes() && route.getValue().honoursIdempotencyKey() == honoursKey)
                .map(Map.Entry::getKey)
                .sorted();
    }

    /** A command as JSON needs a table application, so {@link TableCallsTest} checks its key. */
    static Stream<String> honouring() {
        return changing(true).filter(route -> !route.endsWith("/commands/{request}"));
    }

    static Stream<String> refusing() {
        return changing(false);
    }

    private static HttpResponse<String> send(String route, String shard, String key, Bytes body)
            throws IOException, InterruptedException {
        String[] parts =
                route.replace("{shard}", shard).replaceAll("\\{\\w+}", "k").split(" ");
        return CLIENT.send(
                HttpRequest.newBuilder(URI.create("http://" + nodes.httpAddress("n1") + parts[1]))
                        .method(parts[0], HttpRequest.BodyPublishers.ofByteArray(body.toArray()))
                        .header("Content-Type", "application/json")
                        .header(HttpRoute.IDEMPOTENCY_KEY, key)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @ParameterizedTest
    @MethodSource("refusing")
    void aRouteThatStoresNoKeyRefusesIt(String route) throws Exception {
        for (String key : List.of("one", "")) {
            HttpResponse<String> answer = send(route, "raft", key, Bytes.utf8("{}"));
            assertThat(answer.statusCode()).isEqualTo(400);
            assertThat(answer.body()).contains("does not take an Idempotency-Key", "\"outcome\":\"rejected\"");
        }
    }

    @Test
    void aRefusedRequestHasNoEffect() throws Exception {
        assertThat(send("POST " + SHARD + "slots", "raft", "one", Bytes.utf8("{\"name\": \"reader\"}"))
                        .statusCode())
                .isEqualTo(400);
        HttpResponse<String> slots = send("GET " + SHARD + "slots", "raft", "one", Bytes.EMPTY);
        assertThat(slots.statusCode()).isEqualTo(200);
        assertThat(slots.body()).doesNotContain("reader");
    }

    @ParameterizedTest
    @MethodSource("honouring")
    void aRouteThatHonoursAKeyStoresItAndRefusesItOnAGossipShard(String route) throws Exception {
        assertThat(BODIES).as("a body for each route that honours a key").containsKey(route);
        HttpResponse<String> onGossip = send(route, "gossip", route, BODIES.get(route));
        assertThat(onGossip.statusCode()).as(onGossip.body()).isEqualTo(400);

        HttpResponse<String> first = send(route, "raft", route, BODIES.get(route));
        HttpResponse<String> repeat = send(route, "raft", route, BODIES.get(route));
        assertThat(first.statusCode()).as(first.body()).isEqualTo(200);
        assertThat(repeat.body()).isEqualTo(first.body());
        assertThat(repeat.headers().firstValue("Quorate-Lsn"))
                .isEqualTo(first.headers().firstValue("Quorate-Lsn"));
        assertThat(send("PUT " + SHARD + "keys/other", "raft", route, Bytes.EMPTY)
                        .statusCode())
                .isEqualTo(422);
    }
}
