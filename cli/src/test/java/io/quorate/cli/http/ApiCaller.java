package io.quorate.cli.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.json.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;

/** Calls one node over HTTP, and checks every answer against the OpenAPI document. Relative paths start at {@code /api/v1/}. */
record ApiCaller(HttpClient client, String origin, OpenApiDocument document, Map<String, String> headers) {
    /** Returns a caller of a node's HTTP server. */
    static ApiCaller of(LocalCluster cluster, String node) {
        return new ApiCaller(
                HttpClient.newHttpClient(), "http://" + cluster.httpAddress(node), new OpenApiDocument(), Map.of());
    }

    record Exchange(HttpResponse<byte[]> response) {
        int status() {
            return response.statusCode();
        }

        String header(String name) {
            return response.headers().firstValue(name).orElse("");
        }

        String text() {
            return new String(response.body(), StandardCharsets.UTF_8);
        }

        JsonNode json() {
            return parse(response.body());
        }

        String at(String pointer) {
            return json().at(pointer).asString();
        }

        Exchange expect(int status) {
            assertThat(status()).as("%s: %s", response.request(), text()).isEqualTo(status);
            return this;
        }

        Exchange expect(int status, String text) {
            assertThat(expect(status).text()).contains(text);
            return this;
        }
    }

    static JsonNode parse(byte[] json) {
        return Json.MAPPER.readTree(json);
    }

    ApiCaller with(String header, String value) {
        Map<String, String> all = new HashMap<>(headers);
        all.put(header, value);
        return new ApiCaller(client, origin, document, all);
    }

    Exchange get(String path) {
        return send("GET", path, new byte[0]);
    }

    Exchange delete(String path) {
        return send("DELETE", path, new byte[0]);
    }

    Exchange put(String path, String value) {
        return send("PUT", path, value.getBytes(StandardCharsets.UTF_8));
    }

    Exchange post(String path, String json) {
        return json("POST", path, json);
    }

    /** Sends JSON that is written with single quotes. */
    Exchange json(String method, String path, String json) {
        return with("Content-Type", "application/json")
                .send(method, path, json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    /** Opens a stream of events, which must have status 200. The JSON is written with single quotes. */
    Events events(String method, String path, String json) {
        CompletableFuture<InputStream> stream = new CompletableFuture<>();
        with("Content-Type", "application/json")
                .send(
                        method,
                        path,
                        json.replace('\'', '"').getBytes(StandardCharsets.UTF_8),
                        head -> HttpResponse.BodySubscribers.mapping(
                                HttpResponse.BodySubscribers.ofInputStream(), in -> {
                                    stream.complete(in);
                                    return new byte[0];
                                }))
                .expect(200);
        return new Events(new BufferedReader(new InputStreamReader(stream.join(), StandardCharsets.UTF_8)));
    }

    record Events(BufferedReader lines) implements AutoCloseable {
        /** Returns the next line of data, or null at the end. It fails after a minute of heartbeats. */
        String next() throws IOException {
            String line = lines.readLine();
            for (int skipped = 0; line != null && !line.startsWith("data: "); skipped++) {
                assertThat(skipped).as("lines without data").isLessThan(30);
                line = lines.readLine();
            }
            return line;
        }

        @Override
        public void close() throws IOException {
            lines.close();
        }
    }

    Exchange send(String method, String path, byte[] body) {
        return send(method, path, body, HttpResponse.BodyHandlers.ofByteArray());
    }

    private Exchange send(String method, String path, byte[] body, HttpResponse.BodyHandler<byte[]> reader) {
        URI uri = URI.create(origin + (path.startsWith("/") ? "" : "/api/v1/") + path);
        HttpRequest.Builder request = HttpRequest.newBuilder(uri)
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(Duration.ofMinutes(1))
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
        headers.forEach(request::header);
        Exchange answer = new Exchange(client.sendAsync(request.build(), reader).join());
        document.check(method, uri.getRawPath(), body, answer);
        return answer;
    }
}
