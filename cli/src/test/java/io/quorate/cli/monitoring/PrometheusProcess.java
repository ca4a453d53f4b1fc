package io.quorate.cli.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.process.FreePorts;
import io.quorate.statemachine.client.json.Json;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/** Runs {@code prometheus} from the PATH on the loopback interface, with the supplied configuration and rules at a faster pace. */
public final class PrometheusProcess implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String address = "127.0.0.1:" + FreePorts.pick(1).get(0);
    private final Path log;
    private final Process process;

    /** The directory must hold the TLS files that the sample configuration names. */
    public PrometheusProcess(Path directory, List<String> targets) throws IOException {
        String targetList = "targets: " + Json.MAPPER.writeValueAsString(targets);
        String config = MonitoringFiles.text("prometheus.yml")
                .replace("_interval: 15s", "_interval: 2s")
                .replaceFirst("targets: \\[.*]", targetList)
                .replaceAll("# ( *(scheme|tls_config|ca_file|cert_file|key_file):)", "$1");
        assertThat(config).contains(targetList);
        Files.writeString(
                directory.resolve("alerts.yml"),
                MonitoringFiles.text("alerts.yml")
                        .replaceAll("for: \\w+", "for: 2s")
                        .replace("offset 1m", "offset 4s"));
        log = directory.resolve("prometheus.log");
        process = start(
                new ProcessBuilder(
                        "prometheus",
                        "--config.file=" + Files.writeString(directory.resolve("prometheus.yml"), config),
                        "--storage.tsdb.path=" + directory.resolve("tsdb"),
                        "--web.listen-address=" + address),
                log);
    }

    /** Runs {@code promtool} with a text as its input, and fails with its output unless it succeeds. */
    public static void promtool(Path directory, String input, String... arguments)
            throws IOException, InterruptedException {
        ProcessBuilder command = new ProcessBuilder("promtool")
                .redirectInput(Files.writeString(directory.resolve("promtool.in"), input)
                        .toFile());
        command.command().addAll(List.of(arguments));
        Path output = directory.resolve("promtool.out");
        Process tool = start(command, output);
        try {
            assertThat(tool.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .as("%s ended", command.command())
                    .isTrue();
            assertThat(tool.exitValue())
                    .as("%s: %s", command.command(), Files.readString(output))
                    .isZero();
        } finally {
            tool.destroyForcibly();
        }
    }

    static Process start(ProcessBuilder command, Path output) {
        try {
            return command.redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
        } catch (IOException e) {
            throw new IllegalStateException(
                    "this test needs '" + command.command().get(0)
                            + "' on the PATH; on Debian or Ubuntu, run: apt-get install prometheus",
                    e);
        }
    }

    public void awaitReady() {
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(log).content().contains("Server is ready"));
    }

    /** Returns the series of an instant query, and fails if Prometheus refuses it. */
    public JsonNode query(String expression) throws IOException, InterruptedException {
        return get("query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8))
                .path("result");
    }

    /** Returns the {@code data} of a path below {@code /api/v1/}. */
    public JsonNode get(String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address + "/api/v1/" + path))
                .timeout(TIMEOUT)
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode())
                .as("%s: %s", request.uri().getQuery(), response.body())
                .isEqualTo(200);
        return Json.MAPPER.readTree(response.body()).path("data");
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
