package io.quorate.server.api;

import io.quorate.tables.wire.CallQuery;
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
import java.util.Map;

/**
 * Adds the routes of {@link OutboxApi} to the document of a table application.
 *
 * @param base the path of the shard or route
 * @param parameters those of the API's own document
 */
@SuppressWarnings({"rawtypes", "unchecked"}) // The methods of swagger-models take and return a raw Schema.
record OutboxPaths(String base, JsonSchemas schemas, Map<String, Parameter> parameters) {
    /** A generated method has its arguments in this order. */
    private static final List<String> OF_RECEIVE =
            List.of("outboxWait", "outboxLease", "outboxEvents", "outboxAttempts");

    void addTo(Paths paths, CallQuery.Service service) {
        if (service.outboxes().isEmpty()) {
            return;
        }
        RequestBody receipts = body("OutboxReceipts", receipts());
        RequestBody failure = body(
                "OutboxFailure",
                receipts()
                        .addProperty(
                                "reason",
                                JsonSchemas.type("string")
                                        .description("For the operator. The first 1,000 characters are kept."))
                        .addProperty(
                                "setAside",
                                JsonSchemas.type("boolean").description("True if no further attempt can succeed.")));
        for (Catalog.OutboxInfo outbox : service.outboxes()) {
            String name = outbox.name();
            ApiResponse batch = new ApiResponse().description("OK").content(json(batch(outbox)));
            add(paths, outbox, "receive", "200", batch)
                    .summary("Waits for pending events of " + name)
                    .parameters(OF_RECEIVE.stream().map(parameters::get).toList());
            add(paths, outbox, "acknowledge", "The events are deleted.")
                    .summary("Deletes events of " + name)
                    .requestBody(receipts);
            add(paths, outbox, "fail", "The events come again after a pause, or are set aside.")
                    .summary("Reports failed events of " + name)
                    .requestBody(failure);
            add(paths, outbox, "release", "The events are ready for any consumer.")
                    .summary("Gives events of " + name + " back")
                    .requestBody(receipts);
            add(paths, outbox, "extend", "The lease is extended.")
                    .summary("Extends the lease of events of " + name)
                    .addParametersItem(parameters.get("outboxLease"))
                    .requestBody(receipts);
            if (service.captures().contains(name)) {
                add(paths, outbox, "resend-rows", "The rows will be sent.")
                        .summary("Sends all rows to " + name + " again");
            }
        }
    }

    private static Schema receipts() {
        return required(
                JsonSchemas.type("object").addProperty("receipts", JsonSchemas.array(JsonSchemas.type("string"))));
    }

    private RequestBody body(String name, Schema schema) {
        return new RequestBody().required(true).content(json(schemas.component(name, schema)));
    }

    private Operation add(Paths paths, Catalog.OutboxInfo outbox, String action, String success) {
        return add(paths, outbox, action, "204", new ApiResponse().description(success));
    }

    /** No request's name has a dash, so the operation's id is unique. */
    private Operation add(Paths paths, Catalog.OutboxInfo outbox, String action, String status, ApiResponse success) {
        Operation operation = new Operation()
                .operationId(action.replace("-rows", "Rows") + "-" + outbox.name())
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
        // It is optional, because a node of release 0.9 does not send it.
        required(event)
                .addProperty(
                        "attempt",
                        JsonSchemas.type("integer")
                                .format("int32")
                                .description("1 at first, and one more after each failure or expired lease."))
                .addProperty(
                        "traceparent",
                        JsonSchemas.type("string").description("Present if a traced call has caused the event."));
        Schema events = JsonSchemas.array(schemas.component(outbox.name() + " Event", event));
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
