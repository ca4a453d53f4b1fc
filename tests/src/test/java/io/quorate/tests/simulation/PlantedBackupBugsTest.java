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

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '#', commentCharacter = '`', textBlock = """
            PlaceSweep # needed.add(piece.path()) # needed.size() # BackupExpiryTest # anExpiredBackupLeavesOnlyWhatKeptOnesNeed
            ExpiryPlan # other.info().isComplete() || # true || # BackupExpiryTest # incompleteBackupsNeverPushOutTheLastCompleteOne
            PlaceSweep # number < unknownNeeds # false # BackupExpiryTest # deletingTheBackupThatARunBuildsOnHarmsNoOther
            BackupPlace # PlaceOwner.take(root, cluster); # root.prefix(); # BackupExpiryTest # aSecondClusterIsRefusedFromTheFirstWriteOn
            BackupScheduleAdmin # present.map(BackupSchedule::keep) # present.map(any -> 24) # BackupExpiryTest # onlyAnExplicitKeepDeletesBackups
            PlaceSweep # anyMatch(note -> note.holdsAt(nowMillis)) # anyMatch(note -> false) # BackupExpiryTest # aBackupStaysWhileItIsRestoredWhereverTheHoldMeetsTheExpiry
            PlaceUpkeep # place.writeMarker(BackupPlace.Purpose.SCHEDULE, schedule.id()); # throw new IOException("no marker"); # FailingPlaceTest # aRuleThatDeletesOldObjectsIsReportedAndHealed
            BackupBase # !piece.isIn(listing) # false # FailingPlaceTest # aRunDoesNotBuildOnRowsThatAreGoneEvenIfTheirDigestsAreThere
            BackupBase # < MAX_AGE.toMillis() # < Long.MAX_VALUE # FailingPlaceTest # aRuleThatSparesTheStatedAgeHarmsNoBackup
            ScheduleFindings # hanging.or(report::unusable) # hanging # FailingPlaceTest # anEmptiedPlaceIsReportedUntilTheOperatorConfirmsIt
            ScheduleState # original.wanted() # Optional.empty() # BackupExpiryTest # aRestoredClusterReportsItsMissingScheduleUntilTheOperatorDecides
            PlaceSweep # place.folder(number).delete(BackupPlace.MANIFEST); # place.folder(number).get("none"); # FailingPlaceTest # aLowerKeepFreesAPlaceThatIsFullAtAnyByte
            PlaceSweep # MAX_FAILURES = 3 # MAX_FAILURES = 3000 # FailingPlaceTest # withoutTheRightToDeleteARunMakesNoMoreCallsThanAnEarlierOne
            ScheduleState # seen.sequence() > ledger.commitsOf(marker.get()) # false # BackupExpiryTest # metadataThatGoesBackInTimeTakesTheLaterScheduleFromThePlace
            ShardExtent # filter(old::contradicts) # filter(any -> false) # BackupExpiryTest # theLastBackupOfWritesThatTheClusterHasLostStaysUntilItIsDeleted
            ScheduleWorker # known.expecting(backup.number()) # known # FailingPlaceTest # aBackupThatVanishesAtAnyCallAfterItsRunIsReported
            PlaceSurvey # ? State.GONE # ? State.EXPIRED # FailingPlaceTest # aBackupThatVanishesAtAnyCallAfterItsRunIsReported
            ReadBack # intact = false; # intact = true; # FailingPlaceTest # readingBackFindsAFlippedBitInSmallStepsAndTheNextBackupIsAFullCopy
            """)
    void theBugIsCaught(String type, String before, String after, String test, String method, @TempDir Path directory)
            throws IOException, InterruptedException {
        Patch bug = Patch.ofMain("failover/backup", PACKAGE + type, before, after);
        assertThat(new PatchedTestRun("failover/backup", PACKAGE + test).failureOf(method, bug, directory))
                .contains("Assertion");
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '#', commentCharacter = '`', textBlock = """
            BackupPlace # PlaceOwner.take(root, cluster); # root.prefix(); # the clusters in the place
            PlaceNote # millis > nowMillis # false # a restore has lost its backup
            ShardExtent # !hasState && files.isEmpty() # true # neither its cluster nor a backup
            StoredPiece # listing.countBelow(path) >= objects # true # it is missing
            """)
    void theSimulationCatchesTheBug(String type, String before, String after, String failure, @TempDir Path directory)
            throws IOException, InterruptedException {
        Patch bug = Patch.ofMain("failover/backup", PACKAGE + type, before, after);
        assertThat(new PatchedTestRun("failover/backup", PACKAGE + "BackupSimulationTest")
                        .failureOf("everyBackupThatIsListedAsGoodRestoresAndNoLastCopyExpires", bug, directory))
                .contains(failure);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '#', commentCharacter = '`', textBlock = """
            memo.write(new Claim(id, number)); # new Claim(id, number).number(); # aSuccessorLeavesExactlyOneWholeBackupWhateverTheEarlierRunnerDoes
            !place.isCommitted(earlier.get(), id) # false # anAbortLeavesNoBackupOrIsRefused
            """)
    void aRunnerThatIsNotFencedIsCaught(String before, String after, String method, @TempDir Path directory)
            throws IOException, InterruptedException {
        Patch bug = Patch.ofMain("failover/backup", PACKAGE + "BackupProcedure", before, after);
        assertThat(new PatchedTestRun("failover/backup", PACKAGE + "BackupProcedureTest")
                        .failureOf(method, bug, directory))
                .contains("the backups after call");
    }
}
