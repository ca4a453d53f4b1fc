package io.quorate.cli.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Reads server-sent events, and checks them against the OpenAPI document. A stream that is refused or breaks throws an unchecked I/O error. */
final class EventReader implements AutoCloseable {
    private final OpenApiDocument document;
    private final Stream<String> body;
    private final Iterator<String> lines;

    record Event(String name, String id, JsonNode data) {
        /** Returns the fields of the changes, as in "put a 1, delete b". */
        String changes() {
            return data.path("changes")
                    .valueStream()
                    .map(change -> change.valueStream().map(JsonNode::asString).collect(Collectors.joining(" ")))
                    .collect(Collectors.joining(", "));
        }
    }

    EventReader(ApiCaller caller, String path) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(caller.origin() + "/api/v1/" + path))
                .version(HttpClient.Version.HTTP_1_1);
        caller.headers().forEach(request::header);
        HttpResponse<Stream<String>> response;
        try {
            response = caller.client()
                    .sendAsync(request.build(), HttpResponse.BodyHandlers.ofLines())
                    .join();
        } catch (CompletionException e) {
            throw new UncheckedIOException(new IOException(e));
        }
        document = caller.document();
        body = response.body();
        lines = body.iterator();
        if (response.statusCode() == 503) {
            throw new UncheckedIOException(new IOException(lines.next()));
        }
        assertThat(response.statusCode()).withFailMessage(lines::next).isEqualTo(200);
    }

    Event next() {
        Map<String, String> fields = new HashMap<>();
        for (String line = line(); !line.isEmpty(); line = line()) {
            String[] parts = line.split(": ", 2);
            fields.put(parts[0], parts[1]);
        }
        Event event = new Event(
                fields.getOrDefault("event", "message"),
                fields.getOrDefault("id", ""),
                ApiCaller.parse(fields.get("data").getBytes(StandardCharsets.UTF_8)));
        String schema = "#/components/schemas/" + (event.name().equals("end") ? "Problem" : "ChangeEvent");
        document.validate(event.name(), JsonNodeFactory.instance.objectNode().put("$ref", schema), event.data());
        return event;
    }

    private String line() {
        if (!lines.hasNext()) {
            throw new UncheckedIOException(new EOFException("the stream has ended"));
        }
        return lines.next();
    }

    /** Skips a minute's heartbeats at most. */
    Event nextNamed(String name) {
        Event event = Stream.generate(this::next)
                .limit(15)
                .filter(each -> !each.name().equals("position"))
                .findFirst()
                .orElseThrow();
        assertThat(event.name()).as("%s", event).isEqualTo(name);
        return event;
    }

    String nextChanges() {
        return nextNamed("message").changes();
    }

    @Override
    public void close() {
        body.close();
    }
}
