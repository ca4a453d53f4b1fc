package io.quorate.failover.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.ShardId;
import io.quorate.wal.archive.ArchiveStore;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** The real schedule over a {@link ModelCluster} and a place in memory. */
abstract class ScheduleScenario {
    static final ShardId ORDERS = ModelCluster.ORDERS;
    static final ShardId CARTS = ModelCluster.CARTS;

    final AtomicLong clock = new AtomicLong(1_000_000_000_000L);
    MemoryPlace memory = new MemoryPlace();
    ArchiveStore store = memory;
    ModelCluster cluster = new ModelCluster(1, store, clock);

    void start(int keep, int runs) throws IOException {
        memory = new MemoryPlace();
        store = memory;
        cluster = new ModelCluster(1, store, clock);
        cluster.schedule(keep);
        run(runs);
    }

    void run(int times) {
        IntStream.range(0, times).forEach(run -> cluster.run());
    }

    List<BackupCondition> listed() throws IOException {
        return PlaceSurvey.of(cluster.place()).conditions(clock.get());
    }

    /** Returns the numbers of the backups that are listed as good, after checking that each restores what it has copied. */
    List<Integer> goodBackups() throws IOException {
        List<Integer> numbers = listed().stream()
                .filter(found -> found.damage().isEmpty())
                .map(found -> found.backup().number())
                .toList();
        for (int number : numbers) {
            StoredBackup backup = cluster.place().read(number);
            assertThat(ModelCluster.read(backup))
                    .isEqualTo(cluster.copied.get(backup.manifest().id()));
        }
        return numbers;
    }

    void delete(boolean force, Integer... numbers) throws IOException {
        BackupDeletion.run(cluster.place(), List.of(numbers), force, PlaceService.silent(), clock.get());
    }

    /** Makes the next run a full copy. */
    void outliveTheLayers() {
        clock.addAndGet(BackupBase.MAX_AGE.toMillis());
    }
}
