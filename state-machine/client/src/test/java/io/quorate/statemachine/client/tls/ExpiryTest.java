package io.quorate.statemachine.client.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExpiryTest {
    private static final Instant END = Instant.parse("2030-01-01T00:00:00Z");

    @ParameterizedTest
    @CsvSource({"P365D, P14D", "P10D, P2D", "PT1H, PT12M"})
    void theWarningStartsInTheLastFifthOfTheLifetimeAndTwoWeeksAheadAtMost(Duration lifetime, Duration notice) {
        Expiry expiry = new Expiry("certificate", END.minus(lifetime), END);
        assertThat(expiry.warning(END.minus(notice).minusSeconds(1))).isEmpty();
        assertThat(expiry.warning(END.minus(notice)).orElseThrow()).contains("certificate expires at " + END);
        assertThat(expiry.warning(END.plusSeconds(1)).orElseThrow()).contains("certificate expired at " + END);
    }
}
