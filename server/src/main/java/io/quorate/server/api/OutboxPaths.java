package io.quorate.server.api;

import io.quorate.tables.wire.Catalog;
import io.swagger.v3.oas.models.Operation;
import io.swagger.v3.oas.models.PathItem;
import io.swagger.v3.oas.models.Paths;
import io.swagger.v3.oas.models.media.Content;
import io.swagger.v3.oas.models.media.MediaType;
import io.swagger.v3.oas.models.media.Schema;
import io.swagger.v3.oas.models.parameters.Parameter;
import io.swagger.v3.oas.models.parameters.RequestBody;
import io.swagger.v3.oas.models.responses.ApiResponse;
import io.swagger.v3.oas.models.responses.ApiResponses;
import java.util.List;

/**
 * Adds the routes of {@link OutboxApi} to the document of a table application.
 *
 * @param base the path of the shard or route
 * @param waitMillis the parameter, as the API's own document has it
 */
@SuppressWarnings({"rawtypes", "unchecked"}) // The methods of swagger-models take and return a raw Schema.
record OutboxPaths(String base, JsonSchemas schemas, Parameter waitMillis) {
    void addTo(Paths paths, List<Catalog.OutboxInfo> outboxes) {
        if (outboxes.isEmpty()) {
            return;
        }
        Schema receipts = schemas.component(
                "OutboxReceipts",
                required(JsonSchemas.type("object")
                        .addProperty("receipts", JsonSchemas.array(JsonSchemas.type("string")))));
        for (Catalog.OutboxInfo outbox : outboxes) {
            ApiResponse batch = new ApiResponse().description("OK").content(json(batch(outbox)));
            add(paths, outbox, "receive", "200", batch)
                    .summary("Waits for pending events of " + outbox.name())
                    .addParametersItem(waitMillis);
            add(paths, outbox, "acknowledge", "204", new ApiResponse().description("The events are deleted."))
                    .summary("Deletes events of " + outbox.name())
                    .requestBody(new RequestBody().required(true).content(json(receipts)));
        }
    }

    /** No request's name has a dash, so the operation's id is unique. */
    private Operation add(Paths paths, Catalog.OutboxInfo outbox, String action, String status, ApiResponse success) {
        Operation operation = new Operation()
                .operationId(action + "-" + outbox.name())
                .responses(new ApiResponses()
                        .addApiResponse(status, success)
                        .addApiResponse("default", new ApiResponse().$ref("Problem")));
        operation.addExtension("x-role", "writer");
        paths.addPathItem(base + "/outboxes/" + outbox.name() + "/" + action, new PathItem().post(operation));
        return operation;
    }

    /** Describes {@link OutboxApi.Batch}. */
    private Schema batch(Catalog.OutboxInfo outbox) {
        Schema event = JsonSchemas.type("object")
                .addProperty("id", JsonSchemas.type("string").description("The same in each repeat of the event."))
                .addProperty("key", JsonSchemas.type("string").description("The routing key."))
                .addProperty("revision", JsonSchemas.type("string").format("int64"))
                .addProperty("position", JsonSchemas.type("integer").format("int32"))
                .addProperty("value", schemas.value(outbox.name() + " Value", outbox.event()))
                .addProperty("receipt", JsonSchemas.type("string").description("Acknowledge it to delete the event."));
        Schema events = JsonSchemas.array(schemas.component(outbox.name() + " Event", required(event)));
        return schemas.component(
                outbox.name() + " Batch", required(JsonSchemas.type("object").addProperty("events", events)));
    }

    private static Schema required(Schema object) {
        return object.required(List.copyOf(object.getProperties().keySet()));
    }

    private static Content json(Schema schema) {
        return new Content().addMediaType("application/json", new MediaType().schema(schema));
    }
}
