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
            AtomicInteger tables = new AtomicInteger(2 * SharedMemory.MERGED_TABLES);
            pace.update(tables::get);
            pace.update(() -> 0);
            assertThat(pace.limiter().getBytesPerSecond())
                    .as("before writes are slowed much")
                    .isGreaterThan(10L << 30);

            tables.set(-SharedMemory.MERGED_TABLES);
            pace.update(() -> 0);
            assertThat(pace.limiter().getBytesPerSecond()).isEqualTo(slowest);
        }
    }
}
