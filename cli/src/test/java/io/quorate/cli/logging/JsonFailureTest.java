package io.quorate.cli.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import io.quorate.cli.process.JavaProcessSpec;
import io.quorate.topology.NodeId;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/** With a JSON log, all that a failed start prints on standard error is JSON. A process of its own keeps this JVM's log unchanged. */
@Tag("integration")
class JsonFailureTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"memory: 32MiB | 3 | PORT", "memory: plenty | 2 | memory", "memory: [ | 2 | node.yaml"})
    void theReasonIsAnEvent(String line, int status, String named) throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String port = String.valueOf(taken.getLocalPort());
            Path file = Files.writeString(
                    directory.resolve("node.yaml"),
                    "node: n1\nlisten: 127.0.0.1:" + port + "\ndataDirectory: data\nlog: {format: JSON}\n" + line);
            Path errors = directory.resolve("errors");
            JavaProcessSpec spec = new JavaProcessSpec(
                    "n1",
                    "io.quorate.cli.command.Main",
                    List.of("-XX:TieredStopAtLevel=1"),
                    List.of("node", "--config", file.toString()),
                    Map.of(),
                    errors);
            Process node = new ProcessBuilder(spec.command())
                    .redirectError(errors.toFile())
                    .start();
            try {
                assertThat(node.waitFor(2, TimeUnit.MINUTES)).isTrue();
            } finally {
                node.destroyForcibly();
            }

            JsonNode last = MissingNode.getInstance();
            for (String event : Files.readAllLines(errors)) {
                last = new JsonMapper().readTree(event);
            }
            assertThat(node.exitValue()).isEqualTo(status);
            assertThat(last.path("level").asString()).isEqualTo("error");
            assertThat(last.path("node").asString()).isEqualTo("n1");
            assertThat(last.path("message").asString()).contains(named.replace("PORT", port));
        }
    }

    @Test
    void aTimeOnAFullSecondKeepsItsFraction() {
        LoggingEvent event =
                new LoggingEvent("", new LoggerContext().getLogger("any"), Level.INFO, "event", null, null);
        event.setTimeStamp(1000);

        assertThat(new JsonLayout(new NodeId("n1"), List::of).doLayout(event)).contains("\"1970-01-01T00:00:01.000Z\"");
    }
}
