package io.quorate.cli.compatibility;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * Adds what an OpenAPI document promises to a snapshot. References are followed, so descriptions and the names of components may change.
 * A field that a response must have is a promise; a field or a parameter that a request must have is a restriction.
 */
final class OpenApiFacts {
    private static final List<String> KEYWORDS = List.of("type", "format", "default", "minimum", "maximum");

    private final Snapshot snapshot;
    private final JsonNode document;

    private OpenApiFacts(Snapshot snapshot, JsonNode document) {
        this.snapshot = snapshot;
        this.document = document;
    }

    /** Takes the snapshot of the document that the build on the class path serves. */
    static Snapshot take() throws IOException {
        try (InputStream in = OpenApiFacts.class.getResourceAsStream("/io/quorate/server/api/openapi.json")) {
            Snapshot snapshot = new Snapshot();
            add(snapshot, CommandReply.parse(new String(in.readAllBytes(), StandardCharsets.UTF_8)));
            return snapshot;
        }
    }

    static void add(Snapshot snapshot, JsonNode document) {
        OpenApiFacts facts = new OpenApiFacts(snapshot, document);
        for (var path : document.path("paths").properties()) {
            for (var method : path.getValue().properties()) {
                facts.addOperation(method.getKey() + " " + path.getKey(), method.getValue());
            }
        }
        for (var scheme : document.at("/components/securitySchemes").properties()) {
            facts.addFact("security", scheme.getKey() + " " + scheme.getValue().path("type"));
        }
    }

    private void addOperation(String name, JsonNode operation) {
        snapshot.add(Snapshot.OPENAPI + name);
        addFact(name, "id " + operation.path("operationId"));
        addFact(name, "role " + operation.path("x-role"));
        for (JsonNode reference : operation.path("parameters")) {
            JsonNode parameter = resolve(reference);
            addInput(
                    name,
                    parameter.path("in").asString() + " "
                            + parameter.path("name").asString(),
                    parameter);
        }
        addInput(name, "body", resolve(operation.path("requestBody")));
        for (var status : operation.path("responses").properties()) {
            JsonNode response = resolve(status.getValue());
            addFact(name, "status " + status.getKey());
            addContent(name + " " + status.getKey(), response, false);
            for (var header : response.path("headers").properties()) {
                addContent(
                        name + " " + status.getKey() + " header " + header.getKey(), resolve(header.getValue()), false);
            }
        }
    }

    private void addInput(String operation, String name, JsonNode input) {
        if (input.path("required").asBoolean()) {
            snapshot.add(Snapshot.REQUIRED + operation + ": " + name);
        }
        addContent(operation + " " + name, input, true);
    }

    private void addContent(String subject, JsonNode holder, boolean request) {
        addSchema(subject, holder.path("schema"), request);
        for (var media : holder.path("content").properties()) {
            addSchema(subject + " " + media.getKey(), media.getValue().path("schema"), request);
        }
    }

    private void addSchema(String subject, JsonNode reference, boolean request) {
        JsonNode schema = resolve(reference);
        if (!schema.isObject()) {
            return;
        }
        if (request) {
            snapshot.add(Snapshot.OPENAPI + subject);
        }
        KEYWORDS.stream().filter(schema::has).forEach(word -> addFact(subject, word + " " + schema.path(word)));
        schema.path("enum").forEach(value -> addFact(subject, "may be " + value));
        for (JsonNode field : schema.path("required")) {
            snapshot.add((request ? Snapshot.REQUIRED : Snapshot.OPENAPI) + subject + ": has " + field);
        }
        for (var field : schema.path("properties").properties()) {
            addSchema(subject + " ." + field.getKey(), field.getValue(), request);
        }
        addSchema(subject + "[]", schema.path("items"), request);
        addSchema(subject + " .*", schema.path("additionalProperties"), request);
    }

    private void addFact(String subject, String fact) {
        snapshot.add(Snapshot.OPENAPI + subject + ": " + fact);
    }

    private JsonNode resolve(JsonNode node) {
        return node.has("$ref")
                ? document.requiredAt(node.path("$ref").asString().substring(1))
                : node;
    }
}
