package io.quorate.server.api;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import io.quorate.statemachine.client.json.Json;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.wire.CallQuery;
import io.quorate.topology.ShardId;
import io.swagger.v3.oas.models.Components;
import io.swagger.v3.oas.models.OpenAPI;
import io.swagger.v3.oas.models.Operation;
import io.swagger.v3.oas.models.PathItem;
import io.swagger.v3.oas.models.Paths;
import io.swagger.v3.oas.models.info.Info;
import io.swagger.v3.oas.models.media.Content;
import io.swagger.v3.oas.models.media.MediaType;
import io.swagger.v3.oas.models.media.Schema;
import io.swagger.v3.oas.models.parameters.RequestBody;
import io.swagger.v3.oas.models.responses.ApiResponse;
import io.swagger.v3.oas.models.responses.ApiResponses;
import io.swagger.v3.oas.models.servers.Server;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.introspect.DefaultAccessorNamingStrategy;
import tools.jackson.databind.node.ObjectNode;

/** The OpenAPI document of a table application. It takes its parameters, errors and security from the API's own document. */
@SuppressWarnings({"rawtypes", "unchecked"}) // The methods of swagger-models take and return a raw Schema.
final class ServiceDocument {
    private static final String PROBLEM = "Problem";

    // A generated method has its arguments in this order.
    private static final List<String> OF_COMMANDS = List.of("concern", "idempotencyKey");
    private static final List<String> OF_QUERIES = List.of("consistency", "maxStalenessMillis", "after");

    private static final ObjectMapper JSON = Json.mapper()
            .changeDefaultPropertyInclusion(_ -> JsonInclude.Value.construct(Include.NON_NULL, Include.NON_NULL))
            .enable(EnumFeature.WRITE_ENUMS_USING_TO_STRING, EnumFeature.READ_ENUMS_USING_TO_STRING)
            // Finds get$ref.
            .accessorNaming(new DefaultAccessorNamingStrategy.Provider().withFirstCharAcceptance(false, true))
            .addMixIn(Operation.class, Model.class)
            .addMixIn(MediaType.class, Model.class)
            .build();

    private static final OpenAPI API = read();

    /** Tells Jackson how to write the models, as swagger-core would with many more dependencies. */
    @JsonIgnoreProperties("exampleSetFlag")
    private interface Model {
        @JsonAnyGetter
        Map<String, Object> getExtensions();
    }

    private ServiceDocument() {}

    /** @param name of the shard or the route */
    static JsonNode of(ShardId name, CallQuery.Service service) {
        JsonSchemas schemas = new JsonSchemas(service, Set.of(PROBLEM));
        Paths paths = new Paths();
        for (CallQuery.Operation request : service.operations()) {
            paths.addPathItem(
                    "/api/v1/shards/" + name + (isCommand(request) ? "/commands/" : "/queries/")
                            + URLEncoder.encode(request.name(), StandardCharsets.UTF_8),
                    new PathItem().post(operation(request, schemas)));
            if (!isCommand(request)) {
                paths.addPathItem(
                        "/api/v1/shards/" + name + "/watches/"
                                + URLEncoder.encode(request.name(), StandardCharsets.UTF_8),
                        new PathItem().post(watch(request, schemas)));
            }
        }
        Components shared = API.getComponents();
        new OutboxPaths("/api/v1/shards/" + name, schemas, shared.getParameters()).addTo(paths, service);
        Components components = new Components()
                .securitySchemes(shared.getSecuritySchemes())
                .responses(shared.getResponses())
                .schemas(new LinkedHashMap<>(schemas.components()))
                .addSchemas(PROBLEM, shared.getSchemas().get(PROBLEM));
        return JSON.valueToTree(new OpenAPI()
                .openapi(API.getOpenapi())
                .info(new Info().title(service.name()).version(Integer.toString(service.version())))
                .addServersItem(new Server().url("/"))
                .security(API.getSecurity())
                .paths(paths)
                .components(components));
    }

    private static boolean isCommand(CallQuery.Operation request) {
        return request.kind() == CallQuery.Kind.COMMAND;
    }

    private static Operation operation(CallQuery.Operation request, JsonSchemas schemas) {
        String name = request.name();
        Operation operation = new Operation().operationId(name).summary(name);
        operation.addExtension("x-role", isCommand(request) ? "writer" : "reader");
        for (String parameter : isCommand(request) ? OF_COMMANDS : OF_QUERIES) {
            operation.addParametersItem(API.getComponents().getParameters().get(parameter));
        }
        if (!((Shape.RecordOf) request.request()).fields().isEmpty()) {
            operation.requestBody(
                    new RequestBody().required(true).content(json(schemas.request(name, request.request()))));
        }
        Schema answer = schemas.component(name + "Response", answer(request, schemas));
        ApiResponses responses = new ApiResponses();
        responses.put("200", new ApiResponse().description("OK").content(json(answer)));
        if (isCommand(request)) {
            String pending = "With concern one: there is no result yet, and the command may still be lost.";
            responses.put("202", new ApiResponse().description(pending));
        }
        return operation.responses(responses.addApiResponse("default", new ApiResponse().$ref(PROBLEM)));
    }

    /** Describes the route of {@link WatchApi}. OpenAPI 3.0 cannot give events a type, so the text names it. */
    private static Operation watch(CallQuery.Operation request, JsonSchemas schemas) {
        ApiResponse events = new ApiResponse()
                .description("Each event without a name is a " + request.name()
                        + "Response; 'patch' is a JSON Patch for the last one; 'refusal' and 'end' are a Problem.")
                .content(new Content()
                        .addMediaType("text/event-stream", new MediaType().schema(JsonSchemas.type("string"))));
        Operation watch = operation(request, schemas)
                .operationId("watch-" + request.name())
                .summary("Streams the result of " + request.name() + ", and each new one")
                .parameters(List.of(API.getComponents().getParameters().get("watchDiff")));
        watch.getResponses().put("200", events);
        return watch;
    }

    /** Describes {@link CallApi.Answer}. */
    private static Schema answer(CallQuery.Operation request, JsonSchemas schemas) {
        Map<String, Schema> properties = new LinkedHashMap<>();
        if (request.result() != Shape.Scalar.VOID) {
            properties.put("result", schemas.result(request.name(), request.result()));
        }
        if (isCommand(request)) {
            Schema token = JsonSchemas.type("string");
            properties.put("token", token.description("Pass it as 'after' to read at least this state."));
            Schema missing = JsonSchemas.array(JsonSchemas.type("string"));
            properties.put(
                    "missing", missing.description("Replicas and synchronous standbys that were waited for in vain."));
        }
        List<String> required = properties.keySet().stream()
                .filter(name -> !name.equals("result") || JsonSchemas.isRequired(request.result()))
                .toList();
        return JsonSchemas.type("object").properties(properties).required(required.isEmpty() ? null : required);
    }

    private static Content json(Schema schema) {
        return new Content().addMediaType("application/json", new MediaType().schema(schema));
    }

    /** Reads the parts that the documents share. */
    private static OpenAPI read() {
        try (InputStream in = ServiceDocument.class.getResourceAsStream("openapi.json")) {
            ObjectNode api = JSON.readValue(in, ObjectNode.class).retain("openapi", "security", "components");
            api.withObject("/components/schemas").retain(PROBLEM);
            return JSON.treeToValue(api, OpenAPI.class);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
