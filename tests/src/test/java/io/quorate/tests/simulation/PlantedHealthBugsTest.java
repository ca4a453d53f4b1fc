package io.quorate.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.simulation.PatchedBuild.Patch;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each case makes the cluster call something healthy that is not, and expects the test of that rule to fail at an assertion. */
@Tag("chaos")
class PlantedHealthBugsTest {
    @ParameterizedTest(name = "{0}: {4}")
    @CsvSource(delimiter = '#', commentCharacter = '`', textBlock = """
            cluster.metadata.ShardRecord # declared.given(members) # DeclaredVoters.NONE # cluster.metadata.DeclaredVotersTest \
                # aVacancyOutlastsOtherChangesOfTheRecordAndEndsWithAnyNewVoter
            cluster.controller.RosterOperations # orElse(wiped) # orElse(false) # cluster.controller.RosterLossesTest \
                # aCallerOfAnEarlierReleaseCausesAFindingOnlyWhereTheDiskIsGone
            node.stripe.ChunkHealth # && removed.test(node) # && false # node.stripe.ChunkHealthTest \
                # aRemovedNodeCannotReturnWithItsChunks
            node.ops.ReceiverHealth # now.problem().isPresent() # now.failures() > 0 # node.ops.ReceiverHealthTest \
                # aReceiverThatHasNotAnsweredThisLeaderDoesNotCountAlthoughNothingHasFailed
            node.watch.NoteOutbox # file.write(now); # file.write(List.of()); # node.watch.NoteOutboxTest \
                # aNoteThatTheMetadataHasNotTakenSurvivesARestartUntilItIsWithdrawn
            node.watch.NoteOutbox # entry.storedIn() == board.generation() # entry.storedIn() > 0 # node.watch.NoteOutboxTest \
                # openNotesOfAnyWriterOutliveARestartAndRebuiltMetadata
            node.watch.NoteOutbox # && board.hasSettled( # && false && board.hasSettled( # node.watch.NoteOutboxTest \
                # aSettledNoteDoesNotComeBackButANewEventDoes
            node.watch.NoteOutbox # if (failure.kind().mayPass()) # if (true) # node.watch.NoteOutboxTest # oneUndeliverableNoteHoldsUpNoOther
            """)
    void theBugIsCaught(
            String patched, String before, String after, String test, String method, @TempDir Path directory)
            throws IOException, InterruptedException {
        String prefix = "io.quorate.statemachine.";
        String module = patched.startsWith("cluster.") ? "state-machine/cluster" : "state-machine/node";
        Patch bug = Patch.ofMain(module, prefix + patched, before, after);

        assertThat(new PatchedTestRun(module, prefix + test).failureOf(method, bug, directory))
                .contains("Assertion");
    }
}
