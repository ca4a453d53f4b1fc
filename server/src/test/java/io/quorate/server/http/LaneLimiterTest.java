package io.quorate.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LaneLimiterTest {
    private final AtomicLong nanos = new AtomicLong();
    private final LaneLimiter limiter = new LaneLimiter(Lane.ADMIN, nanos::get);

    private void assertAdmitsExactly(int requests, String caller) {
        for (int i = 0; i < requests; i++) {
            limiter.enter(caller);
        }
        assertThatThrownBy(() -> limiter.enter(caller)).isInstanceOfSatisfying(HttpProblem.class, problem -> {
            assertThat(problem.reply(true, Optional.empty()).status()).isEqualTo(429);
            assertThat(problem.reply(true, Optional.empty()).headers()).containsEntry("Retry-After", "1");
        });
    }

    @Test
    void eachCallerHasABurstAndThenItsRate() {
        int burst = LaneLimiter.BURST_SECONDS * Lane.ADMIN.maxPerSecond;
        assertAdmitsExactly(burst, "ann");
        assertAdmitsExactly(burst, "bob");
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
        assertAdmitsExactly(Lane.ADMIN.maxPerSecond, "ann");
        nanos.addAndGet(TimeUnit.HOURS.toNanos(1));
        assertAdmitsExactly(burst, "ann");
    }
}
