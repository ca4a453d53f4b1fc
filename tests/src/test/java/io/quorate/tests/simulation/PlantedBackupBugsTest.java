package io.quorate.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.simulation.PatchedBuild.Patch;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each rule of the expiry and the adoption of backups is removed once, and a test must notice a backup that is gone, damaged or extra. */
@Tag("chaos")
class PlantedBackupBugsTest {
    private static final String PACKAGE = "io.quorate.failover.backup.";

    @ParameterizedTest(name = "{2}")
    @CsvSource(delimiter = '#', textBlock = """
            needed.addAll(entry.paths()) # needed.size() # anExpiredBackupLeavesOnlyWhatKeptOnesNeed # it is missing
            .ifPresent(kept::add) # .isPresent() # incompleteBackupsNeverPushOutTheLastCompleteOne # Assertion
            !isAlone || # false || # aDeposedLeaderExpiresNothingThatARunningSuccessorBuildsOn # it is missing
            """)
    void theBugIsCaught(String before, String after, String method, String failure, @TempDir Path directory)
            throws IOException, InterruptedException {
        Patch bug = Patch.ofMain("failover", PACKAGE + "ExpiryPlan", before, after);

        assertThat(new PatchedTestRun("failover", PACKAGE + "BackupExpiryTest").failureOf(method, bug, directory))
                .contains(failure);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '#', textBlock = """
            memo.write(new Claim(id, number)); # new Claim(id, number).number(); # aSuccessorLeavesExactlyOneWholeBackupWhateverTheEarlierRunnerDoes
            !place.isCommitted(earlier.get(), id) # false # anAbortLeavesNoBackupOrIsRefused
            """)
    void aRunnerThatIsNotFencedIsCaught(String before, String after, String method, @TempDir Path directory)
            throws IOException, InterruptedException {
        Patch bug = Patch.ofMain("failover", PACKAGE + "BackupProcedure", before, after);
        assertThat(new PatchedTestRun("failover", PACKAGE + "BackupProcedureTest").failureOf(method, bug, directory))
                .contains("the backups after call");
    }
}
