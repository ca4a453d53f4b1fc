package io.quorate.statemachine.raft.sync;

import io.quorate.statemachine.store.apply.CheckpointStorage;
import io.quorate.wal.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorageDirectory;

/**
 * Has Ratis install a checkpoint that the follower has fetched. The leader sends a snapshot of one chunk without data. Before Ratis sees it,
 * the follower moves the checkpoint to where Ratis collects that snapshot. So Ratis checks the term, replaces the checkpoints and purges the
 * log as for any snapshot.
 *
 * <p>The chunk continues a file that only {@link #stage} creates. A follower that has staged nothing, whatever its release, therefore fails
 * in {@code SnapshotManager.open}, and never installs an empty snapshot. Both files are named like Ratis' own checksum files, which mark a
 * checkpoint as received and are never sent on.
 */
public final class FetchedSnapshot {
    /** Ratis creates its digest at the start of a file, and cannot continue another file without one. */
    private static final String BEGUN = "begun.md5";

    private static final String STAGED = "fetched.md5";

    private FetchedSnapshot() {}

    /** Returns the chunk that the leader sends. */
    public static SnapshotChunkProto chunk(String requestId, TermIndex entry) {
        return SnapshotChunkProto.newBuilder()
                .setRequestId(requestId)
                .setTermIndex(entry.toProto())
                .setDone(true)
                .addFileChunks(FileChunkProto.newBuilder().setFilename(pathOf(entry, BEGUN)))
                .addFileChunks(FileChunkProto.newBuilder()
                        .setFilename(pathOf(entry, STAGED))
                        .setOffset(1))
                .build();
    }

    private static String pathOf(TermIndex entry, String file) {
        return RaftStorageDirectory.STATE_MACHINE_DIR_NAME + "/" + nameOf(entry) + "/" + file;
    }

    private static String nameOf(TermIndex entry) {
        return CheckpointStorage.nameOf(entry.getTerm(), entry.getIndex());
    }

    static boolean isAskedForBy(SnapshotChunkProto chunk) {
        return chunk.getFileChunksCount() == 2
                && chunk.equals(chunk(chunk.getRequestId(), TermIndex.valueOf(chunk.getTermIndex())));
    }

    /** Moves a checkpoint into the directory of a snapshot, or deletes it if that fails. */
    static void stage(Path checkpoint, TermIndex entry, Path snapshot) throws IOException {
        try {
            Files.write(checkpoint.resolve(STAGED), new byte[1]);
            Files.move(checkpoint, Files.createDirectories(snapshot).resolve(nameOf(entry)));
        } finally {
            DurableFiles.deleteTree(checkpoint);
        }
    }

    /** Returns true for an installed checkpoint that was fetched, and thus checked. */
    public static boolean wasFetched(Path checkpoint) {
        return Files.exists(checkpoint.resolve(STAGED));
    }
}
