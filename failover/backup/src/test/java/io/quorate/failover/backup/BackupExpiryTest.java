package io.quorate.failover.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks which backups expire, while the cluster loses writes and others use the place. */
class BackupExpiryTest extends ScheduleScenario {
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    @Test
    void anExpiredBackupLeavesOnlyWhatKeptOnesNeed(@TempDir Path directory) throws IOException {
        store = new DirectoryArchiveStore(directory);
        cluster = new ModelCluster(1, store, clock);
        cluster.createPlain();
        cluster.schedule(1);
        run(2);

        assertThat(goodBackups()).containsExactly(1, 3);
        assertThat(store.list("backup-2/data"))
                .containsExactly("backup-2/data/orders.1/digests/0", "backup-2/data/orders.1/rows/0");
        assertThatThrownBy(() -> cluster.place().open(Optional.of(2))).hasMessageContaining("there is no backup 2");

        outliveTheLayers();
        run(1);
        cluster.work();
        assertThat(goodBackups()).containsExactly(1, 4);
        assertThat(directory.toFile().list((parent, name) -> name.startsWith("backup-")))
                .containsExactlyInAnyOrder("backup-1", "backup-4");
        assertThat(store.list(PlaceNote.PREFIX)).hasSize(1);
    }

    @Test
    void incompleteBackupsNeverPushOutTheLastCompleteOne() throws IOException {
        start(2, 2);
        cluster.gaps = List.of("a replica is absent");
        run(3);

        assertThat(goodBackups()).containsExactly(2, 4, 5);
        assertThat(Backups.in(store).list()).extracting(BackupInfo::isComplete).containsExactly(true, false, false);
        assertThat(Backups.in(store).verify(Optional.empty()).warnings())
                .containsExactly("backup 5 is incomplete: a replica is absent");

        cluster.gaps = List.of();
        run(1);
        assertThat(goodBackups()).containsExactly(5, 6);
    }

    @Test
    void aSecondClusterIsRefusedFromTheFirstWriteOn() throws IOException {
        for (int call = 0; ; call++) {
            memory = new MemoryPlace();
            List<ModelCluster> both = List.of(new ModelCluster(1, memory, clock), new ModelCluster(2, memory, clock));
            memory.beforeCall(call, () -> scheduleAndRun(both.get(1)));
            scheduleAndRun(both.get(0));
            if (!memory.wasInterrupted()) {
                assertThat(call).isGreaterThan(20);
                return;
            }
            assertThat(both)
                    .as("interrupted at call %d", call)
                    .filteredOn(one -> one.metadata.schedule().isPresent())
                    .hasSize(1);
            assertThat(Backups.in(memory).list()).hasSize(1);
        }
    }

    private static void scheduleAndRun(ModelCluster one) throws IOException {
        try {
            one.schedule(1);
            one.run();
        } catch (BackupException e) {
            assertThat(e).hasMessageContaining("another cluster");
        }
    }

    @Test
    void aPlaceThatTwoClustersShareKeepsTheOthersBackupsAndRestoresNoneUnasked() throws IOException {
        start(1, 1);
        MemoryPlace other = new MemoryPlace();
        ModelCluster second = new ModelCluster(2, other, clock);
        other.objects.put("backup-1/expired", Bytes.EMPTY);
        second.schedule(1);
        second.run();
        other.objects.putAll(memory.objects.subMap("backup-1/", "backup-10"));
        second.run();

        assertThat(Backups.in(other).list()).extracting(BackupInfo::number).containsExactly(1, 3);
        assertThatThrownBy(() -> second.place().open(Optional.empty())).hasMessageContaining("two clusters");
    }

    @Test
    void onlyAnExplicitKeepDeletesBackups() throws IOException {
        start(720, 30);

        assertThat(cluster.schedule(Optional.of(Duration.ofHours(2)), Optional.empty())
                        .schedule()
                        .keep())
                .isEqualTo(720);
        cluster.metadata = cluster.metadata.declare(Optional.empty(), clock.get());
        assertThat(cluster.schedule(Optional.empty(), Optional.empty()).expiring())
                .isEmpty();
        assertThat(goodBackups()).hasSize(30);

        assertThat(cluster.schedule(28).expiring()).containsExactly(1, 2);
    }

