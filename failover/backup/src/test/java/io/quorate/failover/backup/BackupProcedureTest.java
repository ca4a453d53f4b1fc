package io.quorate.failover.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.failover.backup.BackupManifest.SavedFile;
import io.quorate.failover.backup.BackupManifest.SavedShard;
import io.quorate.failover.procedure.Memo;
import io.quorate.failover.procedure.NextStep;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.Procedure;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.topology.layout.Redundancy;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.stripe.StripeForm;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Stops the runner of a backup at every call to the place, while a successor finishes or aborts the backup. */
class BackupProcedureTest {
    private static final ClusterId CLUSTER = new ClusterId(new UUID(1, 2));
    private static final UUID ID = new UUID(3, 4);
    private static final List<ShardId> SHARDS = List.of(new ShardId("a"), new ShardId("b"));

    private final List<ShardId> copied = new ArrayList<>();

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

    private static ShardInventory.Source sourceOf(ShardId name) {
        return new ShardInventory.Source(name, ID, false, LogHistory.NONE, List.of("all"), false);
    }

    private static SavedShard savedAt(ShardId name, String path) {
        Peer member = new Peer(PeerId.parse("n1.0000000000000001"), "127.0.0.1:1", Role.VOTER);
        SavedFile file = new SavedFile(
                "f",
                new StripeForm(Redundancy.parse("raid1:2"), 1 << 16),
                path + "/file-1",
                1,
                Bytes.utf8("x").crc32c(),
                1);
        return new SavedShard(
                new ShardDescriptor(CLUSTER, name, Generation.FIRST, "kv", List.of(member)),
                false,
                Optional.empty(),
                List.of(file),
                Optional.empty(),
                List.of());
    }

    private final class TwoObjects implements BackupProcedure.Copying {
        @Override
        public int begin() throws IOException {
            return place.begin(CLUSTER);
        }

        @Override
        public BackupManifest copy(CopyReceipts receipts, UUID id) throws IOException {
            Map<ShardId, SavedShard> saved = new HashMap<>();
            receipts.inherited().forEach(receipt -> saved.put(receipt.source().name(), receipt.shard()));
            for (ShardId name : SHARDS) {
                if (!saved.containsKey(name)) {
                    String path = receipts.nextPath(name);
                    place.folder(receipts.number()).putIfAbsent(path + "/file-1/0", Bytes.utf8("x"));
                    copied.add(name);
                    saved.put(name, savedAt(name, path));
                    receipts.add(
                            path,
                            new CopyReceipts.Receipt(
                                    id, 1, sourceOf(name), saved.get(name), List.of(), Optional.empty()));
                }
            }
            return new BackupManifest(
                    id,
                    CLUSTER,
                    1,
                    List.copyOf(saved.values()),
                    Map.of(),
                    Map.of(),
                    Optional.empty(),
                    List.of(),
                    List.of("a gap"),
                    false,
                    Optional.empty(),
                    Optional.empty(),
                    List.of());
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
                StoredBackup backup = place.read(found.backup().number());
                assertThat(backup.manifest().shards()).hasSameSizeAs(SHARDS);
                backup.verify(backup.manifest().shards(), PlaceService.silent());
                if (kills) {
                    assertThat(place.folder(backup.number()).list("data/")).hasSameSizeAs(SHARDS);
                }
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

    private void failAfterTheFirstShard(boolean deposed) throws IOException {
        begin();
        store.afterEachWrite = name -> {
            if (name.endsWith("receipts/a.1")) {
                claim += deposed ? 1 : 0;
                throw new AdminException(AdminError.FAILED, "the copy broke off");
            }
        };
        assertThatThrownBy(() -> run(false)).isInstanceOf(AdminException.class);
        store.afterEachWrite = name -> {};
        copied.clear();
    }

    @Test
    void aSuccessorCopiesOnlyTheShardsThatAreLeft() throws IOException {
        failAfterTheFirstShard(true);

        run(false);

        assertThat(copied).containsExactly(new ShardId("b"));
        assertThat(place.isCommitted(1, ID)).isTrue();
    }

    @Test
    void aCopyThatLacksAnObjectOrHasADamagedReceiptIsMadeAgain() throws IOException {
        failAfterTheFirstShard(true);
        store.delete("backup-1/data/a.1/file-1/0");
        run(false);
        assertThat(copied).isEqualTo(SHARDS);

        failAfterTheFirstShard(true);
        store.flipABit("backup-1/data/receipts/a.1");
        run(false);
        assertThat(copied).isEqualTo(SHARDS);
    }

    @Test
    void aRunnerThatFailsByItselfLeavesNeitherDataNorAClaim() throws IOException {
        failAfterTheFirstShard(false);

        assertThat(store.list("backup-")).containsExactly("backup-1/manifest");
    }

    @Test
    void aReceiptKeepsItsStoredForm() throws IOException {
        ShardId name = SHARDS.get(0);
        CopyReceipts.Receipt receipt = new CopyReceipts.Receipt(
                ID, 1, sourceOf(name), savedAt(name, "data/a.1"), List.of("a gap"), Optional.empty());
        String json = """
                {"run":"00000000-0000-0003-0000-000000000004","startedMillis":1,"source":{"name":"a",\
                "group":"00000000-0000-0003-0000-000000000004","standby":false,"history":"AAA=","routes":["all"],\
                "restoring":false},"shard":{"descriptor":{"cluster":"00000000-0000-0001-0000-000000000002","shard":"a",\
                "generation":1,"application":"kv","applyVersion":1,"standby":false,"peers":[{"id":"n1.0000000000000001",\
                "address":"127.0.0.1:1","role":"VOTER"}]},"standby":false,"files":[{"name":"f",\
                "form":{"redundancy":{"level":"RAID1","data":1,"copies":2,"parity":0},"chunkBytes":65536},\
                "path":"data/a.1/file-1","sizeBytes":1,"crc32c":-1455661165,"sinceMillis":1}],"slots":[]},\
                "gaps":["a gap"]}""";
        Bytes pinned = new Encoder().u8(1).raw(Bytes.utf8(json)).checksum().toBytes();

        assertThat(receipt.encode()).isEqualTo(pinned);
        assertThat(CopyReceipts.Receipt.decode(pinned)).isEqualTo(receipt);
    }
}
