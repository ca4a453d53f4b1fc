package io.quorate.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.simulation.PatchedBuild.Patch;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each safety check of the procedure runner is removed once, and a test must notice. */
@Tag("chaos")
class PlantedRunnerBugsTest {
    @ParameterizedTest(name = "{2}")
    @CsvSource(delimiter = '#', commentCharacter = '`', textBlock = """
            intent.claim() == claim # true # aSuccessorContinuesAndTheDeposedRunnerNeitherActsNorRecords
            it.isAborting() != wasAborting # false # aFailureDoesNotSwallowAnAbortThatArrivedMeanwhile
            !it.request().abort() # true # anIntentThatOnlyAbortsNeverRunsForward
            ALSO_PASSING.contains(e.kind()) # false # anOperationOutlastsAClusterOfWhichNoNodeAnswers
            > UNCONFIRMED_NANOS # < 0 # withoutTheMetadataItGoesOnBrieflyAndRecordsTheEndLater
            """)
    void theBugIsCaught(String before, String after, String method, @TempDir Path directory)
            throws IOException, InterruptedException {
        String runner = "io.quorate.failover.procedure.ProcedureRunner";
        Patch bug = Patch.ofMain("failover/procedure", runner, before, after);

        assertThat(new PatchedTestRun("failover/procedure", runner + "Test").failureOf(method, bug, directory))
                .contains("Assertion");
    }
}
