package io.quorate.statemachine.node.ops;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.UUID;
import org.junit.jupiter.api.Test;

class HoldBudgetTest {
    private final HoldBudget budget = new HoldBudget();

    @Test
    void aCallerThatNeverReleasesHoldsATenthOfTheTime() {
        long heldMillis = 0;
        for (long now = 0; now < 600_000; now += 50) {
            long granted = budget.grant(new UUID(0, now), 60_000, now);
            assertThat(granted).isIn(0L, HoldBudget.MAX_HOLD_MILLIS);
            heldMillis += granted;
        }
        assertThat(heldMillis).isBetween(60_000L, 60_000 + HoldBudget.BURST_MILLIS);
    }

    @Test
    void anExportEverySecondIsAlwaysHeldAndIsReleasedOnce() {
        for (long now = 0; now < 600_000; now += 1000) {
            UUID id = new UUID(0, now);
            assertThat(budget.grant(id, 1500, now)).isEqualTo(1500);
            budget.refund(budget.take(id).orElseThrow(), now + 40);
            assertThat(budget.take(id)).isEmpty();
        }
    }
}
