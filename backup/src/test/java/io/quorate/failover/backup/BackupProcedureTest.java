package io.quorate.failover.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.failover.procedure.Memo;
import io.quorate.failover.procedure.NextStep;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.Procedure;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ClusterId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Stops the runner of a backup at every call to the place, while a successor finishes or aborts the backup. */
class BackupProcedureTest {
    private static final ClusterId CLUSTER = new ClusterId(new UUID(1, 2));
    private static final UUID ID = new UUID(3, 4);
    private static final List<String> OBJECTS = List.of("data/a", "data/b");

    private MemoryPlace store;
    private BackupPlace place;
    private Memo stored;
    private int claim;

    /** Ends a runner as the death of its process does, with no cleanup. */
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    private void begin() throws IOException {
        store = new MemoryPlace();
        place = new BackupPlace(store, Optional.empty(), PlaceService.silent());
        place.mark(BackupPlace.Purpose.OPERATION, ID, CLUSTER);
        stored = Memo.inMemory();
    }

    /** Claims the operation. As in the metadata, earlier runners keep what they have read, and can write nothing more. */
    private Memo claimedMemo() {
        int own = ++claim;
        Memo seen = Memo.inMemory();
        stored.read(BackupProcedure.Claim.class).ifPresent(seen::write);
        return new Memo() {
            @Override
            public <T extends Record> Optional<T> read(Class<T> type) {
                return seen.read(type);
            }

            @Override
            public void write(Record value) {
                if (own != claim) {
                    throw new AdminException("DEPOSED", "another runner has taken over");
                }
                seen.write(value);
                stored.write(value);
            }
        };
    }

    private final class TwoObjects implements BackupProcedure.Copying {
        @Override
        public int begin() throws IOException {
            return place.begin(CLUSTER);
        }

        @Override
        public BackupManifest copy(int number, UUID id) throws IOException {
            for (String name : OBJECTS) {
                place.folder(number).putIfAbsent(name, Bytes.EMPTY);
            }
            return new BackupManifest(
                    id,
                    CLUSTER,
                    1,
                    List.of(),
                    Map.of(),
                    Map.of(),
                    Optional.empty(),
                    List.of(),
                    List.of("a gap"),
                    false,
                    Optional.empty(),
                    Optional.empty());
        }
    }

    private NextStep<Result> run(boolean abort) {
        Procedure<Result> procedure =
                new BackupProcedure(place, ID, new TwoObjects(), claimedMemo(), PlaceService.silent());
        while (true) {
            NextStep<Result> step = abort ? procedure.nextOfAbort(0) : procedure.next(0);
            if (!(step instanceof NextStep.Act<Result> act)) {
                return step;
            }
            act.change().run();
        }
    }

    /** Returns how many backups the successor says there are. */
    private int succeed(boolean abort) {
        try {
            return run(abort) instanceof NextStep.Done<Result> ? 1 : 0;
        } catch (AdminException e) {
            assertThat(e).hasMessageContaining("is written, and that cannot be undone");
            return succeed(false);
        }
    }

    private void interruptEverywhere(boolean abort, boolean kills) throws IOException {
        for (int call = 0; ; call++) {
            begin();
            int[] reported = {-1};
            store.beforeCall(call, () -> {
                reported[0] = succeed(abort);
                if (kills) {
                    throw new Killed();
                }
            });
            try {
                run(false);
            } catch (Killed | AdminException deposed) {
                assertThat(reported[0])
                        .as("the first runner failed by itself: %s", deposed)
                        .isNotNegative();
            }
            if (!store.wasInterrupted()) {
                assertThat(call).isGreaterThan(10);
                return;
            }
            assertThat(place.inspect(0)).as("the backups after call %d", call).hasSize(reported[0]);
            for (BackupCondition found : place.inspect(0)) {
                assertThat(place.folder(found.backup().number()).list("data/")).isEqualTo(OBJECTS);
            }
            assertThat(store.objects.keySet()).noneMatch(name -> name.startsWith("operation-"));
        }
    }

    @Test
    void aSuccessorLeavesExactlyOneWholeBackupWhateverTheEarlierRunnerDoes() throws IOException {
        interruptEverywhere(false, true);
        interruptEverywhere(false, false);
    }

    @Test
    void anAbortLeavesNoBackupOrIsRefused() throws IOException {
        interruptEverywhere(true, true);
        interruptEverywhere(true, false);
    }

    @Test
    void aSuccessorReportsWhatTheCommittedBackupLacks() throws IOException {
        begin();
        run(false);
        BackupResult result = ((NextStep.Done<Result>) run(false)).result().reportAs(BackupResult.class);
        assertThat(result.backup().number()).isEqualTo(1);
        assertThat(result.partial()).isTrue();
        assertThat(result.warnings()).containsExactly("a gap");
    }

    @Test
    void aNodeThatDoesNotSeeTheMarkerWritesNothing() throws IOException {
        begin();
        store.objects.clear();
        assertThatThrownBy(() -> run(false)).hasMessageContaining("need the same storage");
        assertThat(store.objects).isEmpty();
    }
}
