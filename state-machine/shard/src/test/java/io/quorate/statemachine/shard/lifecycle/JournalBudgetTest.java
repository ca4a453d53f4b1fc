package io.quorate.statemachine.shard.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class JournalBudgetTest {
    private static final long MIB = 1 << 20;

    @Test
    void replicasThatFitIntoTheBudgetHaveNoLimit() {
        assertThat(JournalBudget.limitBytes(List.of(100 * MIB, 200 * MIB), 1800 * MIB))
                .isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void theJournalsOfAllReplicasShareASixthOfTheSpareSpace() {
        assertThat(JournalBudget.limitBytes(Collections.nCopies(50, 1000 * MIB), 6000 * MIB))
                .isEqualTo(10 * MIB);
    }

    @Test
    void smallReplicasLeaveTheirShareToABusyOne() {
        assertThat(JournalBudget.limitBytes(List.of(MIB, 5000 * MIB, MIB), 1812 * MIB))
                .isEqualTo(150 * MIB);
    }

    @Test
    void aFullDiskKeepsTheNewestMessages() {
        assertThat(JournalBudget.limitBytes(List.of(500 * MIB), -100 * MIB)).isEqualTo(JournalBudget.LEAST_BYTES / 2);
    }
}
