package io.quorate.cli.monitoring;

import static io.quorate.cli.monitoring.PrometheusProcess.promtool;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Checks config/monitoring without a cluster. */
class MonitoringFilesTest {
    private static final int GRID_COLUMNS = 24;

    @TempDir
    private Path directory;

    @Test
    @Tag("release")
    void promtoolAcceptsTheConfigurationAndTheRulesPassTheirCases() throws Exception {
        promtool(directory, "", "check", "config", MonitoringFiles.DIRECTORY + "/prometheus.yml");
        promtool(directory, "", "test", "rules", MonitoringFiles.DIRECTORY + "/alerts.test.yml");
    }

    @Test
    @Tag("release")
    void theCasesCatchARuleThatExpectsALeaderOfAGossipShard() throws IOException {
        Files.writeString(
                directory.resolve("alerts.yml"),
                MonitoringFiles.text("alerts.yml").replace("engine=\"gossip\"", "engine=\"none\""));
        Path cases = Files.writeString(directory.resolve("cases.yml"), MonitoringFiles.text("alerts.test.yml"));

        assertThatThrownBy(() -> promtool(directory, "", "test", "rules", cases.toString()))
                .hasMessageContaining("alertname=\"QuorateShardHasNoLeader\", shard=\"g\"");
    }

    @Test
    void aMissingProgramIsReportedWithTheCommandThatInstallsIt() {
        ProcessBuilder missing =
                new ProcessBuilder(directory.resolve("promtool").toString());

        assertThatThrownBy(() -> PrometheusProcess.start(missing, directory.resolve("out")))
                .hasMessageContaining("apt-get install prometheus");
    }

    @Test
    void everyAlertHasAdviceATestCaseAndARowInTheManual() throws IOException {
        String cases = MonitoringFiles.text("alerts.test.yml");
        String manual = Files.readString(Path.of("..", "docs", "MONITORING.md"));

        assertThat(MonitoringFiles.rules()).isNotEmpty().allSatisfy(rule -> {
            String name = rule.path("alert").asString();
            assertThat(rule.at("/annotations/summary").asString()).isNotBlank();
            assertThat(rule.at("/annotations/description").asString()).isNotBlank();
            assertThat(cases).contains("alertname=\"" + name + "\"");
            assertThat(manual)
                    .contains("| `%s` | %s | %s |"
                            .formatted(
                                    name,
                                    rule.at("/labels/severity").asString(),
                                    rule.path("for").asString("0m")));
        });
    }

    @Test
    void thePanelsFillTheGridWithoutOverlapsOrGaps() throws IOException {
        BitSet cells = new BitSet();
        for (JsonNode place : MonitoringFiles.dashboard().findValues("gridPos")) {
            int left = place.path("x").asInt();
            int width = place.path("w").asInt();
            assertThat(left + width).isLessThanOrEqualTo(GRID_COLUMNS);
            for (int row = 0; row < place.path("h").asInt(); row++) {
                int first = (place.path("y").asInt() + row) * GRID_COLUMNS + left;
                assertThat(cells.get(first, first + width).cardinality())
                        .as("overlap at %s", place)
                        .isZero();
                cells.set(first, first + width);
            }
        }

        assertThat(cells.cardinality()).isPositive().isEqualTo(cells.length());
    }
}
