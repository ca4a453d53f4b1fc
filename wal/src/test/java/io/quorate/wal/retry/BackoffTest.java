package io.quorate.wal.retry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    private final Backoff backoff = new Backoff(3, 25);

    @Test
    void pausesDoubleUpToTheLongest() {
        assertThat(IntStream.range(0, 6).mapToLong(backoff::pause)).containsExactly(3L, 6L, 12L, 24L, 25L, 25L);
        assertThat(LongStream.iterate(0, backoff::after).limit(7)).containsExactly(0L, 3L, 6L, 12L, 24L, 25L, 25L);
    }

    @Test
    void aLongStreakDoesNotOverflow() {
        Backoff wide = new Backoff(3, Long.MAX_VALUE);
        assertThat(IntStream.of(62, 63, 64, Integer.MAX_VALUE).mapToLong(wide::pause))
                .containsOnly(Long.MAX_VALUE);
        assertThat(wide.after(Long.MAX_VALUE - 1)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void jitterTakesOffAtMostHalf() {
        Random random = new Random(1);
        assertThat(LongStream.generate(() -> backoff.pause(1, random)).limit(100))
                .containsOnly(3L, 4L, 5L, 6L);
    }
}
