package io.quorate.statemachine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.store.StateDigest;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The row cache changes no result. {@code PlantedRowCacheBugsTest} plants bugs that these tests must find. */
class RowCacheModelTest {
    private static final long FIRST_SEED = Long.getLong("quorate.seed", 1);
    private static final int SEEDS = Integer.getInteger("quorate.seeds", 1);
    private static final int CACHE_BYTES = 96 << 10;

    private static final List<Consumer<RowCacheModel>> OF_ONE_STORE = List.of(
            RowCacheModel::overwrite,
            RowCacheModel::overwrite,
            RowCacheModel::overwrite,
            RowCacheModel::holdView,
            RowCacheModel::digest,
            RowCacheModel::spill,
            RowCacheModel::refuseSpill,
            RowCacheModel::deleteShortRanges,
            RowCacheModel::checkpoint);

    @TempDir
    private Path root;

    private static void forEachSeed(LongConsumer run) {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            try {
                run.accept(seed);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("replay with -Dquorate.seed=" + seed + ": " + e, e);
            }
        }
    }

    /** Performs an event several times, each time between small writes and refusals. */
    private static void perform(RowCacheModel model, int times, Consumer<RowCacheModel> event) {
        model.spill();
        model.write();
        for (int i = 0; i < times; i++) {
            event.accept(model);
            model.write();
            model.refuse();
            model.write();
        }
        model.digest();
    }

    private void repeat(int times, Consumer<RowCacheModel> event) {
        forEachSeed(seed -> {
            int cacheBytes = CACHE_BYTES + new Random(seed).nextInt(CACHE_BYTES);
            try (RowCacheModel model =
                    new RowCacheModel(root.resolve("seed" + seed), seed, cacheBytes, RowCaching.ON)) {
                perform(model, times, event);
                model.assertCacheWasUsed();
            }
        });
    }

    private List<StateDigest> digestsOf(long seed, int cacheBytes, RowCaching caching) {
        Path directory = root.resolve(seed + "-" + cacheBytes + "-" + caching);
        try (RowCacheModel model = new RowCacheModel(directory, seed, cacheBytes, caching)) {
            model.holdView();
            perform(model, 8, same -> same.oneOf(OF_ONE_STORE).accept(same));
            model.checkpoint();
            return model.digests();
        }
    }

    @Test
    void replicasWithDifferentCachesHaveEqualDigestsAndCheckpoints() {
        forEachSeed(seed -> {
            Random random = new Random(seed);
            List<StateDigest> expected = digestsOf(seed, 0, RowCaching.OFF);
            assertThat(digestsOf(seed, CACHE_BYTES, RowCaching.VERIFY)).isEqualTo(expected);
            for (int leastBytes : List.of(RowCache.MIN_BYTES, 20 << 10, 1 << 20)) {
                assertThat(digestsOf(seed, leastBytes + random.nextInt(3 * leastBytes), RowCaching.ON))
                        .isEqualTo(expected);
            }
        });
    }

    /** The versions that the views need soon take all segments and buckets. */
    @Test
    void viewsThatStayOpen() {
        repeat(6, model -> {
            model.holdView();
            for (int i = 0; i < 6; i++) {
                model.overwrite();
            }
            model.digest();
        });
    }

    /** There are more ranges than the cache compares. */
    @Test
    void rangesOverDirtyRows() {
        repeat(4, model -> {
            model.holdView();
            model.deleteShortRanges();
        });
    }

    @Test
    void purges() {
        repeat(2, RowCacheModel::purge);
    }

    @Test
    void writesAndSmallRefusals() {
        repeat(20, RowCacheModel::write);
    }

    @Test
    void spills() {
        repeat(3, RowCacheModel::spill);
    }

    @Test
    void refusedSpills() {
        repeat(3, RowCacheModel::refuseSpill);
    }

    @Test
    void failedSpills() {
        repeat(3, RowCacheModel::failSpill);
    }

    @Test
    void deletedRanges() {
        repeat(3, RowCacheModel::deleteRange);
    }

    @Test
    void trims() {
        repeat(2, model -> {
            model.spill();
            model.trim();
        });
    }

    @Test
    void installedCheckpoints() {
        repeat(3, model -> {
            model.checkpoint();
            model.write();
            model.install();
        });
    }

    @Test
    void restores() {
        repeat(2, RowCacheModel::restore);
    }

    @Test
    void sleepingStores() {
        repeat(2, model -> {
            model.restartAsleep();
            model.write();
            model.write();
            model.checkpoint();
            model.write();
            model.overwrite();
            model.closeWhileIdle();
        });
    }

    @Test
    void reusedNames() {
        repeat(3, RowCacheModel::reuseName);
    }

    @Test
    void allOfTheseInAnyOrder() {
        List<Consumer<RowCacheModel>> events = List.of(
                RowCacheModel::spill,
                RowCacheModel::refuseSpill,
                RowCacheModel::failSpill,
                RowCacheModel::deleteRange,
                RowCacheModel::deleteShortRanges,
                RowCacheModel::overwrite,
                RowCacheModel::holdView,
                RowCacheModel::digest,
                RowCacheModel::purge,
                RowCacheModel::trim,
                RowCacheModel::checkpoint,
                RowCacheModel::install,
                RowCacheModel::restore,
                RowCacheModel::restartAsleep,
                RowCacheModel::closeWhileIdle,
                RowCacheModel::reuseName);
        repeat(20, model -> model.oneOf(events).accept(model));
    }
}
