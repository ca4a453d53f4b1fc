package io.quorate.tests.sequences;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ShrinkerTest {
    private static final List<OperatorStep> FAILING =
            OperatorStep.parseAll("init 3 3; status; stop a1; swap; stop a2; status; swap; recover a1; status");

    @Test
    void onlyTheFirstStepAndThoseThatTheFailureNeedsRemain() {
        List<OperatorStep> needed = OperatorStep.parseAll("stop a1; recover a1");

        List<OperatorStep> shrunk = Shrinker.shrink(
                FAILING, steps -> Optional.of(steps).filter(kept -> kept.containsAll(needed)), () -> true);

        assertThat(OperatorStep.format(shrunk)).isEqualTo("init 3 3; stop a1; recover a1");
    }

    @Test
    void aFailureThatDoesNotRepeatKeepsAllItsSteps() {
        assertThat(Shrinker.shrink(FAILING, steps -> Optional.empty(), () -> true))
                .isEqualTo(FAILING);
    }

    @Test
    void noTrialBeginsAfterTheTimeIsUp() {
        assertThat(Shrinker.shrink(FAILING, Optional::of, () -> false)).isEqualTo(FAILING);
    }
}
