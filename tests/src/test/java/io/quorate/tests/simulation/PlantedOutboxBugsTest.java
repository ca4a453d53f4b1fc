package io.quorate.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.simulation.PatchedBuild.Patch;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The tests of leases and of captured tables, unchanged, must fail with each planted bug. */
@Tag("chaos")
class PlantedOutboxBugsTest {
    private static final String CLUSTER =
            "WorkQueueClusterTest#eachEventIsHandledInOrderUnderOneLeaseAndTheFailingOnesAreSetAside";
    private static final String COPY = "CapturedCopyTest#theCopyEndsEqualToTheTable";
    private static final String GOING_BACK = "CaptureGoingBackTest#theCopyEndsEqualToTheTable";

    enum PlantedBug {
        A_LEASE_ENDS_AT_ONCE(
                CLUSTER,
                "outbox.Leases",
                "return nowMillis + leaseMillis + KeyHold.pauseMillis(earlierFailures + 1, random);",
                "return nowMillis;"),
        A_CLAIM_TAKES_A_LEASED_KEY(
                "LeaseTest#aClaimOfAnOutdatedPageIsDenied",
                "outbox.Leases",
                "hold.isPresent() && hold.get().freeAtMillis() > nowMillis",
                "false"),
        A_FORMER_CONSUMER_ENDS_THE_LEASE(
                "LeaseTest#aConsumerThatHasLostItsLeaseCannotFreeTheKey",
                "outbox.KeyHold",
                "lease != 0 && lease == otherLease",
                "lease != 0"),
        A_PARTIAL_ACKNOWLEDGEMENT_FREES_THE_KEY(
                "LeaseTest#aKeyGoesToOneConsumerUntilThatHasAcknowledgedAllItsEvents",
                "outbox.Leases",
                "if (!open.isEmpty())",
                "if (false)"),
        A_DELETION_IS_NOT_CAPTURED(COPY, "outbox.Captures", "if (before.equals(after))", "if (after.isEmpty())"),
        A_BACKFILL_BEGINS_NO_PASS(COPY, "outbox.Captures", "if (isNew || backfilled)", "if (isNew)"),
        A_PASS_SKIPS_THE_ROW_AT_WHICH_IT_PAUSES(
                COPY,
                "outbox.Captures",
                "next = Optional.of(row.key());",
                "next = Optional.of(TupleWriter.endOf(row.key()));"),
        A_SET_ASIDE_CHANGE_COMES_AGAIN_AS_IT_WAS(
                COPY, "outbox.SetAsideEvents", "if (outbox.source().isPresent())", "if (false)"),
        A_RESTORE_GOES_UNNOTICED(
                GOING_BACK, "outbox.Captures", "|| state.renumbering() != renumbering.orElse(state.renumbering())", ""),
        A_MOVED_ROW_CAUSES_NO_RESET(
                "CaptureEditsTest#aRowThatAConstructorMovesLeavesItsOldKey",
                "StoredTable",
                "captures.forEach(outbox -> Captures.requireReset(outbox, transaction));",
                "");

        private final String[] test;
        private final Patch patch;

        PlantedBug(String test, String className, String before, String after) {
            this.test = test.split("#");
            this.patch = Patch.ofMain("state-machine/tables", "io.quorate.tables." + className, before, after);
        }
    }

    @ParameterizedTest
    @EnumSource
    void theTestFailsWithTheBug(PlantedBug bug, @TempDir Path directory) throws Exception {
        PatchedTestRun run = new PatchedTestRun("tests", "io.quorate.tests.tables." + bug.test[0]);

        assertThat(run.failureOf(bug.test[1], bug.patch, directory)).containsPattern("Assertion(Failed)?Error");
    }
}
