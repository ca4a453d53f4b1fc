package io.quorate.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.simulation.PatchedBuild.Patch;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The tests of a shard's keys and revisions, unchanged, must fail with each planted bug. */
@Tag("integration")
class PlantedKeyAndRevisionBugsTest {
    private static final String KEYS = "io.quorate.tests.apply.HalfKeysTest";
    private static final String TRIM = "io.quorate.tests.apply.HalfApplicationTest";
    private static final String NUMBERS = "io.quorate.tests.apply.TimelineNumbersTest";

    enum PlantedBug {
        CONDITIONS_READ_ANY_KEY(
                KEYS,
                "aHalfRefusesTheOtherHalfsKeysAlsoAfterARestoreAndARecovery",
                inShard(
                        "KvOwnership",
                        "transaction.conditions().stream()",
                        "transaction.conditions().stream().limit(0)")),
        A_SPLIT_FORGETS_THE_ONE_BEFORE(
                KEYS,
                "afterTwoSplitsEachKeyIsInExactlyOneShard",
                inWal(
                        "ship.OwnedKeys",
                        "Stream.concat(withoutClaim().rules.stream(), Stream.of(rule))",
                        "Stream.of(rule)")),
        KEYS_GO_AT_THE_PROMOTION(
                KEYS,
                "aSecondSplitStopsTheDropThatItsHalvesInherit",
                inWal("ship.OwnedKeys", "toList(), Stage.KEPT)", "toList(), Stage.DROPPING)")),
        NEW_ROUTES_SHOW_OLD_VALUES(
                KEYS,
                "newRoutesNeverShowTheOldValuesOfAnotherShard",
                inShard(
                        "StoredOwnedKeys",
                        "return ApplyResult.refusal(\"the shard still has keys of an earlier split, which must be dropped first\");",
                        "")),
        A_BUILD_WITHOUT_TRIM_GOES_ON(
                TRIM,
                "aBuildWithoutTheHookHaltsInsteadOfKeepingWhatOthersDrop",
                inShard("StoredOwnedKeys", "!canTrim(application, version)", "false")),
        LISTENERS_HEAR_THE_PARENT(
                TRIM,
                "listenersOfAHalfGetOneGapForItsParentsEntriesAndThoseOfAStandbyHearThem",
                inShard("ReplicaStateMachine", "sequencer.isInheriting()", "false")),
        A_RETRY_IS_NOT_RECOGNISED(
                TRIM,
                "aRepeatIsRecognisedByItsSessionOrItsKey",
                inShard("StoredRepeats", "sessions.remembers(record)", "false")),
        A_REJECTED_COMMAND_OUTLIVES_ITS_KEY(
                "io.quorate.tests.tables.CallFormsTest",
                "aDeclinedCallIsNotAppliedIfItsKeyExpiresAfterTheCheck",
                inShard("StoredRepeats", "record.keyDigest().isEmpty()", "true")),
        EVERY_RESTORE_JUMPS_ALIKE(
                NUMBERS,
                "noVersionIsUsedAgainByTwoRestoresOfOneBackupWhateverTheClockShows",
                inWal("ship.Numbering", "long clock = stamp.clockMicros();", "long clock = 0;")),
        A_STANDBY_MISSES_THE_RECOVERY(
                NUMBERS,
                "aStandbyThatFollowsAcrossARecoveryGivesTheSameVersions",
                inWal("apply.BatchSequencer", "shipped.steps()", "List.of()")),
        THE_CLOCK_IS_TRUSTED(
                NUMBERS,
                "aSplitKeepsTheVersionsAndEveryTimelineRaisesTheEpoch",
                inWal("ship.Numbering", "clock > floor &&", ""));

        private final PatchedTestRun run;
        private final String test;
        private final Patch patch;

        PlantedBug(String className, String test, Patch patch) {
            this.run = new PatchedTestRun("tests", className);
            this.test = test;
            this.patch = patch;
        }
    }

    private static Patch inWal(String className, String before, String after) {
        return Patch.ofMain("wal", "io.quorate.wal." + className, before, after);
    }

    private static Patch inShard(String className, String before, String after) {
        return Patch.ofMain("state-machine/store", "io.quorate.statemachine.store.replica." + className, before, after);
    }

    @ParameterizedTest
    @EnumSource
    void aTestFailsWithTheBug(PlantedBug bug, @TempDir Path directory) throws Exception {
        assertThat(bug.run.failureOf(bug.test, bug.patch, directory)).containsPattern("Assertion(Failed)?Error");
    }
}
