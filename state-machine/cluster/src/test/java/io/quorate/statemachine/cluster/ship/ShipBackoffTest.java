package io.quorate.statemachine.cluster.ship;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LongSummaryStatistics;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How long senders pause between attempts. */
class ShipBackoffTest {
    private static LongSummaryStatistics pausesMillis(int earlierFailures) {
        Random random = new Random(1);
        return LongStream.generate(() -> StandbyShippers.BACKOFF.pause(earlierFailures, random) / 1_000_000)
                .limit(1000)
                .summaryStatistics();
    }

    @ParameterizedTest
    @CsvSource({"0,100", "1,200", "6,6400", "7,10000", "40,10000", "64,10000", "2147483647,10000"})
    void pausesDoubleUpToTenSecondsAndAreSpreadOverTheirUpperHalf(int earlierFailures, long fullMillis) {
        LongSummaryStatistics pauses = pausesMillis(earlierFailures);
        assertThat(pauses.getMin()).isBetween(fullMillis / 2, fullMillis * 6 / 10);
        assertThat(pauses.getMax()).isBetween(fullMillis * 9 / 10, fullMillis);
    }

    @Test
    void aStandbyThatAnswersIsNotLeftAloneForTwoSeconds() {
        assertThat(pausesMillis(StandbyShipper.MOST_COUNTED_WHERE_GREETED - 1).getMax())
                .isLessThan(2000);
    }
}