    @Test
    void aBackupStaysWhileItIsRestoredWhereverTheHoldMeetsTheExpiry() throws IOException {
        for (int call = 0; ; call++) {
            start(1, 1);
            StoredBackup backup = cluster.place().open(Optional.empty());
            BackupHold hold = BackupHold.ofRestore(backup.place(), 1, cluster.id, List.of(ORDERS));
            boolean[] held = {false};
            outliveTheLayers();
            memory.beforeCall(call, () -> {
                try {
                    hold.take(clock.get(), BackupHold.OF_RESTORE, why -> {});
                    held[0] = true;
                } catch (IOException e) {
                    assertThat(e).hasMessageContaining("has just expired");
                }
            });
            run(1);
            if (!memory.wasInterrupted()) {
                assertThat(call).isGreaterThan(20);
                return;
            }
            run(2);
            if (held[0]) {
                assertThat(memory.list("backup-1/")).as("held at call %d", call).contains("backup-1/manifest");
                assertThat(ModelCluster.read(cluster.place().open(Optional.of(1))))
                        .as("held at call %d", call)
                        .isEqualTo(cluster.copied.get(backup.manifest().id()));
                assertThatThrownBy(() -> delete(false, 1)).hasMessageContaining("being restored");
                hold.release();
            }
            run(2);
            assertThat(memory.list("backup-1/")).isEmpty();
        }
    }

    @Test
    void theLastBackupOfWritesThatTheClusterHasLostStaysUntilItIsDeleted() throws IOException {
        List<Consumer<ModelCluster.Image>> losses = List.of(
                image -> cluster.remove(CARTS),
                image -> cluster.recover(CARTS, 1),
                image -> cluster.rollBack(image),
                image -> cluster.rollBack(image, CARTS),
                image -> {
                    cluster.losses.add(
                            new PossibleLoss("lost", CARTS, Optional.empty(), Optional.of("file"), "", clock.get()));
                    cluster.files.clear();
                });
        for (Consumer<ModelCluster.Image> loss : losses) {
            start(1, 0);
            cluster.files.add("file");
            cluster.write(CARTS);
            run(1);
            ModelCluster.Image image = cluster.image();
            cluster.write(CARTS);
            run(1);

            loss.accept(image);
            IntStream.range(0, 3).forEach(again -> cluster.write(CARTS));
            run(3);

            assertThat(goodBackups()).as("after loss %d", losses.indexOf(loss)).containsExactly(2, 5);
            assertThat(listed().get(0).lastCopyOf()).contains(CARTS);
            assertThat(cluster.codes()).containsExactly("backup_retained");
            delete(false, 2);
            run(1);
            assertThat(goodBackups()).containsExactly(6);
            assertThat(cluster.codes()).isEmpty();
        }
    }

    @Test
    void aRollbackIsNoticedEvenAfterMoreCommitsElsewhere() throws IOException {
        start(1, 1);
        ModelCluster.Image image = cluster.image();
        run(1);
        cluster.rollBack(image);

        Map<String, Bytes> unmounted = new HashMap<>(memory.objects);
        memory.objects.clear();
        cluster.schedule(1);
        run(4);
        memory.objects.clear();
        memory.objects.putAll(unmounted);
        cluster.schedule(1);
        run(2);

        assertThat(goodBackups()).contains(2);
    }

    @Test
    void aRecoveryThatLosesNothingKeepsNoBackup() throws IOException {
        start(1, 2);
        cluster.recover(ORDERS, 0);
        run(1);

        assertThat(goodBackups()).containsExactly(3);
    }

    @Test
    void metadataThatGoesBackInTimeTakesTheLaterScheduleFromThePlace() throws IOException {
        start(1, 1);
        ModelCluster.Image image = cluster.image();
        cluster.schedule(10);
        run(4);

        cluster.rollBack(image);
        run(2);

        assertThat(cluster.metadata.schedule().orElseThrow().keep()).isEqualTo(10);
        assertThat(goodBackups()).contains(1, 2, 3, 4, 5);
    }

    @Test
    void aRunThatIsKilledAtAnyCallHarmsNoBackupAndTheNextOneCleansUp() throws IOException {
        for (int call = 0; ; call++) {
            start(1, 2);
            outliveTheLayers();
            memory.beforeCall(call, () -> {
                throw new Killed();
            });
            try {
                run(1);
                assertThat(call).isGreaterThan(20);
                return;
            } catch (Killed killed) {
                assertThat(goodBackups()).as("killed at call %d", call).isNotEmpty();
            }
            outliveTheLayers();
            run(1);
            cluster.work();
            assertThat(memory.list("backup-")).as("killed at call %d", call).hasSize(4);
            assertThat(cluster.codes()).isEmpty();
        }
    }

