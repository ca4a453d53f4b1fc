package io.quorate.statemachine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.store.KeyGaps;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SortedKeysTest {
    @BeforeAll
    static void loadLibrary() {
        NativeLibrary.load();
    }

    /** Short keys repeat and fill a run with offsets; the longest are as long as a cached row. */
    @ParameterizedTest
    @ValueSource(ints = {2, 40, 16 << 10})
    void itAgreesWithASortedList(int maxKeyBytes) {
        Random random = new Random(Long.getLong("quorate.seed", 1));
        List<Bytes> model = new ArrayList<>();
        try (SortedKeys keys = new SortedKeys()) {
            for (int step = 0; step < 12 * Integer.getInteger("quorate.seeds", 1); step++) {
                for (int i = random.nextInt(step % 4 == 0 ? 300_000 / (maxKeyBytes + 4) : 30); i > 0; i--) {
                    model.add(States.noise(random.nextLong(), random.nextInt(maxKeyBytes + 1)));
                    keys.add(model.getLast());
                }
                Collections.sort(model);
                Bytes from = model.isEmpty() ? Bytes.EMPTY : model.get(random.nextInt(model.size()));
                Bytes end = step % 3 == 0 ? KeyGaps.END : States.noise(random.nextLong(), 2);
                List<Bytes> visited = new ArrayList<>();
                keys.forEachIn(from, end, visited::add);
                Collections.sort(visited);
                assertThat(visited)
                        .isEqualTo(model.stream()
                                .filter(key -> key.compareTo(from) >= 0 && KeyGaps.isBefore(key, end))
                                .toList());

                int limit = random.nextInt(model.size() + 10);
                List<Bytes> least = model.subList(0, Math.min(limit, model.size()));
                assertThat(keys.take(limit)).isEqualTo(least);
                least.clear();
                assertThat(keys.isEmpty()).isEqualTo(model.isEmpty());
            }
            assertThat(keys.take(model.size() + 1)).isEqualTo(model);
            assertThat(keys.sizeBytes()).isZero();
        }
    }

    @Test
    void aShortListTakesLittleMemoryAndCanBeUsedAfterItsClose() {
        SortedKeys keys = new SortedKeys();
        keys.add(States.key(1));
        assertThat(keys.sizeBytes()).isBetween(1L, 1024L);

        keys.close();
        assertThat(keys.sizeBytes()).isZero();

        keys.add(States.key(2));
        assertThat(keys.take(5)).containsExactly(States.key(2));
    }
}
