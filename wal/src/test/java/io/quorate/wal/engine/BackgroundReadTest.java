package io.quorate.wal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BackgroundReadTest {
    @Test
    void aBusyNodeComparesAtAnEighthOfTheRate() {
        assertThat(BackgroundRead.COMPARISON.pauseMillis(1 << 20, false)).isEqualTo(250);
        assertThat(BackgroundRead.COMPARISON.pauseMillis(1 << 20, true)).isEqualTo(2000);
    }

    @Test
    void onlyChecksThatRepeatGiveWay() {
        assertThat(BackgroundRead.values())
                .filteredOn(read -> read.bytesPerSecond(true) < read.bytesPerSecond(false))
                .containsExactly(BackgroundRead.COMPARISON, BackgroundRead.SCRUB, BackgroundRead.OLD_BACKUP);
    }

    @ParameterizedTest
    @EnumSource
    void aPassOverALargeStateEndsWithinDaysOnANodeThatIsAlwaysBusy(BackgroundRead read) {
        long bytes = 100L << 30;

        assertThat(Duration.ofNanos(read.pauseNanos(bytes, true)))
                .isBetween(Duration.ofSeconds(bytes / read.bytesPerSecond(false)), Duration.ofDays(3));
    }
}
