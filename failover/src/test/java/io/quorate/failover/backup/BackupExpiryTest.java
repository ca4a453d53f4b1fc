package io.quorate.failover.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.ship.ShippedState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the real schedule over a {@link ModelCluster}, with one fault in each test. */
class BackupExpiryTest {
    private static final ShardId ORDERS = ModelCluster.ORDERS;
    private static final ShardId CARTS = ModelCluster.CARTS;

    private final AtomicLong clock = new AtomicLong(1_000_000_000_000L);
    private MemoryPlace memory = new MemoryPlace();
    private ArchiveStore store = memory;
    private ModelCluster cluster = new ModelCluster(1, store, clock);

    private static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    private void start(int keep, int runs) throws IOException {
        memory = new MemoryPlace();
        store = memory;
        cluster = new ModelCluster(1, store, clock);
        cluster.schedule(keep);
        run(runs);
    }

    private void run(int times) {
        IntStream.range(0, times).forEach(run -> cluster.run());
    }

    private List<BackupCondition> listed() throws IOException {
        return PlaceSurvey.of(cluster.place()).conditions(clock.get());
    }

    /** Returns the numbers of the backups that are listed as good, after checking that each restores what it has copied. */
    private List<Integer> goodBackups() throws IOException {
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

    private void delete(boolean force, Integer... numbers) throws IOException {
        BackupDeletion.run(cluster.place(), List.of(numbers), force, PlaceService.silent(), clock.get());
    }

    /** Makes the next run a full copy. */
    private void outliveTheLayers() {
        clock.addAndGet(BackupBase.MAX_AGE.toMillis());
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
    void nothingExpiresUntilAnUnreadableManifestIsDeleted() throws IOException {
        start(1, 1);
        run(1);
        memory.objects.put("backup-2/manifest", Bytes.utf8("damaged"));
        run(2);

        assertThat(goodBackups()).containsExactly(3, 4);
        assertThat(cluster.codes()).containsExactly("backup_damaged");

        delete(false, 2);
        cluster.work();
        assertThat(goodBackups()).containsExactly(4);
        assertThat(cluster.codes()).isEmpty();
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
    void aDamagedLastCopyIsReportedAsOneAndItsDeletionIsNotAdvised() throws IOException {
        start(1, 0);
        cluster.write(CARTS);
        run(1);
        cluster.remove(CARTS);
        run(2);
        memory.objects.remove("backup-1/data/orders.1/outline/0");

        cluster.work();

        assertThat(cluster.codes()).containsExactly("backup_damaged", "backup_retained");
        assertThat(cluster.findings().stream().flatMap(finding -> finding.actions().stream()))
                .noneMatch(NextAction::givesUpData);

        memory.objects.keySet().removeIf(name -> name.startsWith("backup-1/"));
        run(3);
        assertThat(cluster.metadata.ledger().place().damaged())
                .as("after it has vanished")
                .containsExactly(1);
    }

    @Test
    void aLastCopyWithoutItsManifestIsWholeAgainOnceThatIsPutBack() throws IOException {
        start(1, 0);
        cluster.write(CARTS);
        run(2);
        cluster.remove(CARTS);
        run(1);
        Bytes manifest = memory.objects.remove("backup-2/manifest");
        run(1);

        cluster.metadata = cluster.metadata.declare(Optional.empty(), clock.get());
        cluster.schedule(1);
        run(3);
        assertThat(cluster.codes()).containsExactly("backup_damaged");

        memory.objects.put("backup-2/manifest", manifest);
        assertThat(goodBackups()).containsExactly(2, 7);
    }

    @Test
    void aDamagedManifestThatACommandFindsIsReportedBeforeTheNextRun() throws IOException {
        start(2, 1);
        cluster.work();
        memory.flipABit("backup-1/manifest");

        assertThatThrownBy(() -> BackupCheck.run(cluster.place(), Optional.empty(), PlaceService.silent(), clock::get))
                .hasMessageContaining("damaged");
        cluster.work();

        assertThat(cluster.codes()).contains("backup_damaged");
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
    void aRuleThatDeletesOldObjectsIsReportedAndHealed() throws IOException {
        start(2, 2);
        Set<String> old = Set.copyOf(memory.objects.keySet());
        run(5);
        memory.objects.keySet().removeAll(old);

        assertThat(goodBackups()).isEmpty();
        cluster.work();
        assertThat(cluster.codes()).contains("backup_damaged");

        clock.addAndGet(5000);
        cluster.work();
        assertThat(goodBackups()).containsExactly(8);
        assertThat(PlaceOwner.of(store)).contains(cluster.id);
        run(1);
        assertThat(cluster.codes()).isEmpty();
    }

    @Test
    void aRuleThatSparesTheStatedAgeHarmsNoBackup() throws IOException {
        start(2, 0);
        Map<String, Long> written = new HashMap<>();
        for (int day = 0; day < 30; day++) {
            clock.addAndGet(Duration.ofHours(23).toMillis());
            run(1);
            memory.objects.keySet().forEach(name -> written.putIfAbsent(name, clock.get()));
            long limit = clock.get() - BackupBase.MAX_AGE.plusDays(2).toMillis();
            memory.objects.keySet().removeIf(name -> written.get(name) < limit);
            written.keySet().retainAll(memory.objects.keySet());

            assertThat(goodBackups()).as("on day %d", day).hasSize(Math.min(2, day + 1));
            assertThat(cluster.codes()).isEmpty();
        }
    }

    @Test
    void anEmptiedPlaceIsReportedUntilTheOperatorConfirmsIt() throws IOException {
        start(2, 2);
        memory.objects.clear();

        cluster.work();
        assertThat(cluster.codes()).containsExactly("backup_failing");
        run(1);
        assertThat(memory.objects).as("it may be a lost mount").isEmpty();

        cluster.schedule(2);
        cluster.work();
        assertThat(goodBackups()).containsExactly(3);
        assertThat(cluster.codes()).isEmpty();
    }

    @Test
    void aBackupThatVanishesIsReportedUntilItsTimeIsOverOrItIsDeleted() throws IOException {
        start(3, 0);
        for (int run = 0; run < 3; run++) {
            outliveTheLayers();
            run(1);
        }
        memory.objects.keySet().removeIf(name -> name.matches("backup-[12]/.*"));

        cluster.work();
        assertThat(cluster.findings())
                .singleElement()
                .extracting(ClusterFinding::message)
                .asString()
                .contains("backups 1, 2", "vanished");
        delete(false, 2);
        cluster.work();
        assertThat(cluster.metadata.ledger().place().damaged()).containsExactly(1);
        run(2);
        assertThat(cluster.codes()).isEmpty();
    }

    @Test
    void readingBackFindsAFlippedBitInSmallStepsAndTheNextBackupIsAFullCopy() throws IOException {
        start(3, 3);
        assertThat(listed()).allMatch(found -> found.verified().isPresent());
        memory.flipABit("backup-1/data/orders.1/rows/0");
        cluster.readBytes = 1;
        cluster.schedule(Optional.of(Duration.ofDays(30)), Optional.empty());
        clock.addAndGet(Duration.ofDays(7).toMillis());

        int runs = 0;
        while (cluster.codes().isEmpty()) {
            assertThat(runs++).as("the steps until the damage is found").isLessThan(40);
            cluster.work();
        }
        cluster.readBytes = Long.MAX_VALUE;
        run(1);

        assertThat(goodBackups()).containsExactly(4);
        assertThat(cluster.codes()).containsExactly("backup_damaged");
    }

    @Test
    void damageThatACommandFindsEndsTheChain() throws IOException {
        start(3, 3);
        memory.flipABit("backup-1/data/orders.1/rows/0");

        assertThatThrownBy(() ->
                        BackupCheck.run(cluster.place(), Optional.of(1), PlaceService.silent(), clock::incrementAndGet))
                .hasMessageContaining("damaged");
        cluster.work();
        run(1);

        assertThat(goodBackups()).containsExactly(4);
    }

    @Test
    void aBackupThatWasReadBackGivesWayOnlyToOneThatWas() throws IOException {
        start(1, 1);
        cluster.readBytes = 0;
        run(3);
        assertThat(goodBackups()).containsExactly(1, 4);

        cluster.readBytes = Long.MAX_VALUE;
        run(1);
        assertThat(goodBackups()).containsExactly(5);
    }

    @Test
    void aLowerKeepFreesAPlaceThatIsFullAtAnyByte() throws IOException {
        for (int room = 0; room < 3000; room += 73) {
            start(100, 0);
            for (int run = 0; run < 6; run++) {
                outliveTheLayers();
                run(1);
            }
            memory.capacityBytes = memory.usedBytes() + room;
            run(5);
            assertThat(cluster.findings().get(0).message())
                    .as("with room for %d", room)
                    .contains("No space");

            // The schedule is set without a write to the place, as it must be for a full one.
            StoredSchedule stored = cluster.metadata.schedule().orElseThrow();
            cluster.metadata = cluster.metadata.declare(
                    Optional.of(new ScheduleOps.Wanted(stored.wanted().marker(), stored.everyMillis(), 1)),
                    clock.get());
            run(3);

            assertThat(cluster.codes()).as("with room for %d", room).isEmpty();
            assertThat(ModelCluster.read(cluster.place().open(Optional.empty())))
                    .isEqualTo(cluster.data());
        }
    }

    @Test
    void withoutTheRightToDeleteARunMakesNoMoreCallsThanAnEarlierOne() throws IOException {
        start(2, 0);
        memory.deletes = false;
        List<Integer> calls = new ArrayList<>();
        for (int run = 0; run < 30; run++) {
            memory.calls = 0;
            outliveTheLayers();
            run(1);
            calls.add(memory.calls);
        }

        assertThat(calls.get(29)).isEqualTo(calls.get(6));
        assertThat(goodBackups()).containsExactly(29, 30);
        assertThat(cluster.codes()).containsExactly("backup_retained");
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
    void aPlaceWithAnOwnerNotesAndDigestsIsStillReadAndBuiltOn() throws IOException {
        ArchiveStore fixture = new DirectoryArchiveStore(Path.of("src/test/backups/version-2-digests"));
        for (String name : fixture.list("")) {
            memory.putIfAbsent(name, fixture.get(name));
        }
        clock.addAndGet(2 * ModelCluster.EVERY.toMillis());

        assertThat(PlaceOwner.of(store)).contains(cluster.id);
        assertThat(listed()).extracting(BackupCondition::inUse).containsExactly(true, false);
        assertThat(listed()).allMatch(found -> found.verified().isPresent());
        assertThat(listed().get(0).lastCopyOf()).containsExactly(CARTS);
        StoredBackup newest = cluster.place().open(Optional.empty());
        assertThat(ModelCluster.read(newest)).isEqualTo(Map.of(ORDERS, List.of("1-000007", "1-000009")));
        assertThat(newest.manifest()
                        .schedule()
                        .flatMap(ScheduleDeclaration::wanted)
                        .orElseThrow()
                        .keep())
                .isEqualTo(1);

        LayerWriter next = BackupBase.of(newest.manifest(), PlaceListing.of(store), clock.get())
                .writer(store, "backup-3/data/orders.1", ORDERS);
        for (ShippedState part :
                SampleStates.read(newest.open(newest.manifest().shards().get(0), bytes -> {}))) {
            next.add(part);
        }
        assertThat(next.finish().layers())
                .as("an unchanged state adds no layer")
                .hasSize(2);
    }

    @Test
    void version2IsStillRead() throws IOException {
        store = new DirectoryArchiveStore(Path.of("src/test/backups/version-2"));
        BackupPlace place = new BackupPlace(store, Optional.empty(), PlaceService.silent());
        SortedMap<Bytes, Bytes> state = new TreeMap<>(
                Map.of(Bytes.utf8("constant"), Bytes.utf8("x".repeat(5000)), Bytes.utf8("key-2"), Bytes.utf8("value")));
        StoredBackup backup = place.open(Optional.empty());

        assertThat(place.inspect(0)).singleElement().matches(found -> found.damage()
                .isEmpty());
        assertThat(SampleStates.read(backup.open(backup.manifest().shards().get(0), bytes -> {})))
                .isEqualTo(SampleStates.parts(state));
        assertThat(store.get("backup-2/manifest").utf8()).startsWith("QUORATE-BACKUP 2 ");
    }
}
