package io.quorate.cli.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import io.quorate.server.api.ClusterApi;
import io.quorate.server.health.HealthCheck;
import io.quorate.server.http.HttpRoute;
import io.quorate.server.http.NodeRoutes;
import io.quorate.server.http.WalEndpoint;
import io.quorate.server.metrics.MetricsLevel;
import io.quorate.server.metrics.MetricsPage;
import io.quorate.topology.NodeId;
import io.quorate.wal.resource.HeapShares;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Checks exchanges against the OpenAPI document. It is stricter than JSON Schema, since it also refuses undocumented fields. */
final class OpenApiDocument {
    private final JsonNode root;
    private final Map<String, JsonNode> operations = new TreeMap<>();
    private final Set<String> succeeded = ConcurrentHashMap.newKeySet();

    OpenApiDocument() {
        try (InputStream in = ClusterApi.class.getResourceAsStream("openapi.json")) {
            root = JsonMapper.shared().readTree(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        for (Map.Entry<String, JsonNode> path : root.path("paths").properties()) {
            path.getValue()
                    .properties()
                    .forEach(method -> operations.put(
                            method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey(), method.getValue()));
        }
    }

    /** Returns all routes of a node's main port, by method and path as the document writes them. */
    static Map<String, HttpRoute> routes() {
        HealthCheck health =
                new HealthCheck(new NodeId("n1"), () -> CompletableFuture.completedFuture(Optional.empty()));
        List<HttpRoute> own = NodeRoutes.of(
                health,
                new MetricsPage(new MetricRegistry(), health, MetricsLevel.FULL, Optional::empty, Optional.empty()),
                WalEndpoint.CLOSED);
        return Stream.concat(own.stream(), new ClusterApi(HeapShares.ofJvm()).routes().stream())
                .collect(Collectors.toMap(
                        route -> route.method() + " " + route.path().replace("...", ""), route -> route));
    }

    Map<String, JsonNode> operations() {
        return operations;
    }

    /** Returns the operations of which a successful answer was checked. */
    Set<String> succeeded() {
        return succeeded;
    }

    JsonNode resolve(JsonNode node) {
        return node.has("$ref") ? root.requiredAt(node.get("$ref").asString().substring(1)) : node;
    }

    void check(String method, String path, byte[] sent, ApiCaller.Exchange answer) {
        for (Map.Entry<String, JsonNode> operation : operations.entrySet()) {
            if ((method + " " + path)
                    .matches(operation.getKey().replace("{key}", ".+").replaceAll("\\{\\w+}", "[^/]+"))) {
                checkResponse(operation.getKey(), operation.getValue().get("responses"), answer);
                if (answer.status() < 300) {
                    succeeded.add(operation.getKey());
                    JsonNode schema = operation.getValue().at("/requestBody/content/application~1json/schema");
                    if (!schema.isMissingNode()) {
                        validate(operation.getKey(), schema, ApiCaller.parse(sent));
                    }
                }
            }
        }
    }

    private void checkResponse(String name, JsonNode responses, ApiCaller.Exchange answer) {
        String type = answer.header("Content-Type").split(";")[0];
        String status = Stream.of("" + answer.status(), answer.status() / 100 + "XX")
                .filter(responses::has)
                .findFirst()
                .orElse("default");
        JsonNode content = resolve(responses.get(status)).path("content");
        assertThat(content.isMissingNode() ? type.isEmpty() : content.has(type))
                .as("%s documents %s with '%s'", name, status, type)
                .isTrue();
        if (type.endsWith("json")) {
            validate(name, content.get(type).get("schema"), answer.json());
        }
    }

    void validate(String where, JsonNode reference, JsonNode value) {
        JsonNode schema = resolve(reference);
        if (!schema.has("type")) { // The result of an application may be anything.
            return;
        }
        String type = value.isIntegralNumber()
                ? "integer"
                : value.getNodeType().name().toLowerCase(Locale.ROOT);
        assertThat(type).as(where).isEqualTo(schema.get("type").asString());
        if (schema.has("enum")) {
            assertThat(schema.get("enum")).as(where).contains(value);
        }
        if (value.isArray()) {
            value.forEach(item -> validate(where + "[]", schema.get("items"), item));
        }
        schema.path("required")
                .forEach(field -> assertThat(value.has(field.asString()))
                        .as("%s has %s", where, field)
                        .isTrue());
        if (schema.has("properties")) {
            for (Map.Entry<String, JsonNode> field : value.properties()) {
                String name = where + "." + field.getKey();
                assertThat(schema.get("properties").has(field.getKey()))
                        .as("%s is documented", name)
                        .isTrue();
                validate(name, schema.get("properties").get(field.getKey()), field.getValue());
            }
        }
    }
}
