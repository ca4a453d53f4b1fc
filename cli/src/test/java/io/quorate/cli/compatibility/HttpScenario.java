package io.quorate.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Calls the routes of the HTTP API on the cluster of a scenario, and adds their answers to its snapshot. */
final class HttpScenario {
    private final HttpClient client = HttpClient.newHttpClient();
    private final Snapshot snapshot;
    private final String address;

    HttpScenario(Snapshot snapshot, String address) {
        this.snapshot = snapshot;
        this.address = address;
    }

    void shards() {
        call(201, "POST /shards", "{'name': 'web', 'engine': 'paxos', 'nodes': ['n1']}");
        call(200, "POST /shards", "{'name': 'web', 'engine': 'paxos', 'nodes': ['n1']}");
        call(400, "POST /shards", "{}");
        call(200, "POST /replication/replicas", "{'shard': 'web', 'node': 'n2', 'role': 'voter'}");
        call(200, "POST /replication/failover", "{'shard': 'web', 'node': 'n2'}");
        call(200, "DELETE /replication/replicas?shard=web&node=n1", "");
        call(201, "POST /shards/web/slots", "{'name': 'reader', 'maxBytes': 1000000}");
        call(200, "PATCH /shards/web/slots/reader", "{'paused': true}");
        call(200, "GET /shards/web/slots", "");
        call(200, "DELETE /shards/web/slots/reader?confirm=true", "");
        call(204, "DELETE /shards/web?confirm=true", "");
        call(404, "GET /shards/absent", "");
    }

    void keys() {
        for (String keys : List.of("/shards/orders/keys", "/shards/restored/keys")) {
            call(200, "PUT " + keys + "/web/a?concern=all", "1");
            call(200, "PUT " + keys + "/d2ViL2I?encoding=base64url&concern=all", "2");
            call(200, "GET " + keys + "/web/a", "");
            call(200, "GET " + keys + "?prefix=web/&limit=1", "");
            call(200, "DELETE " + keys + "/web/a", "");
            call(404, "GET " + keys + "/absent", "");
        }
        call(412, "PUT /shards/orders/keys/web/b", "3", "If-None-Match", "*");
        call(412, "DELETE /shards/orders/keys/web/b", "", "If-Match", "\"1\"");
    }

    void transactions() {
        String shard = "/shards/orders";
        String transaction =
                "{'conditions': [{'key': 'owner', 'exists': false}], 'writes': [{'key': 'owner', 'value': 'ann', 'ttlMillis': 3600000}]}";
        call(200, "POST " + shard + "/transactions", transaction);
        call(412, "POST " + shard + "/transactions", transaction);
        call(200, "PUT " + shard + "/keys/once?ttlMillis=3600000", "1", "Idempotency-Key", "first");
        call(422, "PUT " + shard + "/keys/once", "2", "Idempotency-Key", "first");
        call(409, "POST " + shard + "/entries", "no command");
        call(400, "POST " + shard + "/query", "no query");
        call(200, "GET " + shard + "/changes?limit=0", "");
    }

    void items() {
        String items = "/shards/carts/items";
        call(200, "PUT /shards/carts/keys/value?concern=all", "1");
        call(200, "POST " + items + "/counter?concern=all", "{'increment': 1}");
        call(200, "POST " + items + "/set?concern=all", "{'set': {'add': ['tea']}}");
        call(200, "POST " + items + "/map?concern=all", "{'map': {'put': {'tea': '3'}}}");
        List.of("/value", "/counter", "/set", "/map", "?limit=3").forEach(rest -> call(200, "GET " + items + rest, ""));
    }

    void planner() {
        call(200, "PATCH /planner", "{'replaceAfterMillis': 3600000}");
        for (String path : List.of("/planner/spares/n3", "/planner/maintenance/n3")) {
            call(200, "PUT " + path, "");
            call(200, "DELETE " + path, "");
        }
        List.of("/planner", "/planner/plan", "/planner/history").forEach(path -> call(200, "GET " + path, ""));
    }

    /** The id is part of the path, so that answer is recorded under a name of its own. */
    void operations(String id) {
        call(200, "GET /operations", "");
        HttpResponse<String> one = send("GET /operations/" + id, "");
        assertThat(one.statusCode()).as("%s", one.body()).isEqualTo(200);
        snapshot.addJson("GET /api/v1/operations/{operation} 200", CommandReply.parse(one.body()));
        call(404, "GET /operations/split-5f3a9c01b2d4", "");
    }

    void schedule() {
        call(200, "GET /backups/schedule", "");
        call(200, "DELETE /backups/schedule", "");
    }

    void losses() {
        call(200, "GET /losses", "");
        call(404, "DELETE /losses/absent?confirm=true", "");
    }

    /** The node caches these views, and the health monitor fills them in over time, so each is read once it is complete. */
    void views() {
        assertThat(send("GET /openapi.json", "").statusCode()).isEqualTo(200);
        Recorder.eventually().untilAsserted(() -> {
            JsonNode topology =
                    CommandReply.parse(send("GET /replication/topology", "").body());
            assertThat(topology.at("/health/state").asString())
                    .as("%s", topology)
                    .isEqualTo("healthy");
            assertThat(topology.path("shards").findValuesAsString("health")).containsOnly("healthy");
            assertThat(topology.path("history")).isNotEmpty();
            assertThat(topology.path("standbys").findValues("lagMillis")).isNotEmpty();
            snapshot.addJson("GET /api/v1/replication/topology", topology);
        });
        List.of("/replication/health", "/shards", "/shards/orders").forEach(path -> call(200, "GET " + path, ""));
    }

    /** The path is {@code promote} or {@code demote}. */
    void switchOver(String path) {
        call(200, "POST /replication/" + path, "{'shard': 'orders', 'confirm': true}");
    }

    private void call(int status, String line, String body, String... headers) {
        // These two statuses promise that nothing changed, and ask the caller to try again.
        HttpResponse<String> response = Recorder.eventually()
                .alias(line)
                .until(
                        () -> send(line, body, headers),
                        answer -> answer.statusCode() != 429 && answer.statusCode() != 503);
        assertThat(response.statusCode())
                .as("status of %s: %s", line, response.body())
                .isEqualTo(status);
        String name = line.replace(" ", " /api/v1") + " " + status;
        String type = response.headers().firstValue("Content-Type").orElse("no content");
        snapshot.add("route " + name + ": " + type);
        for (String header : List.of("ETag", "Quorate-Siblings")) {
            response.headers()
                    .firstValue(header)
                    .ifPresent(value -> snapshot.add("route " + name + ": header " + header));
        }
        if (type.contains("json")) {
            JsonNode json = CommandReply.parse(response.body());
            snapshot.addJson(name, json);
            if (json.has("code")) {
                snapshot.add("route " + name + ": code " + json.path("code"));
            }
        }
    }

    private HttpResponse<String> send(String line, String body, String... headers) {
        String[] words = line.split(" ");
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + address + "/api/v1" + words[1]))
                .method(words[0], HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
        if (body.startsWith("{")) {
            request.header("Content-Type", "application/json");
        }
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join();
    }
}
