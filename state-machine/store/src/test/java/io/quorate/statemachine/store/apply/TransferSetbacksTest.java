package io.quorate.statemachine.store.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransferSetbacksTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    @ParameterizedTest
    @CsvSource({"true, no room", "false, written faster"})
    void theReasonShowsForAsLongAsTransfersFollowEachOther(boolean cutForRoom, String reason) {
        TransferSetbacks setbacks = new TransferSetbacks();
        assertThat(setbacks.problem(() -> 500, cutForRoom, 0)).isEmpty();
        setbacks.sending(40, 0);
        assertThat(setbacks.problem(() -> 41, cutForRoom, SECOND)).isEmpty();
        assertThat(setbacks.problem(() -> 42, cutForRoom, SECOND).orElseThrow()).contains(reason);

        setbacks.sending(90, 20 * SECOND);
        assertThat(setbacks.problem(() -> 42, cutForRoom, 21 * SECOND).orElseThrow())
                .contains(reason);
        assertThat(setbacks.problem(() -> 500, cutForRoom, 30 * SECOND))
                .as("once the member has caught up")
                .isEmpty();

        setbacks.sending(600, 100 * SECOND);
        assertThat(setbacks.problem(() -> 500, cutForRoom, 100 * SECOND))
                .as("a later transfer")
                .isEmpty();
    }
}
