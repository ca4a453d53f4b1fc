package io.quorate.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.simulation.PatchedBuild.Patch;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each case breaks a rule of transfers, kept log, spared checkpoints or scrubs, and expects the test of that rule to fail at an assertion. */
@Tag("chaos")
class PlantedLargeStateBugsTest {
    @TempDir
    private Path directory;

    @ParameterizedTest(name = "{1}: {5}")
    @CsvSource(delimiter = '#', commentCharacter = '`', textBlock = """
            wal # wal.transfer.CheckpointDownload # if (equal < present) # equal = present; if (false) \
                # CheckpointDownloadTest # aCompleteFileThatDiffersIsReplacedWithoutChangingItsOtherLinks
            wal # wal.transfer.CheckpointDownload # BlockDigests.of(block, length) != digests.longAt(position) # false \
                # CheckpointDownloadTest # aPartThatWasDamagedOnTheReceiversDiskIsFetchedAgainFromThere
            wal # wal.transfer.CheckpointDownload # part.crc32c().orElse(found) != found # false \
                # CheckpointDownloadTest # damageOnTheSendersDiskEndsTheTransferAtThatFile
            state-machine/store # statemachine.store.apply.KeptLog # members.neededAfter(), affordableAfter() # upTo, upTo \
                # KeptLogAbsenceTest # fiveMinutesOfALargeLedgerStayAndGoOnceTheMemberIsCurrent
            state-machine/store # statemachine.store.apply.KeptLog # absenceBytes.orElse(stateBytes) # Long.MAX_VALUE \
                # KeptLogAbsenceTest # aMemberThatNeverReturnsLosesItsLogOnceTheStateIsSmaller
            state-machine/store # statemachine.store.apply.KeptLog # if (givenUp) # if (false) \
                # KeptLogAbsenceTest # givingUpLeavesOnlyTheWindow
            state-machine/store # statemachine.store.apply.CheckpointStorage # - kept(all) # - (spared ? 0 : kept(all)) \
                # StoreUpkeepTest # aSparedCheckpointStaysWhileItIsTheOnlyOneThatIsKnownToBeDurable
            state-machine/store # statemachine.store.apply.CheckpointStorage # all.indexOf(loaded) == all.size() - 1 # true \
                # StoreUpkeepTest # aSparedCheckpointStaysWhileItIsTheOnlyOneThatIsKnownToBeDurable
            state-machine/shard # statemachine.shard.lifecycle.CheckpointScrub # name.compareTo(last) <= 0 # false \
                # CheckpointScrubTest # aPassThatBeginsAtTheBookmarkAlsoReadsTheTablesBeforeIt
            """)
    void theBugIsCaught(String module, String patched, String before, String after, String test, String method)
            throws IOException, InterruptedException {
        String className = "io.quorate." + patched;
        String testName = className.substring(0, className.lastIndexOf('.') + 1) + test;
        Patch bug = Patch.ofMain(module, className, before, after);

        assertThat(new PatchedTestRun(module, testName).failureOf(method, bug, directory))
                .contains("Assertion");
    }
}
