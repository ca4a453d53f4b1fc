package io.quorate.server.api;

import static io.quorate.server.api.JsonSchemas.object;

import com.fasterxml.jackson.databind.DeserializationFeature;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.wire.CallQuery;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The OpenAPI document of a table application. It takes its parameters, errors and security from the API's own document. */
final class ServiceDocument {
    private static final String PROBLEM = "Problem";

    // A generated method has its arguments in this order.
    private static final List<String> OF_COMMANDS = List.of("concern", "idempotencyKey");
    private static final List<String> OF_QUERIES = List.of("consistency", "maxStalenessMillis", "after");

    private static final Api API = read();

    record Api(String openapi, List<Object> security, Components components) {}

    record Components(
            Map<String, Object> securitySchemes,
            Map<String, Object> parameters,
            Map<String, Object> responses,
            Map<String, Object> schemas) {}

    private ServiceDocument() {}

    /** @param name of the shard or the route */
    static Map<String, Object> of(ShardId name, CallQuery.Service service) {
        JsonSchemas schemas = new JsonSchemas(service.tables(), Set.of(PROBLEM));
        Map<String, Object> paths = new LinkedHashMap<>();
        for (CallQuery.Operation request : service.operations()) {
            paths.put(
                    "/api/v1/shards/" + name + (isCommand(request) ? "/commands/" : "/queries/")
                            + URLEncoder.encode(request.name(), StandardCharsets.UTF_8),
                    object("post", operation(request, schemas)));
        }
        Components shared = API.components();
        Map<String, Object> named = new LinkedHashMap<>(schemas.components());
        named.put(PROBLEM, shared.schemas().get(PROBLEM));
        Map<String, Object> document = object("openapi", API.openapi());
        document.put("info", object("title", service.name(), "version", Integer.toString(service.version())));
        document.put("servers", List.of(object("url", "/")));
        document.put("security", API.security());
        document.put("paths", paths);
        document.put("components", new Components(shared.securitySchemes(), null, shared.responses(), named));
        return document;
    }

    private static boolean isCommand(CallQuery.Operation request) {
        return request.kind() == CallQuery.Kind.COMMAND;
    }

    private static Map<String, Object> operation(CallQuery.Operation request, JsonSchemas schemas) {
        String name = request.name();
        Map<String, Object> operation = object("operationId", name, "summary", name);
        operation.put("x-role", isCommand(request) ? "writer" : "reader");
        operation.put(
                "parameters",
                (isCommand(request) ? OF_COMMANDS : OF_QUERIES)
                        .stream().map(API.components().parameters()::get).toList());
        if (!((Shape.RecordOf) request.request()).fields().isEmpty()) {
            operation.put(
                    "requestBody", object("required", true, "content", json(schemas.request(name, request.request()))));
        }
        Map<String, Object> answer = schemas.component(name + "Response", answer(request, schemas));
        Map<String, Object> responses = object("200", object("description", "OK", "content", json(answer)));
        if (isCommand(request)) {
            responses.put(
                    "202",
                    object(
                            "description",
                            "With concern one: there is no result yet, and the command may still be lost."));
        }
        responses.put("default", object("$ref", "#/components/responses/" + PROBLEM));
        operation.put("responses", responses);
        return operation;
    }

    /** Describes {@link CallApi.Answer}. */
    private static Map<String, Object> answer(CallQuery.Operation request, JsonSchemas schemas) {
        Map<String, Object> properties = new LinkedHashMap<>();
        if (request.result() != Shape.Scalar.VOID) {
            properties.put("result", schemas.result(request.name(), request.result()));
        }
        if (isCommand(request)) {
            properties.put(
                    "token",
                    object("type", "string", "description", "Pass it as 'after' to read at least this state."));
            properties.put(
                    "missing",
                    object(
                            "type", "array",
                            "items", object("type", "string"),
                            "description", "Replicas and synchronous standbys that were waited for in vain."));
        }
        return object("type", "object", "required", List.copyOf(properties.keySet()), "properties", properties);
    }

    private static Map<String, Object> json(Map<String, Object> schema) {
        return object("application/json", object("schema", schema));
    }

    private static Api read() {
        try (InputStream in = ServiceDocument.class.getResourceAsStream("openapi.json")) {
            return ApiJson.DATA_MAPPER
                    .readerFor(Api.class)
                    .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .readValue(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
