package io.quorate.statemachine.client.net.silence;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.net.silence.RenewalRule.Stage;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RenewalRuleTest {
    private final RenewalRule rule = new RenewalRule();

    /** A call times out in each second. */
    private List<Long> renewedAtSeconds(Stage stage, long from, long to) {
        return LongStream.range(from, to)
                .filter(second -> rule.renews(stage, second * 1_000_000_000))
                .boxed()
                .toList();
    }

    @Test
    void aHostThatAcceptsNoConnectionIsTriedAfterEachTimeout() {
        assertThat(renewedAtSeconds(Stage.UNCONNECTED, 0, 4)).containsExactly(0L, 1L, 2L, 3L);
    }

    @Test
    void eachHandshakeGetsTwiceAsLongAsTheOneBefore() {
        assertThat(renewedAtSeconds(Stage.HANDSHAKE, 0, 23)).containsExactly(0L, 2L, 6L, 14L, 22L);
    }

    @Test
    void aSlowNodeKeepsItsSecondConnectionUntilItsHostIsCutOff() {
        assertThat(renewedAtSeconds(Stage.ESTABLISHED, 0, 40)).containsExactly(0L, 30L);
        assertThat(renewedAtSeconds(Stage.UNCONNECTED, 40, 41)).containsExactly(40L);
    }
}
