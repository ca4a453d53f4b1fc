package io.quorate.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.simulation.PatchedBuild.Patch;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The tests of messages between shards, unchanged, must fail with each planted bug. */
@Tag("chaos")
class PlantedMessageBugsTest {
    private static final String RANDOM = "eachMessageIsAppliedOnceAndInTheOrderOfItsPair";

    private static final String GOING_BACK = "afterShardsGoBackEachMessageIsAppliedOnceOrIsListed";

    private static final String RECOVERY = "afterARecoveryWithUncommittedEntriesEachMessageIsAppliedOnceOrIsListed";

    private static final String FORGETFUL = "whatARecoveryKeepsIsAppliedOnceWhateverTheReceiverForgetsOrRestores";

    private static final String ELECTIONS = "withManyElectionsAndUpgradesEachMessageIsAppliedOnceOrIsListed";

    private static final List<String> TEST_CLASSES =
            List.of("MessageDeliveryTest", "GoingBackTest", "ForkedMessagesTest", "EpochOriginsTest");

    enum PlantedBug {
        A_REPEAT_IS_APPLIED(RANDOM, "messages.MessageReceiver", "!marks.isRepeat(message, routingKey)", "true"),
        THE_HALVES_SHARE_AN_ORIGIN(
                RANDOM, "messages.MessageQueue", "old.timeline() == timeline && old.epoch().equals(epoch)", "true"),
        A_LANE_SKIPS_WHAT_HAS_FAILED(
                RANDOM,
                "courier.Lane",
                "emptyAtLsn = -1;\n        if (isTooLarge",
                "after = batch.last();\n        if (isTooLarge"),
        A_MARK_IGNORES_THE_TIME(
                "aSenderThatStartsOnAnOldImageOfItsDiskLosesNoNewMessage",
                "wire.Counts",
                "comparingLong(Position::sentMillis).thenComparing(",
                "comparing("),
        A_MARK_COVERS_ALL_KEYS(
                "aKeyThatMovesToAnotherReceiverGetsItsOlderMessages",
                "messages.Marks",
                "computeIfAbsent(mark.keys(), MessageSender::decodeKeys)",
                "computeIfAbsent(mark.keys(), any -> key -> true)"),
        A_BATCH_HIDES_A_GAP(GOING_BACK, "messages.MessageReceiver", "marks.hasGapBefore(batch)", "false"),
        AN_IDLE_RECEIVER_IS_NOT_REFILLED(GOING_BACK, "messages.SenderChannels", "(lacks ? lacking : left)", "left"),
        UNDONE_MESSAGES_ARE_NOT_NAMED(GOING_BACK, "messages.RouteAudit", "if (ahead.isEmpty())", "if (ahead != null)"),
        AN_UNCOMMITTED_MESSAGE_KEEPS_ITS_ORIGIN(
                RECOVERY, "messages.ForkedMessages", "covered.add(message);", "covered.clear();"),
        AN_APPLIED_MESSAGE_GETS_A_NEW_ORIGIN(RECOVERY, "messages.ForkedMessages", "!had.contains(position)", "true"),
        AN_UNCOMMITTED_MESSAGE_HIDES_UNDONE_ONES(
                RECOVERY, "courier.ForkCheck", "position.isAfter(common)).count()", "false).count()"),
        ONLY_THE_FIRST_ROUND_FINDS_A_FORK(
                "anIdleLaneFindsAReceiverThatHasGoneBackToBeforeTheRepairOfAFork",
                "courier.ForkCheck",
                "!first && last.isAfter(sent)",
                "!first"),
        A_LATER_MESSAGE_KEEPS_ITS_ORIGIN(
                "keptMessagesHideNoUndoneOnesFromAReceiverThatGoesBackDuringTheRepair",
                "messages.ForkedMessages",
                "later.add(message);",
                "later.clear();"),
        THE_AUDIT_KNOWS_NO_BRANCH(
                "aSenderThatGoesBackToBeforeTheRepairOfAForkStillHasItsMessages",
                "messages.RouteAudit",
                "mark.named().isPresent()",
                "false"),
        THE_AUDIT_TRUSTS_EVERY_BRANCH(
                "restoresAfterARecoveryRepeatAKeptMessageOnlyIfItWasRelabelledAndThenListIt",
                "messages.RouteAudit",
                "mark.named().isPresent()",
                "true"),
        A_FIRST_BATCH_HIDES_UNDONE_MESSAGES(
                "anImageFromBeforeTheFirstMessageToAReceiverHidesNoUndoneOnes",
                "messages.MessageMarks",
                "batch.before().isEmpty()",
                "false"),
        A_REWIND_ADOPTS_ANOTHER_HISTORY(
                "undoneMessagesAreListedAgainIfTheReceiverGoesBackToBeforeItListedThem",
                "messages.SenderChannels",
                "mark.last().isAfter(last.last())",
                "false"),
        THE_JOURNAL_CLAIMS_UNCOUNTED_MESSAGES(
                "aMessageThatWasAppliedBeforeTheReceiversUpgradeIsNotAppliedAgain",
                "messages.MessageJournal",
                "sentMillis > head.forgottenMillis()",
                "false"),
        A_JOURNAL_SHRINKS_WHEN_A_PEER_RETURNS(
                "aRecoveryAfterDaysStillFindsTheReceiversJournal",
                "courier.CountRounds",
                "lane.isSteady(nowMillis)",
                "true"),
        AN_UNDECIDED_MESSAGE_IS_NOT_REPORTED(
                "aRecoveryFromBeforeTheFoldedOriginsReportsWhatItCannotDecide",
                "courier.UndecidedMessages",
                "times.getCount() == 0",
                "true"),
        TWO_EPOCHS_SHARE_AN_ORIGIN(FORGETFUL, "messages.MessageQueue", "old.epoch().equals(epoch)", "true"),
        A_FOLDED_MARK_IS_IGNORED(ELECTIONS, "messages.Marks", "reach(folded(origin), position, routingKey)", "false"),
        A_FOLDED_ORIGIN_IS_TAKEN_FOR_UNDONE(
                "aQuietReceiverListsNothingAfterItsSenderHasFoldedItsOrigin",
                "messages.SentPositions",
                "own.max(byOrigin.getOrDefault(series, Position.NONE))",
                "own"),
        A_SPLIT_FORGETS_AN_ORIGIN(
                RANDOM,
                "messages.MessageQueue",
                "old.last().ifPresent(last -> noteLast(transaction, old.origin(), last));",
                "");

        private final String test;
        private final Patch patch;

        PlantedBug(String test, String className, String before, String after) {
            this.test = test;
            this.patch = Patch.ofMain("state-machine/tables", "io.quorate.tables." + className, before, after);
        }
    }

    private static String classOf(String method) throws ClassNotFoundException {
        for (String simpleName : TEST_CLASSES) {
            Class<?> type = Class.forName("io.quorate.tests.tables." + simpleName);
            if (Stream.of(type.getDeclaredMethods())
                    .anyMatch(each -> each.getName().equals(method))) {
                return type.getName();
            }
        }
        throw new IllegalArgumentException("no test is named " + method);
    }

    @ParameterizedTest
    @EnumSource
    void theSimulationFailsWithTheBug(PlantedBug bug, @TempDir Path directory) throws Exception {
        PatchedTestRun run = new PatchedTestRun("tests", classOf(bug.test));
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
