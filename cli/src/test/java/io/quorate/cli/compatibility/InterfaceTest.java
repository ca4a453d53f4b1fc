package io.quorate.cli.compatibility;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares what this build offers to scripts with the snapshots of the last release: additions pass, removals fail. */
class InterfaceTest {
    @TempDir
    private Path directory;

    @Test
    void jsonFieldsRoutesAndMetricsStay() throws IOException, InterruptedException {
        Baselines.assertNoBreak("answers.txt", ClusterScenario.take(directory));
    }

    @Test
    void thePromisesOfTheOpenApiDocumentStay() throws IOException {
        Baselines.assertNoBreak("openapi.txt", OpenApiFacts.take());
    }

    @Test
    @Tag("integration")
    void theHttpApiAndTheAnswersOfEnginesFailoverAndRecoveryStay() throws IOException, InterruptedException {
        Baselines.assertNoBreak("operations.txt", OperationsScenario.take(directory));
    }

    @Test
    @Tag("integration")
    void theAnswersOfBackupsHandOversRepairsAndTransactionsStay() throws IOException {
        Baselines.assertNoBreak("maintenance.txt", MaintenanceScenario.take(directory));
    }

    @Test
    @Tag("integration")
    void theAnswersOfOperationsSchedulesAndLossesStay() throws IOException {
        Baselines.assertNoBreak("level-ten.txt", LevelTenScenario.take(directory));
    }
}
