package io.quorate.statemachine.raft;

import io.quorate.statemachine.raft.scan.RaftLogScanner;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.io.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * What a {@link Preload} has sealed: a directory that becomes that of the Raft group by one rename. The group then begins as one whose log was
 * cut behind a checkpoint.
 *
 * <pre>
 * sm/checkpoint.1_1    of a term in which nobody leads; not 0, since Ratis counts no vote of who has nothing later
 * current/raft-meta    in that term, so that the first election is for the next
 * FINGERPRINT          there only while the checkpoint is whole and durable
 * </pre>
 */
record FirstState(Path directory) {
    static final long TERM = 1;
    static final long INDEX = 1;

    private Path mark() {
        return directory.resolve("FINGERPRINT");
    }

    /** In place of the one that is there. */
    void write(StateStore store, String fingerprint) throws IOException {
        delete();
        Path checkpoints = directory.resolve("sm");
        DurableFiles.createDirectories(checkpoints);
        store.checkpoint(checkpoints.resolve(CheckpointStorage.nameOf(TERM, INDEX)));
        RaftLogScanner.format(directory, TERM);
        DurableFiles.writeAtomically(mark(), ByteBuffer.wrap(fingerprint.getBytes(StandardCharsets.US_ASCII)));
    }

    /** Empty if there is none that is whole. */
    Optional<String> fingerprint() throws IOException {
        return Files.exists(mark())
                ? Optional.of(new String(Files.readAllBytes(mark()), StandardCharsets.US_ASCII))
                : Optional.empty();
    }

    /** Nothing if there is none. */
    void moveTo(Path group) throws IOException {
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
