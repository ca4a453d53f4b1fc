package io.quorate.failover.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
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
import org.junit.jupiter.api.Test;

/** Checks what the schedule does with a place that is old, is full, or loses objects. */
class FailingPlaceTest extends ScheduleScenario {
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
    void aDamagedLastCopyIsReportedAsOneAndItsDeletionIsNotAdvised() throws IOException {
        start(1, 0);
        cluster.write(CARTS);
        run(1);
        cluster.remove(CARTS);
        run(2);
        memory.objects.remove("backup-1/data/orders.2/outline/0");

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
    void aRunDoesNotBuildOnRowsThatAreGoneEvenIfTheirDigestsAreThere() throws IOException {
        start(2, 2);
        memory.objects.remove("backup-1/data/orders.1/rows/0");

        run(1);

        assertThat(goodBackups()).containsExactly(3);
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
    void aBackupThatVanishesAtAnyCallAfterItsRunIsReported() throws IOException {
        int finishedRuns = 0;
        boolean wentBack = true;
        for (int call = 0; wentBack; call++) {
            start(5, 1);
            Map<String, Bytes> image = Map.copyOf(memory.objects);
            int callsAfterManifest = call;
            memory.afterEachWrite = name -> {
                if (name.equals("backup-2/manifest")) {
                    memory.beforeCall(callsAfterManifest, () -> {
                        memory.objects.clear();
                        memory.objects.putAll(image);
                    });
                }
            };
            run(1);
            wentBack = memory.wasInterrupted();
            memory.afterEachWrite = name -> {};

            if (wentBack && cluster.metadata.schedule().orElseThrow().history().number() == 2) {
                finishedRuns++;
                run(1);
                assertThat(cluster.metadata.ledger().place().damaged())
                        .as("if the place goes back before call %d", call)
                        .contains(2);
            }
        }
        assertThat(finishedRuns).isPositive();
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

        assertThat(place.inspect(0))
                .singleElement()
                .matches(found -> found.damage().isEmpty());
        assertThat(SampleStates.read(backup.open(backup.manifest().shards().get(0), bytes -> {})))
                .isEqualTo(SampleStates.parts(state));
        assertThat(store.get("backup-2/manifest").utf8()).startsWith("QUORATE-BACKUP 2 ");
    }
}
