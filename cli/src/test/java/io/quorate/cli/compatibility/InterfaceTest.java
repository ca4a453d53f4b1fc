package io.quorate.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares what this build offers to scripts with the snapshots of earlier builds: additions pass, removals fail. */
class InterfaceTest {
    @TempDir
    private Path directory;

    @Test
    void commandsFlagsExitCodesVariablesAndConfigurationKeysStay() throws IOException {
        assertNoBreak("commands.txt", DeclaredInterface.take(Path.of("..", "quorate"), directory));
    }

    @Test
    void jsonFieldsRoutesAndMetricsStay() throws IOException, InterruptedException {
        assertNoBreak("answers.txt", ClusterScenario.take(directory));
    }

    @Test
    void thePromisesOfTheOpenApiDocumentStay() throws IOException {
        assertNoBreak("openapi.txt", OpenApiFacts.take());
    }

    @Test
    @Tag("integration")
    void theHttpApiAndTheAnswersOfEnginesFailoverAndRecoveryStay() throws IOException, InterruptedException {
        assertNoBreak("operations.txt", OperationsScenario.take(directory));
    }

    @Test
    @Tag("integration")
    void jsonFieldsOfBenchmarksAndDemonstrationsStay() throws IOException {
        assertNoBreak("benchmarks.txt", ProcessScenario.take(directory));
    }

    private static void assertNoBreak(String name, Snapshot current) throws IOException {
        for (Path file : Baselines.named(name)) {
            List<String> breaks = current.breaksSince(Files.readAllLines(file));
            assertThat(breaks)
                    .withFailMessage(
                            "Scripts that rely on %s would break. Keep the old form beside the new one:%n  %s",
                            file, String.join(System.lineSeparator() + "  ", breaks))
                    .isEmpty();
        }
    }
}
