package io.quorate.statemachine.store.own;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class DigestBackoffTest {
    private final DigestBackoff backoff = new DigestBackoff();

    private void measure(long millis) {
        backoff.measured(-Duration.ofMillis(millis).toNanos(), 0);
    }

    @Test
    void aNoticeableDigestIsFollowedByALongRest() {
        assertThat(backoff.allows(0)).isTrue();
        measure(360);
        assertThat(backoff.allows(Duration.ofMinutes(59).toNanos())).isFalse();
        assertThat(backoff.allows(Duration.ofMinutes(60).toNanos())).isTrue();
        assertThat(backoff.suspendedBy()).isEmpty();
    }

    @Test
    void aSlowDigestSuspendsComparisonsUntilAnotherIsQuick() {
        measure(5000);
        assertThat(backoff.allows(Duration.ofDays(1000).toNanos())).isFalse();
        assertThat(backoff.suspendedBy()).contains(Duration.ofSeconds(5));
        measure(100);
        assertThat(backoff.allows(0)).isTrue();
        assertThat(backoff.suspendedBy()).isEmpty();
    }
}
