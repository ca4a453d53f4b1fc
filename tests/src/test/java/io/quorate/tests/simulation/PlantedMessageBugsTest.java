package io.quorate.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.simulation.PatchedBuild.Patch;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The tests of messages between shards, unchanged, must fail with each planted bug. */
@Tag("chaos")
class PlantedMessageBugsTest {
    private static final String RANDOM = "eachMessageIsAppliedOnceAndInTheOrderOfItsPair";

    enum PlantedBug {
        A_REPEAT_IS_APPLIED(RANDOM, "MessageReceiver", "marks.store();", ""),
        THE_HALVES_SHARE_AN_ORIGIN(RANDOM, "MessageQueue", "old.timeline() == timeline", "true"),
        A_LANE_SKIPS_WHAT_HAS_FAILED(RANDOM, "Lane", "done.isEmpty() ? after :", "done.isEmpty() ? batch.last() :"),
        A_MARK_IGNORES_THE_TIME(
                "aSenderThatStartsOnAnOldImageOfItsDiskLosesNoNewMessage",
                "MessageMarks",
                "message.sentMillis() == sentMillis",
                "true"),
        A_MARK_COVERS_ALL_KEYS(
                "aKeyThatMovesToAnotherReceiverGetsItsOlderMessages",
                "MessageMarks",
                "computeIfAbsent(mark.keys(), MessageSender::decodeKeys)",
                "computeIfAbsent(mark.keys(), any -> key -> true)");

        private final String test;
        private final Patch patch;

        PlantedBug(String test, String className, String before, String after) {
            this.test = test;
            this.patch = Patch.ofMain("state-machine/tables", "io.quorate.tables." + className, before, after);
        }
    }

    @ParameterizedTest
    @EnumSource
    void theSimulationFailsWithTheBug(PlantedBug bug, @TempDir Path directory) throws Exception {
        PatchedTestRun run = new PatchedTestRun("tests", "io.quorate.tests.tables.MessageDeliveryTest");
        assertThat(run.failureOf(bug.test, bug.patch, directory)).containsPattern("Assertion(Failed)?Error");
    }

    @ParameterizedTest
    @EnumSource(names = {"A_REPEAT_IS_APPLIED", "THE_HALVES_SHARE_AN_ORIGIN"})
    void theBankHasWrongBalancesWithADuplicateOrALoss(PlantedBug bug, @TempDir Path directory) throws Exception {
        PatchedTestRun run = new PatchedTestRun("tests", "io.quorate.tests.tables.BankClusterTest");
        assertThat(run.failureOf("eachBalanceIsExactOnceTheMessagesHaveDrained", bug.patch, directory))
                .contains("the balances");
    }
}
