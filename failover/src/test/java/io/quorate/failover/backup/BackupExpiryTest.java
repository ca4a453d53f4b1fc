package io.quorate.failover.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.failover.backup.BackupManifest.SavedShard;
import io.quorate.failover.backup.BackupManifest.SavedState;
import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.ship.ShippedState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the place's side of scheduled backups, with states that depend on the backup's number. */
class BackupExpiryTest {
    private static final ClusterId CLUSTER = ClusterId.parse(new UUID(1, 2).toString());
    private ShardDescriptor shard;

    private final BackupReport report = new BackupReport(BackupListener.NONE);
    private MemoryPlace memory = new MemoryPlace();
    private ArchiveStore store = memory;

    private enum Run {
        INCREMENT,
        FULL,
        INCOMPLETE,
        PLAIN
    }

    /** The path also holds in the module that plants bugs. */
    @BeforeEach
    void readADescriptor() throws IOException {
        ArchiveStore fixture = new DirectoryArchiveStore(Path.of("../failover/src/test/backups/version-1"));
        shard = BackupManifest.decode(fixture.get("backup-1/manifest"))
                .shards()
                .get(1)
                .descriptor();
    }

    private static List<ShippedState> stateOf(int number) {
        SortedMap<Bytes, Bytes> state = new TreeMap<>();
        state.put(Bytes.utf8("constant"), Bytes.utf8("x".repeat(5000)));
        state.put(Bytes.utf8("key-" + number), Bytes.utf8("value"));
        return SampleStates.parts(state);
    }

    private BackupPlace place() {
        return new BackupPlace(store, Optional.empty(), report);
    }

    private void run(Run kind, int keep) throws IOException {
        int number = place().begin(CLUSTER, kind != Run.PLAIN);
        List<SavedShard> shards = kind == Run.PLAIN ? List.of() : List.of(copy(number, kind == Run.FULL));
        List<String> gaps = kind == Run.INCOMPLETE ? List.of("a replica is absent") : List.of();
        place().commit(
                        number,
                        new BackupManifest(
                                UUID.randomUUID(),
                                CLUSTER,
                                number,
                                shards,
                                Map.of(),
                                Map.of(),
                                Optional.empty(),
                                List.of(),
                                gaps,
                                kind != Run.PLAIN));
        if (kind != Run.PLAIN) {
            place().expire(number, keep);
        }
    }

    private SavedShard copy(int number, boolean full) throws IOException {
        List<ObjectRun> base = place().newestScheduledBefore(number)
                .filter(earlier -> !full)
                .flatMap(earlier -> earlier.shards().get(0).state())
                .flatMap(SavedState::layered)
                .map(LayeredState::base)
                .orElse(List.of());
        String path = "backup-" + number + "/data/s.1";
        SavedState state =
                new SavedState(path, "", 1, Optional.of(SampleStates.write(store, path, base, stateOf(number))));
        return new SavedShard(shard, false, Optional.of(state), List.of(), Optional.empty(), List.of());
    }

    /** Returns the numbers of the finished backups, after checking that each has its own state. */
    private List<Integer> intactBackups() throws IOException {
        List<StoredBackup> all = place().finished();
        for (StoredBackup backup : all) {
            for (SavedShard saved : backup.manifest().shards()) {
                assertThat(SampleStates.read(backup.open(saved, bytes -> {}))).isEqualTo(stateOf(backup.number()));
            }
        }
        return all.stream().map(StoredBackup::number).toList();
    }

    private void startWithTwoBackups() throws IOException {
        memory = new MemoryPlace();
        store = memory;
        run(Run.INCREMENT, 2);
        run(Run.INCREMENT, 2);
    }

    @Test
    void anExpiredBackupLeavesOnlyWhatKeptOnesNeed(@TempDir Path directory) throws IOException {
        store = new DirectoryArchiveStore(directory);
        run(Run.PLAIN, 1);
        run(Run.INCREMENT, 1);
        run(Run.INCREMENT, 1);

        assertThat(intactBackups()).containsExactly(1, 3);
        assertThat(store.list("backup-2/data")).containsExactly("backup-2/data/s.1/rows/0");
        assertThatThrownBy(() -> place().open(Optional.of(2))).hasMessageContaining("there is no backup 2");

        run(Run.FULL, 1);

        assertThat(intactBackups()).containsExactly(1, 4);
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("backup-1", "backup-4");
    }

