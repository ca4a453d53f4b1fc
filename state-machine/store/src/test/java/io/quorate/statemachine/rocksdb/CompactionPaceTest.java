package io.quorate.statemachine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class CompactionPaceTest {
    @Test
    void theLongestBacklogSetsTheRateUntilItIsGone() {
        NativeLibrary.load();
        try (CompactionPace pace = new CompactionPace()) {
            long slowest = pace.limiter().getBytesPerSecond();
            AtomicInteger tables = new AtomicInteger(3 * StoreShape.DEFAULT_TABLES);
            pace.update(() -> CompactionPace.rateFor(new StoreBacklog(tables.get(), 0)));
            pace.update(() -> 0);
            assertThat(pace.limiter().getBytesPerSecond())
                    .as("before writes are slowed much")
                    .isGreaterThan(10L << 30);

            tables.set(0);
            pace.update(() -> 0);
            assertThat(pace.limiter().getBytesPerSecond()).isEqualTo(slowest);
        }
    }

    @Test
    void aFewLargeTablesAreCompactedFasterThanAsManySmallOnes() {
        int tables = StoreShape.DEFAULT_TABLES;
        assertThat(CompactionPace.rateFor(new StoreBacklog(tables, 64 << 20)))
                .isEqualTo(CompactionPace.MIN_BYTES_PER_SECOND);
        assertThat(CompactionPace.rateFor(new StoreBacklog(tables, 3L << 30))).isGreaterThan(200L << 20);
    }

    @Test
    void aStoreThatKeepsFewTablesForItsReadsCompactsThemSooner() {
        assertThat(CompactionPace.rateFor(new StoreBacklog(4, 300 << 20, 4)))
                .isEqualTo(4 * CompactionPace.rateFor(new StoreBacklog(4, 300 << 20)));
    }
}
