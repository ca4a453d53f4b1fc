package io.quorate.statemachine.client.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SearchPaceTest {
    private final SearchPace pace = new SearchPace();

    @Test
    void aFewSearchesDoNotWait() {
        assertThat(LongStream.range(-50, 50).map(round -> pace.reserve(round * SearchPace.SPACING_NANOS, 0)))
                .containsOnly(0L);
    }

    @Test
    void manySearchesAreSpacedUpToALimit() {
        long[] waits =
                LongStream.range(0, 5000).map(search -> pace.reserve(0, 0)).toArray();

        assertThat(waits[100]).isEqualTo(100 * SearchPace.SPACING_NANOS);
        assertThat(waits[4999]).isEqualTo(2_000_000_000L);
        assertThat(pace.reserve(3_000_000_000L, 0)).isZero();
    }
}