    @Test
    void incompleteBackupsNeverPushOutTheLastCompleteOne() throws IOException {
        startWithTwoBackups();
        for (int i = 0; i < 3; i++) {
            run(Run.INCOMPLETE, 2);
        }

        assertThat(intactBackups()).containsExactly(2, 4, 5);
        assertThat(Backups.in(store).list()).extracting(BackupInfo::isComplete).containsExactly(true, false, false);
        assertThat(Backups.in(store).verify(Optional.empty()).warnings())
                .containsExactly("backup 5 is incomplete: a replica is absent");

        run(Run.INCREMENT, 2);

        assertThat(intactBackups()).containsExactly(5, 6);
    }

    @Test
    void nothingExpiresWhileAManifestIsUnreadable() throws IOException {
        startWithTwoBackups();
        memory.objects.put("backup-1/manifest", Bytes.utf8("damaged"));

        assertThatThrownBy(() -> run(Run.FULL, 1)).hasMessageContaining("backup-1 cannot be used");

        assertThat(intactBackups()).containsExactly(2, 3);
    }

    @Test
    void aRunThatIsKilledAtAnyCallHarmsNoBackupAndTheNextOneCleansUp() throws IOException {
        for (int call = 0; ; call++) {
            startWithTwoBackups();
            memory.beforeCall(call, () -> {
                throw new IllegalStateException("killed");
            });
            try {
                run(Run.FULL, 1);
                assertThat(call).isGreaterThan(20);
                return;
            } catch (IllegalStateException killed) {
                assertThat(intactBackups()).as("killed at call %d", call).isNotEmpty();
            }
            run(Run.FULL, 1);
            assertThat(memory.list("backup-")).as("killed at call %d", call).hasSize(3);
        }
    }

    @Test
    void aDeposedLeaderThatResumesAtAnyCallHarmsNoBackup() throws IOException {
        for (Run deposed : List.of(Run.INCREMENT, Run.FULL)) {
            for (List<Run> successor :
                    List.of(List.of(Run.FULL), List.of(Run.INCREMENT, Run.INCREMENT), List.of(Run.FULL, Run.FULL))) {
                int call = 0;
                while (overlap(call, deposed, successor)) {
                    assertThat(intactBackups())
                            .as("%s paused at call %d for %s", deposed, call, successor)
                            .isNotEmpty();
                    call++;
                }
                assertThat(call).isGreaterThan(20);
            }
        }
    }

    private boolean overlap(int call, Run deposed, List<Run> successor) throws IOException {
        startWithTwoBackups();
        memory.beforeCall(call, () -> {
            for (Run kind : successor) {
                run(kind, 1);
            }
        });
        try {
            run(deposed, 1);
        } catch (IOException | BackupException overtaken) {
            assertThat(overtaken).hasMessageContaining("backup");
        }
        return memory.wasInterrupted();
    }

    @Test
    void aDeposedLeaderExpiresNothingThatARunningSuccessorBuildsOn() throws IOException {
        startWithTwoBackups();
        int deposed = place().begin(CLUSTER, true);
        int successor = place().begin(CLUSTER, true);
        Map<Integer, SavedShard> copies = Map.of(deposed, copy(deposed, true), successor, copy(successor, false));

        for (int number : List.of(deposed, successor)) {
            place().commit(
                            number,
                            new BackupManifest(
                                    UUID.randomUUID(),
                                    CLUSTER,
                                    number,
                                    List.of(copies.get(number)),
                                    Map.of(),
                                    Map.of(),
                                    Optional.empty(),
                                    List.of(),
                                    List.of(),
                                    true));
            place().expire(number, 1);
        }

        assertThat(intactBackups()).containsExactly(successor);
    }

    @Test
    void aPlainBackupAndScheduledOnesThatOverlapAllFinish() throws IOException {
        for (Run paused : List.of(Run.PLAIN, Run.FULL)) {
            for (int call = 0; ; call++) {
                startWithTwoBackups();
                memory.beforeCall(call, () -> run(paused == Run.PLAIN ? Run.INCREMENT : Run.PLAIN, 2));
                run(paused, 2);
                if (!memory.wasInterrupted()) {
                    assertThat(call).isGreaterThan(10);
                    break;
                }
                assertThat(intactBackups()).hasSize(3);
                assertThat(Backups.in(store).list())
                        .extracting(BackupInfo::scheduled)
                        .containsOnlyOnce(false);
            }
        }
    }

    @Test
    void version2IsStillRead() throws IOException {
        store = new DirectoryArchiveStore(Path.of("src/test/backups/version-2"));

        assertThat(intactBackups()).containsExactly(2);
        assertThat(store.get("backup-2/manifest").utf8()).startsWith("QUORATE-BACKUP 2 ");
    }
}
