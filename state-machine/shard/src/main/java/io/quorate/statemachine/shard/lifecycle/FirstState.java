package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.apply.CheckpointStorage;
import io.quorate.wal.io.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * What a {@link Preload} has sealed: a checkpoint with which a group begins, as if its log had been compacted up to there. Raft takes
 * the whole directory by one rename.
 *
 * <pre>
 * sm/checkpoint.1_1    of a term in which nobody leads; not 0, since Ratis counts no vote of who has nothing later
 * current/raft-meta    added by Raft: in that term, so that the first election is for the next
 * FINGERPRINT          there only while the checkpoint is whole and durable
 * </pre>
 */
public record FirstState(Path directory) {
    public static final long TERM = 1;
    public static final long INDEX = 1;

    private Path mark() {
        return directory.resolve("FINGERPRINT");
    }

    /** In place of the one that is there. */
    void write(StateStore store, String fingerprint) throws IOException {
        write(store, fingerprint, TERM);
    }

    /** Does the same with another term in the checkpoint's name. */
    void write(StateStore store, String fingerprint, long term) throws IOException {
        delete();
        Path checkpoints = directory.resolve("sm");
        DurableFiles.createDirectories(checkpoints);
        store.checkpoint(checkpoints.resolve(CheckpointStorage.nameOf(term, INDEX)));

        DurableFiles.writeAtomically(mark(), ByteBuffer.wrap(fingerprint.getBytes(StandardCharsets.US_ASCII)));
    }

    /** Empty if there is none that is whole. */
    public Optional<String> fingerprint() throws IOException {
        return Files.exists(mark())
                ? Optional.of(new String(Files.readAllBytes(mark()), StandardCharsets.US_ASCII))
                : Optional.empty();
    }

    /** Makes it the only checkpoint in a directory that does not exist yet; nothing if there is none. May be repeated. */
    void moveCheckpointTo(Path checkpoints) throws IOException {
        if (Files.exists(mark()) && Files.exists(directory.resolve("sm"))) {
            DurableFiles.createDirectories(checkpoints.getParent());
            DurableFiles.move(directory.resolve("sm"), checkpoints);
        }
        delete();
    }

    /** Nothing if there is none. */
    public void moveTo(Path group) throws IOException {
        if (Files.exists(mark())) {
            DurableFiles.move(directory, group);
        }
    }

    /** Nothing if there is none. */
    void delete() throws IOException {
        if (Files.deleteIfExists(mark())) {
            DurableFiles.syncDirectory(directory);
        }
        DurableFiles.deleteTree(directory);
    }
}
