package io.quorate.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.simulation.PatchedBuild.Patch;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each case plants a bug in the split or the switchover, and expects their simulation to report the rule that it breaks. */
@Tag("chaos")
class PlantedHandOverBugsTest {
    private static final String PACKAGE = "io.quorate.failover.operations.handover.";
    private static final PatchedTestRun SIMULATION =
            new PatchedTestRun("failover/operations", PACKAGE + "HandOverSimulationTest");

    private static final PatchedTestRun OPERATIONS =
            new PatchedTestRun("failover/operations", PACKAGE + "OperationSimulationTest");

    private static final String RANDOM = "theRulesHoldUnderRandomFaults";
    private static final String OVERTAKEN = "theRulesHoldIfAnotherCommandAbortsAtAnyCall";

    @TempDir
    private Path directory;

    @Test
    void aSplitThatSealsWithoutStoppingWritesFirstIsCaught() throws Exception {
        assertThat(failureWith(
                        RANDOM,
                        "ShardSplit",
                        "source.demote(before)), read(() -> { LogState last = source.checkedState(); if (!last.standby())",
                        "NOTHING), read(() -> { LogState last = source.checkedState(); if (false)"))
                .contains("NO_SILENT_LOSS");
    }

    @Test
    void aSplitThatPromotesItsHalvesWithoutASealIsCaught() throws Exception {
        assertThat(failureWith(OVERTAKEN, "ShardSplit", "Optional.of(true)", "Optional.of(false)"))
                .contains("ONE_WRITABLE_SIDE");
    }

    @Test
    void halvesThatInheritNoArchiveAreCaught() throws Exception {
        assertThat(failureWith(
                        RANDOM,
                        "ShardSplit",
                        "half.id, inherited, last.featureLevel()",
                        "half.id, List.of(), last.featureLevel()"))
                .contains("HEALTHY_MEANS_HEALTHY", "has lost its archive");
    }

    @Test
    void anAbortThatRemovesTheHalvesOfALaterSplitIsCaught() throws Exception {
        assertThat(failureWith(OVERTAKEN, "SplitAbort", "Optional.of(shard.groupId())", "Optional.empty()"))
                .contains("LAST_COPY_IS_KEPT");
    }

    @Test
    void aSealedShardWhoseLostHalfIsNotCreatedAgainIsCaught() throws Exception {
        assertThat(failureWith(RANDOM, "ShardSplit", "refill(leader, before)", "NOTHING"))
                .contains("THERE_IS_A_WAY_ON");
    }

    @Test
    void aLateReleaseOfTheNewPrimarysArbiterIsCaught() throws Exception {
        assertThat(failureWith(
                        "aProcedureFinishesWithoutAnOperatorAfterAFaultAtAnyCall",
                        "StandbySwitchover",
                        "removeArbiter(standby.id, timeline)",
                        "removeArbiter(standby.id, Integer.MAX_VALUE)"))
                .contains("HEALTHY_MEANS_HEALTHY", "has lost its arbiter");
    }

    @ParameterizedTest(name = "{3}")
    @CsvSource(delimiter = '#', commentCharacter = '`', textBlock = """
            ShardLeader # !Thread.interrupted() # true # anInterruptDoesNotLeaveADemotionUnderWay
            StandbySwitchover # && hasCommittedOwnPlan() # && false # aNewAttemptDoesNotOverrideAnOperatorsPromotion
            """)
    void aBugThatOnlyARunnerMeetsIsCaught(String className, String before, String after, String test) throws Exception {
        Patch bug = Patch.ofMain("failover/operations", PACKAGE + className, before, after);

        assertThat(new PatchedTestRun("failover/operations", PACKAGE + "UnattendedSwitchoverTest")
                        .failureOf(test, bug, directory))
                .contains("Assertion");
    }

    /**
     * The five rules, the runner's own two, and each condition that keeps a late change from taking effect. With the first bug, a write
     * just before the seal is lost, or else it reaches a half, which can then not be promoted. The seeds decide which comes first.
     */
    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '#', commentCharacter = '`', textBlock = """
            operations.handover.ShardSplit # source.demote(before)), read(() -> { LogState last = source.checkedState(); if (!last.standby()) # NOTHING), read(() -> { LogState last = source.checkedState(); if (false) # NO_SILENT_LOSS|(?s)THERE_IS_A_WAY_ON.*ends with another entry
            operations.handover.ShardSplit # inherited, last.featureLevel() # inherited, 9 # ONE_WRITABLE_SIDE
            operations.handover.SplitAbort # ifUnsealed(source::cancelDemotion) # NOTHING # takes no writes
            operations.handover.StandbySwitchover # confirmAfter(primary.state(), primary::cancelDemotion) # NOTHING # takes no writes
            operations.handover.ShardSplit # creation(half.id, leader).asHalfOf(plan.get()) # creation(half.id, leader) # an aborted split has left
            operations.handover.SplitAbort # Optional.of(shard.groupId()) # Optional.empty() # LAST_COPY_IS_KEPT
            operations.handover.ShardSplit # refill(leader, before) # NOTHING # THERE_IS_A_WAY_ON
            procedure.ProcedureRunner # intent.claim() == claim && # true && # ONE_RUNNER
            procedure.IntentRules # other.holds(lock) # false # ONE_RUNNER
            procedure.ProcedureRunner # claim > 1 || procedures.mayHaveChanged() # procedures.mayHaveChanged() # TRUE_OUTCOME
            """)
    void aBugIsCaughtUnderTheRunner(String className, String before, String after, String report) throws Exception {
        Patch bug = Patch.ofMain(
                className.startsWith("procedure.") ? "failover/procedure" : "failover/operations",
                "io.quorate.failover." + className,
                before,
                after);

        assertThat(OPERATIONS.failureOf(RANDOM, bug, directory)).containsPattern(report);
    }

    @Test
    void aSplitThatIgnoresTheLockOfAMoveIsCaught() throws Exception {
        Patch bug = Patch.ofMain(
                "failover/procedure",
                "io.quorate.failover.procedure.IntentRules",
                "other.holds(lock)",
                "other.locks().contains(lock)");

        assertThat(new PatchedTestRun("failover/operations", PACKAGE + "EvacuationSimulationTest")
                        .failureOf(RANDOM, bug, directory))
                .contains("ONE_RUNNER", "while orders moves");
    }

    @Test
    void aSuccessorThatGivesUpAfterALateChangeIsCaught() throws Exception {
        Patch bug = Patch.ofMain(
                "failover/procedure",
                "io.quorate.failover.procedure.ProcedureRunner",
                "mayBeOvertaken(e) &&",
                "false &&");

        assertThat(OPERATIONS.failureOf(
                        "anOperationFinishesWithoutAnOperatorIfItsLeaderChangesAtAnyCall", bug, directory))
                .contains("error=CHANGED");
    }

    private String failureWith(String test, String className, String before, String after) throws Exception {
        Patch bug = Patch.ofMain("failover/operations", PACKAGE + className, before, after);
        return SIMULATION.failureOf(test, bug, directory);
    }
}
