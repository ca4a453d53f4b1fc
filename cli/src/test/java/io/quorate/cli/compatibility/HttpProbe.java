package io.quorate.cli.compatibility;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The probes of {@link DataProbe} that use a node's HTTP API, which alone serves end users and consumers without the application's classes. */
final class HttpProbe {
    private static final JsonMapper JSON = new JsonMapper();
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** Each waits for up to five seconds. */
    private static final int MAX_RECEIVES = 20;

    /** The body is null in JSON if the response has none. */
    record Answer(int status, JsonNode body) {}

    private HttpProbe() {}

    /** @param options {@code ca=FILE} for the authority to trust, {@code token=FILE} for a bearer token, and {@code NAME=VALUE} for a header */
    static Answer post(String url, String body, List<String> options) throws IOException {
        HttpClient.Builder client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url))
                .timeout(TIMEOUT)
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(body));
        for (String option : options) {
            String[] parts = option.split("=", 2);
            switch (parts[0]) {
                case "ca" -> client.sslContext(trusting(Path.of(parts[1])));
                case "token" ->
                    request.header(
                            "Authorization",
                            "Bearer " + Files.readString(Path.of(parts[1])).strip());
                default -> request.header(parts[0], parts[1]);
            }
        }
        try (HttpClient http = client.build()) {
            HttpResponse<String> response = http.send(request.build(), BodyHandlers.ofString());
            return new Answer(
                    response.statusCode(),
                    response.body().isEmpty() ? JSON.nullNode() : JSON.readTree(response.body()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the request to " + url + " was interrupted");
        }
    }

    /**
     * Receives and acknowledges an outbox's events until it has the expected number and no further one is ready. They are sorted by their keys,
     * because an outbox promises an order only within a key.
     */
    static List<JsonNode> consume(String outbox, int expected) throws IOException {
        List<JsonNode> events = new ArrayList<>();
        for (int round = 0; round < MAX_RECEIVES; round++) {
            boolean complete = events.size() >= expected;
            JsonNode batch = succeed(outbox + "/receive" + (complete ? "?waitMillis=0" : ""), "")
                    .path("events");
            if (!batch.isEmpty()) {
                batch.forEach(events::add);
                succeed(
                        outbox + "/acknowledge",
                        JSON.writeValueAsString(Map.of("receipts", batch.findValuesAsString("receipt"))));
            } else if (complete) {
                break;
            }
        }
        events.sort(Comparator.comparing(event -> event.path("key").asString()));
        return events;
    }

    private static JsonNode succeed(String url, String body) throws IOException {
        Answer answer = post(url, body, List.of());
        if (answer.status() / 100 != 2) {
            throw new IOException(url + " has answered " + answer);
        }
        return answer.body();
    }

    private static SSLContext trusting(Path authority) throws IOException {
        try (InputStream in = Files.newInputStream(authority)) {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot trust the certificate in " + authority, e);
        }
    }
}
