package io.quorate.statemachine.rocksdb;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The row cache changes no result. {@code PlantedRowCacheBugsTest} plants a missed invalidation for each of these tests. */
class RowCacheModelTest {
    private static final long FIRST_SEED = Long.getLong("quorate.seed", 1);
    private static final int SEEDS = Integer.getInteger("quorate.seeds", 1);

    @TempDir
    private Path root;

    /** Performs an event several times, each time between small writes and refusals. */
    private void repeat(int times, Consumer<RowCacheModel> event) {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            try (RowCacheModel model = new RowCacheModel(root.resolve("seed" + seed), seed)) {
                model.spill();
                for (int i = 0; i < times; i++) {
                    event.accept(model);
                    model.write();
                    model.refuse();
                    model.write();
                }
                model.assertCacheWasUsed();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("replay with -Dquorate.seed=" + seed + ": " + e, e);
            }
        }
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
                RowCacheModel::trim,
                RowCacheModel::checkpoint,
                RowCacheModel::install,
                RowCacheModel::restore,
                RowCacheModel::restartAsleep,
                RowCacheModel::closeWhileIdle,
                RowCacheModel::reuseName);
        repeat(15, model -> model.oneOf(events).accept(model));
    }
}
