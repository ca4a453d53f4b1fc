package io.quorate.statemachine.raft.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.engine.CopyRoom;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.SnapshotManager;
import org.apache.ratis.server.storage.StorageImplUtils;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotInstallSyncTest {
    @TempDir
    Path group;

    private Path temporary;
    private Path snapshots;
    private final List<Path> synced = new ArrayList<>();
    private SnapshotInstallSync sync;

    @BeforeEach
    void create() {
        temporary = group.resolve("tmp");
        snapshots = group.resolve("sm");
        sync = new SnapshotInstallSync(temporary, snapshots, directory -> {
            DirectorySync.FSYNC.sync(directory);
            synced.add(directory);
        });
    }

    @Test
    void aCrashBetweenTheTwoRenamesPutsTheFormerSnapshotBack() throws IOException {
        write("sm.tmp20260101/snapshot", "old");
        write("tmp/snapshot-7/snapshot", "new, never published");
        sync.recover();
        assertThat(snapshots.resolve("snapshot")).hasContent("old");
        assertThat(group.resolve("sm.tmp20260101")).doesNotExist();
        assertThat(temporary).doesNotExist();
        assertThat(synced).contains(group);
    }

    @Test
    void aCrashAfterBothRenamesRemovesTheFormerSnapshot() throws IOException {
        write("sm/snapshot", "new");
        write("sm.tmp20260101/snapshot", "old");
        sync.recover();
        assertThat(snapshots.resolve("snapshot")).hasContent("new");
        assertThat(group.resolve("sm.tmp20260101")).doesNotExist();
    }

    @Test
    void nothingToRecoverIsFine() throws IOException {
        sync.recover();
        new SnapshotInstallSync(group.resolve("none/tmp"), group.resolve("none/sm"), DirectorySync.FSYNC).recover();
        assertThat(snapshots).doesNotExist();
    }

    @Test
    void severalFormerSnapshotsAreNotChosenFrom() throws IOException {
        write("sm.tmp20260101/snapshot", "one");
        write("sm.tmp20260102/snapshot", "two");
        assertThatThrownBy(sync::recover)
                .isInstanceOf(IOException.class)
                .hasMessageContaining("sm.tmp20260101")
                .hasMessageContaining("sm.tmp20260102");
        assertThat(snapshots).doesNotExist();
    }

    @Test
    void aPublishedDirectoryIsSyncedOnceAndAReplacementAgain() throws IOException {
        sync.published();
        assertThat(synced).isEmpty();
        write("sm/snapshot", "one");
        sync.published();
        sync.published();
        assertThat(synced).containsExactly(group);
        write("tmp/snapshot-1/snapshot", "two");
        sync.beforePublish();
        Files.move(snapshots, group.resolve("sm.tmp1"));
        sync.published(); // between the two renames
        Files.move(temporary.resolve("snapshot-1"), snapshots);
        sync.beforeReply();
        sync.beforeReply();
        assertThat(synced).containsExactly(group, group, temporary);
    }

    @Test
    void replyingBeforeAnythingArrivedOrAfterItWasDiscardedIsFine() throws IOException {
        sync.beforeReply();
        write("tmp/snapshot-1/a", "chunk");
        sync.beforeReply();
        Files.writeString(temporary.resolve("snapshot-1/a"), "chunk and more");
        sync.beforeReply();
        Files.delete(temporary.resolve("snapshot-1/a"));
        sync.beforeReply();
        sync.beforePublish();
    }

    private static SnapshotChunkProto chunk(String request, int index) {
        return SnapshotChunkProto.newBuilder()
                .setRequestId(request)
                .setRequestIndex(index)
                .addFileChunks(FileChunkProto.newBuilder().setFilename("sm/a").setData(ByteString.copyFromUtf8("four")))
                .build();
    }

    @Test
    void aNewAttemptDeletesTheEarlierOneWhoseLateChunksAreThenRefused() throws IOException {
        sync.beforeChunk(chunk("1", 0), CopyRoom.UNLIMITED);
        write("tmp/snapshot-1/a", "four");
        sync.beforeChunk(chunk("1", 1), CopyRoom.UNLIMITED);
        assertThat(sync.receivedBytes()).isEqualTo(8);

        sync.beforeChunk(chunk("2", 0), CopyRoom.UNLIMITED);

        assertThat(temporary.resolve("snapshot-1")).doesNotExist();
        assertThat(sync.receivedBytes()).isEqualTo(4);
        assertThatThrownBy(() -> sync.beforeChunk(chunk("1", 1), CopyRoom.UNLIMITED))
                .hasMessageContaining("were discarded");
    }

    @Test
    void theChunksOfASilentLeaderAreDeletedAndCannotBeContinued() throws IOException {
        sync.beforeChunk(chunk("1", 0), CopyRoom.UNLIMITED);
        write("tmp/snapshot-1/a", "four");
        sync.discardAbandoned(System.nanoTime() - TimeUnit.HOURS.toNanos(1));
        assertThat(temporary.resolve("snapshot-1/a")).exists();

        sync.discardAbandoned(System.nanoTime() + TimeUnit.HOURS.toNanos(1));

        assertThat(temporary).isEmptyDirectory();
        assertThat(sync.receivedBytes()).isZero();
        assertThatThrownBy(() -> sync.beforeChunk(chunk("1", 1), CopyRoom.UNLIMITED))
                .hasMessageContaining("were discarded");
    }

    @Test
    void ratisInstallsAFetchedCheckpointAndFailsWhereNoneWasStaged() throws IOException {
        TermIndex entry = TermIndex.valueOf(2, 40);
        InstallSnapshotRequestProto request = InstallSnapshotRequestProto.newBuilder()
                .setSnapshotChunk(FetchedSnapshot.chunk("1", entry))
                .build();
        write("sm/checkpoint.1_7/a", "old");
        write("fetched/a", "new");
        try (RaftStorage storage = RaftStorage.newBuilder()
                        .setDirectory(group.toFile())
                        .setOption(RaftStorage.StartupOption.RECOVER)
                        .setStorageFreeSpaceMin(SizeInBytes.ZERO)
                        .build();
                StateMachine machine = new BaseStateMachine()) {
            SnapshotManager ratis = StorageImplUtils.newSnapshotManager(
                    RaftPeerId.valueOf("n1"), storage::getStorageDir, machine.getStateMachineStorage());
            sync.beforeChunk(request.getSnapshotChunk(), CopyRoom.UNLIMITED);
            assertThatThrownBy(() -> ratis.appendSnapshot(request, machine)).isInstanceOf(FileNotFoundException.class);

            sync.takeFetchedFrom(wanted -> Optional.of(group.resolve("fetched")).filter(held -> wanted.equals(entry)));
            sync.beforeChunk(request.getSnapshotChunk(), CopyRoom.UNLIMITED);
            ratis.appendSnapshot(request, machine);
            ratis.finalizeSnapshot(request);
        }

        assertThat(snapshots.toFile().list()).containsExactly("checkpoint.2_40");
        assertThat(snapshots.resolve("checkpoint.2_40/a")).hasContent("new");
        assertThat(FetchedSnapshot.wasFetched(snapshots.resolve("checkpoint.2_40")))
                .isTrue();
    }

    private void write(String name, String content) throws IOException {
        Path file = group.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
    }

    @Test
    void aTransferThatNoLongerFitsIsRefusedAndLeavesNothing() throws IOException {
        List<Long> required = new ArrayList<>();
        SnapshotChunkProto.Builder chunk = SnapshotChunkProto.newBuilder()
                .setTotalSize(10)
                .addFileChunks(FileChunkProto.newBuilder().setData(ByteString.copyFromUtf8("four")));
        sync.beforeChunk(chunk.build(), required::add);
        sync.beforeChunk(chunk.setRequestIndex(1).build(), required::add);
        write("tmp/snapshot-7/snapshot", "fourfour");
        write("sm/snapshot", "old");

        assertThatThrownBy(() -> sync.beforeChunk(chunk.setRequestIndex(2).build(), bytes -> {
                    throw new IOException("no room for " + bytes);
                }))
                .hasMessage("no room for 2");

        assertThat(required).containsExactly(10L, 6L);
        assertThat(sync.problem(-1)).contains("cannot receive a checkpoint: no room for 2");
        assertThat(sync.problem(0)).as("the log has brought it as far").isEmpty();
        assertThat(temporary).doesNotExist();
        assertThat(snapshots.resolve("snapshot")).hasContent("old");
    }
}
