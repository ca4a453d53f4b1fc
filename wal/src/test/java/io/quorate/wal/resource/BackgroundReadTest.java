package io.quorate.wal.resource;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BackgroundReadTest {
    @Test
    void aBusyNodeComparesAtAnEighthOfTheRate() {
        assertThat(BackgroundRead.COMPARISON.timeFor(1 << 20)).hasMillis(250);
        assertThat(BackgroundRead.COMPARISON.bytesPerSecond(true)).isEqualTo(512 << 10);
    }

    @Test
    void onlyChecksThatRepeatGiveWay() {
        assertThat(BackgroundRead.values())
                .filteredOn(read -> read.bytesPerSecond(true) < read.bytesPerSecond(false))
                .containsExactly(BackgroundRead.COMPARISON, BackgroundRead.SCRUB, BackgroundRead.OLD_BACKUP);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "ARCHIVE_ON_AVERAGE")
    void aPassOverALargeStateEndsWithinDaysOnANodeThatIsAlwaysBusy(BackgroundRead read) {
        long bytes = 100L << 30;

        assertThat(Duration.ofNanos(RateLimiter.nanosFor(bytes, read.bytesPerSecond(true))))
                .isBetween(Duration.ofSeconds(bytes / read.bytesPerSecond(false)), Duration.ofDays(3));
    }
}
