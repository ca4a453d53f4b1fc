package io.quorate.statemachine.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LogIndexBudgetTest {
    private final LogIndexBudget budget = new LogIndexBudget(100_000);

    @Test
    void logsWithinTheBudgetKeepEverything() {
        assertThat(budget.keptEntries(99_000, 1_000)).isGreaterThanOrEqualTo(99_000);
    }

    @Test
    void longLogsShareWhatShortOnesLeaveOfHalfTheBudget() {
        assertThat(budget.keptEntries(70_000, 0, 2_000, 30_000)).isEqualTo(24_000);
        assertThat(budget.keptEntries(100_001)).isEqualTo(50_000);
    }

    @Test
    void absentMembersMayTakeAlmostTwiceTheBudgetMore() {
        LogIndexBudget ofOneGibibyte = new LogIndexBudget(419_430);
        assertThat(ofOneGibibyte.keptForAbsent(1_150_000, 1_000_000, 100_000)).containsExactly(1_000_000, 100_000);
    }

    @Test
    void beyondThatTheLongestLogsKeepNothingForAbsentMembers() {
        assertThat(budget.keptForAbsent(196_000, 40_000, 60_000, 50_000)).containsExactly(40_000, 60_000, 50_000);
        assertThat(budget.keptForAbsent(196_001, 40_000, 60_000, 50_000)).containsExactly(40_000, 0, 50_000);
    }

    @Test
    void aSmallHeapKeepsNothingBeyondItsBudget() {
        assertThat(new LogIndexBudget(26_000).keptForAbsent(26_001, 20_000, 1)).containsExactly(0, 0);
    }

    @Test
    void transfersMayExceedTheBudgetButNotWithoutBound() {
        assertThat(budget.hasRoomForTransfers(300_000)).isTrue();
        assertThat(budget.hasRoomForTransfers(300_001)).isFalse();
    }
}
