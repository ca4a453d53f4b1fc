package io.quorate.failover.backup;

import io.quorate.statemachine.service.AdminException;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Does the work of one schedule on one node: a backup if one is due, and then the upkeep of the place. One thread at a time calls it. */
final class ScheduleWorker {
    private static final Logger log = LoggerFactory.getLogger(ScheduleWorker.class);

    /**
     * What came of one call.
     *
     * @param change to be applied if the cluster still has the schedule
     * @param upkeep empty if the place could not be checked
     */
    record Outcome(UnaryOperator<ScheduleState> change, Optional<PlaceUpkeep.Outcome> upkeep) {}

    private final String node;
    private final WatchedStore store;
    private final Optional<Bytes> key;
    private final PlaceUpkeep upkeep = new PlaceUpkeep();

    ScheduleWorker(String node, WatchedStore store, Optional<Bytes> key) {
        this.node = node;
        this.store = store;
        this.key = key;
    }

    /** Blocks. */
    Outcome work(ScheduledRun.Cluster cluster, ScheduleState state, long readBytes) {
        StoredSchedule schedule = state.schedule().orElseThrow();
        boolean isDue = schedule.isDue(cluster.nowMillis());
        BackupReport report = PlaceService.silent();
        BackupPlace place = new BackupPlace(store, key, report);
        store.reopen();
        UnaryOperator<ScheduleState> ran = UnaryOperator.identity();
        try {
            PlaceUpkeep.recognize(place, schedule, cluster.id());
        } catch (IOException | BackupException e) {
            return unusable(isDue ? failed(cluster, e) : ran, e);
        }
        if (isDue) {
            ran = backUp(cluster, place, state, report);
        }
        try {
            ScheduleLedger.PlaceReport expected = ran.apply(state).ledger().place();
            return checked(cluster, ran, upkeep.tend(cluster, place, schedule, expected, isDue, readBytes), schedule);
        } catch (IOException | BackupException e) {
            return unusable(ran, e);
        } catch (AdminException e) {
            log.debug("[{}] the check of the backups waits for the metadata", node, e);
            return new Outcome(ran, Optional.empty());
        }
    }

    private UnaryOperator<ScheduleState> backUp(
            ScheduledRun.Cluster cluster, BackupPlace place, ScheduleState before, BackupReport report) {
        try {
            BackupResult result = ScheduledRun.run(cluster, place, before, report);
            BackupInfo backup = result.backup();
            log.info("[{}] backup {} is written to {}", node, backup.number(), store);
            result.warnings().forEach(text -> log.warn("[{}] backup {}: {}", node, backup.number(), text));
            return state -> state.withSchedule(stored -> stored.succeeded(
                            backup.number(), backup.started().toEpochMilli(), backup.isComplete(), result.warnings()))
                    .withPlace(known -> known.expecting(backup.number()).failing(known.unusable(), Optional.empty()));
        } catch (IOException | AdminException | BackupException e) {
            return failed(cluster, e);
        }
    }

    /** Other findings say why the cluster fails a run. */
    private UnaryOperator<ScheduleState> failed(ScheduledRun.Cluster cluster, Exception failure) {
        String why = describe(failure);
        if (Thread.currentThread().isInterrupted()) {
            log.info("[{}] the scheduled backup was cancelled, and stays due", node);
        } else {
            log.warn("[{}] the scheduled backup did not finish: {}", node, why);
        }
        long nowMillis = cluster.nowMillis();
        boolean isOfPlace = failure instanceof BackupException || store.hasCaused(failure);
        return state -> state.withSchedule(stored -> stored.failed(nowMillis, why))
                .withPlace(known -> known.failing(known.unusable(), isOfPlace ? Optional.of(why) : known.unwritable()));
    }

    private static Outcome unusable(UnaryOperator<ScheduleState> ran, Exception failure) {
        return new Outcome(
                state -> ran.apply(state)
                        .withPlace(known -> known.failing(Optional.of(describe(failure)), known.unwritable())),
                Optional.empty());
    }

    private static String describe(Exception failure) {
        return StoredSchedule.brief(
                failure instanceof IOException e ? DiskErrors.describe(e) : String.valueOf(failure.getMessage()));
    }

    /** Only backups that are there and good count. If the latest is not, the next one is made soon. */
    private static Outcome checked(
            ScheduledRun.Cluster cluster,
            UnaryOperator<ScheduleState> ran,
            PlaceUpkeep.Outcome found,
            StoredSchedule before) {
        List<BackupInfo> good = found.backups().stream()
                .filter(condition -> condition.damage().isEmpty())
                .map(BackupCondition::backup)
                .toList();
        int newest = good.stream().mapToInt(BackupInfo::number).max().orElse(0);
        long completeMillis = good.stream()
                .filter(BackupInfo::isComplete)
                .mapToLong(backup -> backup.started().toEpochMilli())
                .max()
                .orElse(0);
        long nowMillis = cluster.nowMillis();
        return new Outcome(
                state -> ran.apply(state)
                        .withPlace(
                                known -> found.report().failing(found.report().unusable(), known.unwritable()))
                        .withSchedule(stored -> stored.checked(
                                newest, completeMillis, before.history().failures(), nowMillis)),
                Optional.of(found));
    }
}
