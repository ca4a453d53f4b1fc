package io.quorate.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.simulation.PatchedBuild.Patch;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each case breaks one rule, and expects the test of that rule to fail at the assertion that states it. */
@Tag("chaos")
class PlantedFailoverBugsTest {
    private static final PatchedTestRun HEALTH =
            new PatchedTestRun("failover", "io.quorate.failover.detector.NodeDetectionTest");
    private static final PatchedTestRun ADDRESSES =
            new PatchedTestRun("state-machine/shard", "io.quorate.statemachine.shard.address.AddressExchangeTest");
    private static final PatchedTestRun RECOVERY =
            new PatchedTestRun("tests", "io.quorate.tests.node.SoleSurvivorTest");

    private static final PatchedTestRun SLEEPER = new PatchedTestRun("tests", "io.quorate.tests.node.SleepingNodeTest");
    private static final PatchedTestRun FACTS =
            new PatchedTestRun("state-machine/shard", "io.quorate.statemachine.shard.address.FactExchangeTest");

    @TempDir
    private Path directory;

    @Test
    void anObserverThatCountsItsOwnPauseIsCaught() throws Exception {
        Patch bug = inFailover("detector.ObserverClock", "step > LONGEST_STEP_TICKS * settings.tickMillis()", "false");
        assertThat(HEALTH.failureOf("aPausedObserverFailsButBlamesNoOtherNode", bug, directory))
                .contains("to be false");
    }

    @Test
    void aVerdictThatIgnoresOtherObserversIsCaught() throws Exception {
        Patch bug = inFailover("detector.NodeRules", "|| answersOthers(node)", "");
        assertThat(HEALTH.failureOf("aNodeThatAnswersOthersIsOnlyDegraded", bug, directory))
                .contains("FAILED SILENT");
    }

    @Test
    void aRecoveryTimeThatIgnoresRelapsesIsCaught() throws Exception {
        Patch bug = inFailover("detector.Hysteresis", "<< doublings", "");
        assertThat(HEALTH.failureOf("aFlappingLinkSettlesOnDegraded", bug, directory))
                .contains("DEGRADED");
    }

    @Test
    void anImageThatStartsBesideItsOriginalIsCaught() throws Exception {
        Patch bug =
                inStateMachine("shard", "shard.address.AddressExchange", "table.own().peer().equals(self)", "false");
        assertThat(ADDRESSES.failureOf("anImageThatReachesItsOriginalIsRefusedAndStoresNoMove", bug, directory))
                .contains("No value present");
    }

    @Test
    void aLateClaimThatUndoesAMoveIsCaught() throws Exception {
        Patch bug = inStateMachine(
                "shard",
                "shard.address.AddressBook",
                "claim.version() > known.version()",
                "claim.version() != known.version()");
        assertThat(ADDRESSES.failureOf("aNodeReturnsToItsFirstAddress", bug, directory))
                .contains("a late rumour");
    }

    @Test
    void aLostNodeThatIgnoresTheFactsIsCaught() throws Exception {
        Patch bug = inStateMachine(
                "shard", "shard.lifecycle.SoleProcess", "authority.facts().lost().contains(self)", "false");

        assertThat(SLEEPER.failureOf("shardsServeWithoutTheMetadataUntilTheirNodeIsDeclaredLost", bug, directory))
                .contains("the start of a lost node");
    }

    @Test
    void aReplicaThatIgnoresItsSuccessorIsCaught() throws Exception {
        Patch bug =
                inStateMachine("client", "client.authority.Ruling", "2 * former > replica.voters().size()", "false");

        assertThat(SLEEPER.failureOf("anImageServesNeitherMovedNorRecreatedShards", bug, directory))
                .contains("writes through the old seed");
    }

    @Test
    void aNodeThatIgnoresItsOwnPauseIsCaught() throws Exception {
        Patch bug = inStateMachine("shard", "shard.address.FactExchange", "survey(contacts);", "");

        assertThat(FACTS.failureOf("aNodeAsksTheOthersBeforeItServesAndAgainAfterAPause", bug, directory))
                .contains("after the pause");
    }

    @Test
    void aLostNodeThatForgetsItsFenceIsCaught() throws Exception {
        Patch bug = inStateMachine("shard", "shard.lifecycle.SoleProcess", "rememberIfLost(refused.get());", "");
        assertThat(RECOVERY.failureOf("aLostNodeCannotStartAgainEvenWithoutTheSurvivor", bug, directory))
                .contains("the start alone");
    }

    @Test
    void anOvertakenRecoveryThatContinuesIsCaught() throws Exception {
        Patch bug = inStateMachine(
                "node", "node.ops.RecoveryOperations", "!next.shard().equals(MetadataShard.ID)", "false");
        assertThat(RECOVERY.failureOf("aRunThatWasOvertakenIsRefused", bug, directory))
                .contains("the overtaken run");
    }

    private static Patch inFailover(String className, String before, String after) {
        return Patch.ofMain("failover", "io.quorate.failover." + className, before, after);
    }

    private static Patch inStateMachine(String module, String className, String before, String after) {
        return Patch.ofMain("state-machine/" + module, "io.quorate.statemachine." + className, before, after);
    }
}
