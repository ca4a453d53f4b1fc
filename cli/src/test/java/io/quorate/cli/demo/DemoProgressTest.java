package io.quorate.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DemoProgressTest {
    private final List<String> lines = new ArrayList<>();
    private long nanos;
    private int entries;

    private DemoProgress feeding(Optional<Duration> limit) {
        DemoProgress watch = new DemoProgress(limit, lines::add, () -> nanos);
        watch.start();
        watch.follow(() -> entries + " entries");
        watch.step("feeding");
        return watch;
    }

    private Optional<String> twoMinutesLater(DemoProgress watch) {
        nanos += Duration.ofMinutes(2).toNanos();
        return watch.check();
    }

    @Test
    void aSlowRunContinuesAndShowsItsProgress() {
        DemoProgress watch = feeding(Optional.empty());
        for (entries = 1; entries <= 30; entries++) {
            assertThat(twoMinutesLater(watch)).isEmpty();
        }
        assertThat(lines).hasSize(31).startsWith("feeding").endsWith("  running for 3600 s, with 30 entries");
        for (int page = 0; page < 5; page++) {
            watch.detail("page " + page);
            assertThat(twoMinutesLater(watch)).isEmpty();
        }
    }

    @Test
    void aRunThatOnlyRepeatsItselfIsGivenUp() {
        DemoProgress watch = feeding(Optional.empty());
        watch.detail("n4 has applied 7");
        watch.check();
        assertThat(twoMinutesLater(watch)).isEmpty();
        watch.step("feeding");
        watch.detail("n4 has applied 7");
        assertThat(twoMinutesLater(watch).orElseThrow())
                .startsWith("no progress for 3m: it was at 'feeding' (n4 has applied 7), with 0 entries");
    }

    @Test
    void aGivenLimitHoldsWhateverTheProgress() {
        DemoProgress watch = feeding(Optional.of(Duration.ofMinutes(7)));
        for (int i = 0; i < 3; i++) {
            assertThat(twoMinutesLater(watch)).isEmpty();
        }
        entries++;
        assertThat(twoMinutesLater(watch).orElseThrow()).startsWith("not done within 7m");
    }
}
