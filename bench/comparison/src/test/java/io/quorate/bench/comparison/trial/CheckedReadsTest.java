package io.quorate.bench.comparison.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bench.system.KeyValueTarget;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CheckedReadsTest {
    private final Map<Long, byte[]> stored = new HashMap<>();
    private final Set<Long> read = new HashSet<>();
    private final KeyValueTarget target = new KeyValueTarget() {
        @Override
        public CompletableFuture<Void> put(long key, byte[] value) {
            stored.put(key, value);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<byte[]> get(long key) {
            read.add(key);
            return CompletableFuture.completedFuture(stored.getOrDefault(key, new byte[0]));
        }
    };

    @Test
    void itReadsExactlyTheKeysThatItWrote() throws InterruptedException {
        CheckedReads reads = CheckedReads.write(target, 5, KeyValueTarget::encode);

        for (int sequence = 0; sequence < 100; sequence++) {
            assertThat(reads.begin(0, sequence)).isCompleted();
        }

        assertThat(read).hasSize(5).isEqualTo(stored.keySet());
        assertThat(reads.wrong()).isZero();
    }

    @Test
    void aChangedOrMissingValueFailsTheReadAndIsCounted() throws InterruptedException {
        CheckedReads reads = CheckedReads.write(target, 5, KeyValueTarget::encode);

        stored.replaceAll((key, value) -> KeyValueTarget.encode(99));
        assertThat(reads.begin(0, 0)).isCompletedExceptionally();
        stored.clear();
        assertThat(reads.begin(0, 1)).isCompletedExceptionally();

        assertThat(reads.wrong()).isEqualTo(2);
    }

    @Test
    void theSetStaysSmallHoweverManyKeysTheWritersUse() throws InterruptedException {
        CheckedReads.write(target, 1_000_000, KeyValueTarget::encode);

        assertThat(stored).hasSize(CheckedReads.MAX_KEYS);
    }
}