    @Test
    void aDeposedLeaderThatResumesAtAnyCallHarmsNoBackup() throws IOException {
        for (int fullCopies = 0; fullCopies < 4; fullCopies++) {
            boolean ofSuccessor = fullCopies % 2 == 1;
            for (int call = 0; ; call++) {
                start(1, 2);
                if (fullCopies > 1) {
                    outliveTheLayers();
                }
                memory.beforeCall(call, () -> {
                    cluster.leader++;
                    run(1);
                    if (ofSuccessor) {
                        outliveTheLayers();
                    }
                    run(1);
                });
                run(1);
                boolean interrupted = memory.wasInterrupted();
                assertThat(goodBackups())
                        .as("paused at call %d", call)
                        .hasSameSizeAs(listed())
                        .isNotEmpty();
                if (!interrupted) {
                    assertThat(call).isGreaterThan(20);
                    break;
                }
            }
        }
    }

    @Test
    void deletingTheBackupThatARunBuildsOnHarmsNoOther() throws IOException {
        for (int call = 0; ; call++) {
            start(5, 1);
            memory.beforeCall(call, () -> delete(false, 1));
            run(1);
            if (!memory.wasInterrupted()) {
                assertThat(call).isGreaterThan(20);
                return;
            }
            assertThat(goodBackups()).as("deleted at call %d", call).containsExactly(2);
        }
    }

    @Test
    void aPlainBackupAndAScheduledOneThatOverlapBothFinish() throws IOException {
        for (boolean pausesPlain : List.of(true, false)) {
            for (int call = 0; ; call++) {
                start(2, 2);
                memory.beforeCall(call, pausesPlain ? cluster::run : cluster::createPlain);
                if (pausesPlain) {
                    cluster.createPlain();
                } else {
                    cluster.run();
                }
                if (!memory.wasInterrupted()) {
                    assertThat(call).isGreaterThan(10);
                    break;
                }
                assertThat(goodBackups()).as("paused at call %d", call).hasSize(3);
                assertThat(Backups.in(store).list())
                        .extracting(BackupInfo::scheduled)
                        .containsOnlyOnce(false);
            }
        }
    }

    @Test
    void aRestoredClusterReportsItsMissingScheduleUntilTheOperatorDecides() throws IOException {
        start(3, 1);
        ScheduleDeclaration original =
                cluster.place().open(Optional.empty()).manifest().schedule().orElseThrow();
        ModelCluster restored = new ModelCluster(2, new MemoryPlace(), clock);

        restored.metadata = restored.metadata.lapse(original);
        assertThat(restored.codes()).containsExactly("backup_unscheduled");

        restored.metadata =
                restored.metadata.declare(Optional.empty(), clock.get()).lapse(original);
        assertThat(restored.codes()).isEmpty();
    }

    @Test
    void aNewLeaderKeepsTheCopiesAndTheStartOfItsPredecessorsRun() throws IOException {
        start(3, 0);
        cluster.write(CARTS);
        memory.beforeEachCall = () -> {
            if (cluster.leader == 0 && memory.objects.containsKey("backup-1/data/orders.2/rows/0")) {
                cluster.leader++;
                throw new IOException("interrupted");
            }
        };
        run(1);
        long startedMillis = clock.get();
        assertThat(goodBackups()).isEmpty();

        run(1);

        assertThat(goodBackups()).containsExactly(1);
        assertThat(cluster.place().read(1).manifest().startedMillis()).isEqualTo(startedMillis);
        assertThat(memory.list("backup-1/data/"))
                .allMatch(name -> name.contains("/carts.1/") || name.contains("/orders.1-"));
    }

    /** A deposed leader is paused in its listing, after the page on which the next backup would be. */
    @Test
    void aSweepThatMissesANewBackupKeepsWhatThatBuildsOn() throws IOException {
        start(1, 2);
        ArchiveStore paged = new ArchiveStore() {
            @Override
            public boolean putIfAbsent(String name, Bytes content) throws IOException {
                return memory.putIfAbsent(name, content);
            }

            @Override
            public Bytes get(String name) throws IOException {
                return memory.get(name);
            }

            @Override
            public List<String> list(String prefix) throws IOException {
                return memory.list(prefix).stream()
                        .filter(name -> !name.startsWith("backup-3/"))
                        .toList();
            }

            @Override
            public void delete(String name) throws IOException {
                memory.delete(name);
            }
        };
        PlaceSurvey earlier = PlaceSurvey.of(new BackupPlace(paged, Optional.empty(), PlaceService.silent()));
        run(1);

        new PlaceSweep(earlier, clock.get()).run(List.of(), 0, Set.of());

        assertThat(goodBackups()).containsExactly(3);
    }
}
