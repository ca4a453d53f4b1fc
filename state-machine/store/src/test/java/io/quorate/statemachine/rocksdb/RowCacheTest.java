package io.quorate.statemachine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorate.wal.log.Bytes;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RowCacheTest {
    private static final Bytes VALUE = States.noise(0, 256);

    private final RowOwner first = new RowOwner(1);
    private final RowOwner second = new RowOwner(2);

    @BeforeAll
    static void loadLibrary() {
        NativeLibrary.load();
    }

    private static Bytes key(int number) {
        return Bytes.utf8(Integer.toString(number));
    }

    private static void putAll(RowCache cache, RowOwner owner, int from, int to, Bytes value) {
        IntStream.range(from, to).forEach(row -> cache.change(writeThrough(owner, 1), key(row), Optional.of(value)));
    }

    private static RowChanges writeThrough(RowOwner owner, long sequence) {
        return new RowChanges(owner, sequence, RowWrites.WRITE_THROUGH);
    }

    private static long present(RowCache cache, RowOwner owner, int from, int to) {
        return IntStream.range(from, to)
                .filter(row -> cache.get(owner, key(row), 1).isPresent())
                .count();
    }

    /** The rows shrink halfway, so the index grows after the segments have taken the whole budget. */
    @ParameterizedTest
    @ValueSource(ints = {RowCache.MIN_BYTES, 50_000, 700_001})
    void aRowIsTheLastOneStoredOrIsMissingAndTheBudgetHolds(int budgetBytes) {
        Random random = new Random(budgetBytes);
        Map<Bytes, Bytes> model = new HashMap<>();
        try (RowCache cache = new RowCache(budgetBytes, false)) {
            for (int step = 0; step < 100_000; step++) {
                Bytes key = key(random.nextInt(1 + random.nextInt(budgetBytes / 20)));
                Optional<Bytes> found = cache.get(first, key, step);
                if (found.isPresent()) {
                    assertThat(found).contains(model.get(key));
                }
                Optional<Bytes> value = Optional.of(States.noise(step, random.nextInt(step < 50_000 ? 600 : 12)))
                        .filter(any -> random.nextInt(10) > 0);
                cache.change(writeThrough(first, step), key, value);
                model.put(key, value.orElse(null));
                if (step % 100 == 0) {
                    assertThat(cache.usedBytes()).isLessThanOrEqualTo(budgetBytes);
                }
            }
            assertThat(cache.hits()).isGreaterThan(5000);
        }
    }

    @Test
    void theCopiesForEarlierSnapshotsMakeRoomForThoseOfLaterOnes() {
        int rows = 20_000;
        try (RowCache cache = new RowCache(16 << 20, false)) {
            putAll(cache, first, 0, rows, VALUE);
            RowChanges dirtying = new RowChanges(first, 2, Long.MAX_VALUE);
            IntStream.range(0, rows).forEach(row -> cache.change(dirtying, key(row), Optional.of(VALUE)));
            long before = cache.usedBytes();
            for (int view = 2; view < 22; view++) {
                first.addView(view);
                RowChanges write = new RowChanges(first, view + 1, Long.MAX_VALUE);
                for (int row = view % 20; row < rows; row += 20) {
                    cache.change(write, key(row), Optional.of(States.noise(view, VALUE.length())));
                }
                assertThat(cache.get(first, key(view % 20), view)).contains(VALUE);
                first.removeView(view);
            }
            assertThat(cache.usedBytes()).isLessThan(before + before / 4);
        }
    }

    @Test
    void rowsTakeMostOfTheBudgetAndNoDirectMemory() {
        long directBytes = directBytes();
        try (RowCache cache = new RowCache(32 << 20, false)) {
            assertThat(cache.usedBytes()).isLessThan(1000);
            putAll(cache, first, 0, 150_000, VALUE);
            assertThat(present(cache, first, 0, 150_000) * VALUE.length()).isGreaterThan(24 << 20);
            assertThat(directBytes() - directBytes).isLessThan(8 << 20);
        }
    }

    private static long directBytes() {
        return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .mapToLong(BufferPoolMXBean::getMemoryUsed)
                .sum();
    }

    @Test
    void rowsThatAreReadOutlastAFloodOfAnotherOwner() {
        try (RowCache cache = new RowCache(1 << 20, false)) {
            putAll(cache, first, 0, 100, VALUE);
            for (int flood = 0; flood < 20; flood++) {
                assertThat(present(cache, first, 0, 100)).isGreaterThan(95);
                putAll(cache, second, 1000 * flood, 1000 * (flood + 1), VALUE);
            }
            assertThat(present(cache, second, 0, 1000)).isZero();
        }
    }

    @Test
    void garbageOfResizedRowsAndOfClosedStoresIsReusedBeforeMoreIsAllocated() {
        try (RowCache cache = new RowCache(16 << 20, false)) {
            putAll(cache, first, 0, 1000, VALUE);
            for (int id = 2; id <= 50; id++) {
                RowOwner owner = new RowOwner(id);
                putAll(cache, owner, 0, 500, VALUE);
                putAll(cache, owner, 0, 500, VALUE.slice(0, 200));
                cache.forget(owner);
            }
            assertThat(cache.usedBytes()).isLessThan(2 << 20);
            assertThat(present(cache, first, 0, 1000)).isGreaterThan(900);
        }
    }

    /** Large rows fill the segments first, and small ones the buckets. */
    @Test
    void dirtyRowsOutlastAnyFlood() {
        IntStream.of(0, 20, 200).forEach(this::floodDirtyRows);
    }

    private void floodDirtyRows(int valueBytes) {
        Bytes dirty = States.noise(1, valueBytes);
        try (RowCache cache = new RowCache(64 << 10, false)) {
            RowChanges write = new RowChanges(first, 2, Long.MAX_VALUE);
            for (int row = 0; row < 3000; row++) {
                putAll(cache, first, row, row + 1, States.noise(0, valueBytes));
                cache.change(write, key(row), Optional.of(dirty));
            }
            putAll(cache, second, 0, 5000, Bytes.EMPTY);
            putAll(cache, second, 0, 1000, VALUE.slice(0, 200));

            assertThat(write.dirtied())
                    .hasSizeBetween(150, 2000)
                    .allSatisfy(key -> assertThat(cache.deferred(first, key, 2)).contains(dirty));
            assertThat(cache.usedBytes()).isLessThanOrEqualTo(64 << 10);
        }
    }

    /** Small rows crowd the index, which would grow into the last segments. */
    @Test
    void theIndexTakesNoSegmentThatHasADirtyRow() {
        Bytes dirty = States.noise(1, 900);
        try (RowCache cache = new RowCache(256 << 10, false)) {
            putAll(cache, first, 0, 240, States.noise(0, 900));
            RowChanges write = new RowChanges(first, 2, Long.MAX_VALUE);
            IntStream.range(0, 120).forEach(row -> cache.change(write, key(2 * row), Optional.of(dirty)));

            assertThatCode(() -> putAll(cache, second, 0, 20_000, Bytes.EMPTY)).doesNotThrowAnyException();

            assertThat(write.dirtied())
                    .hasSizeGreaterThan(100)
                    .allSatisfy(key -> assertThat(cache.deferred(first, key, 2)).contains(dirty));
        }
    }

    /** A warm-up finds a row missing if it is hidden and has just been written back, and offers it at the earlier sequence number. */
    @Test
    void anOfferedRowDoesNotUnpinTheVersionThatASnapshotNeeds() {
        try (RowCache cache = new RowCache(1 << 20, false)) {
            putAll(cache, first, 0, 1, Bytes.EMPTY);
            assertThat(cache.change(new RowChanges(first, 2, Long.MAX_VALUE), key(0), Optional.of(VALUE)))
                    .isTrue();
            first.hideBefore(3);
            first.addView(3);
            cache.settle(first, key(0), 4, false);

            cache.fill(first, key(0), VALUE, 3, sequence -> true);

            assertThat(cache.deferred(first, key(0), 3)).contains(VALUE);
        }
    }

    @Test
    void aRowThatGrowsTooLargeLosesItsOldValue() {
        try (RowCache cache = new RowCache(16 << 20, false)) {
            putAll(cache, first, 0, 1, VALUE);
            putAll(cache, first, 0, 1, States.noise(1, (1 << 16) + VALUE.length()));
            cache.change(writeThrough(first, 1), States.noise(2, 1 << 16), Optional.of(VALUE));
            assertThat(cache.get(first, key(0), 1)).isEmpty();
            assertThat(cache.get(first, Bytes.EMPTY, 1)).isEmpty();
        }
    }
}
