package io.quorate.statemachine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import java.nio.file.Path;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RocksDbMemoryTest {
    private static final long MIB = 1 << 20;

    @Test
    void presetsAreWithinTheirBudget() {
        assertThat(RocksDbMemory.lan().totalBytes()).isLessThanOrEqualTo(256 * MIB);
        assertThat(RocksDbMemory.local().totalBytes()).isLessThanOrEqualTo(32 * MIB);
    }

    /** All keys are written again in each round, so that there is as much to remember after any of them. */
    private static LongSummaryStatistics usedIn(int rounds, StateStore store, RocksDbStateStoreFactory factory) {
        LongSummaryStatistics used = new LongSummaryStatistics();
        for (int round = 0; round < rounds; round++) {
            long index = store.position().index() + 1;
            StateBatch batch = new StateBatch();
            for (int key = 0; key < 20_000; key++) {
                batch.put(Keyspace.USER, States.key(key), States.key(index));
            }
            store.write(batch, States.position(index));
            ((RocksDbStateStore) store).flush(true);
            used.accept(factory.usedBytes());
        }
        return used;
    }

    @Tag("integration")
    @Test
    void tablesThatAreGoneTakeNoMemory(@TempDir Path root) {
        RocksDbMemory memory = new RocksDbMemory(64 * MIB, 16 * MIB, 4 * MIB, 2);
        try (RocksDbStateStoreFactory factory = new RocksDbStateStoreFactory(memory);
                StateStore store = factory.open(root.resolve("live"), Optional.empty())) {
            long first = usedIn(40, store, factory).getMax();
            usedIn(60, store, factory);
            // Peaks say nothing: a memtable may be freed, and a merge may end, a moment later.
            assertThat(usedIn(60, store, factory).getMin()).isLessThan(first);
        }
    }

    @Test
    void partsThatDoNotFitAreRefusedWithTheirValues() {
        assertRefused(8 * MIB - 1, MIB, MIB, 2, "totalBytes 8388607");
        assertRefused(8 * MIB, 6 * MIB + 1, MIB, 2, "writeBuffersBytes 6291457");
        assertRefused(8 * MIB, MIB, MIB + 1, 2, "shardWriteBufferBytes 1048577");
        assertRefused(8 * MIB, MIB, (64 << 10) - 1, 2, "shardWriteBufferBytes 65535");
        assertRefused(8 * MIB, MIB, MIB, 1, "backgroundThreads 1");
        assertThat(new RocksDbMemory(8 * MIB, 6 * MIB, 64 << 10, 2)).isNotNull();
    }

    private static void assertRefused(long total, long buffers, long shard, int threads, String message) {
        assertThatThrownBy(() -> new RocksDbMemory(total, buffers, shard, threads))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }
}
