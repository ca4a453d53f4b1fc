package io.quorate.gossip.engine;

import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.transfer.CheckpointReceiver;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;

/** The paths of one replica below the engine's directory; see {@link GossipEngine}. */
record GroupFiles(Path root, UUID group, CheckpointReceiver incoming) {
    Path directory() {
        return root.resolve(group.toString());
    }

    Path replica() {
        return directory().resolve("replica");
    }

    Path log() {
        return directory().resolve("log");
    }

    Path combinedLog() {
        return directory().resolve("log.combined");
    }

    Path replacedLog() {
        return directory().resolve("log.replaced");
    }

    Path handedOver(long version) {
        return directory().resolve("handed-over-" + version);
    }

    Path awaited() {
        return directory().resolve("awaited");
    }

    Path left() {
        return root.resolve(group + ".left");
    }

    /**
     * Gives the replica its origin. The log's directory exists first, so that its absence later means that it was lost.
     *
     * @throws IOException if a deleted replica had this origin or a later one
     */
    void begin(ReplicaFile file) throws IOException {
        checkUnused(file);
        DurableFiles.createDirectories(log());
        file.write(replica());
    }

    void checkUnused(ReplicaFile file) throws IOException {
        if (readLeft()
                .filter(earlier -> earlier.self().joined() >= file.self().joined())
                .isPresent()) {
            throw new IOException(
                    "the data of replica " + file.self()
                            + " was deleted, so it would use sequence numbers twice; remove the node from the shard and add it again");
        }
    }

    /** A damaged file counts as absent. The replica still continues its sequence numbers only if its peers confirm them. */
    private Optional<ReplicaFile> readLeft() throws IOException {
        try {
            return ReplicaFile.read(left());
        } catch (IOException e) {
            if (!DiskErrors.isPermanentDamage(e)) {
                throw e;
            }
            return Optional.empty();
        }
    }

    void delete() throws IOException {
        incoming.discard(group);
        if (Files.exists(replica())) {
            DurableFiles.writeAtomically(left(), ByteBuffer.wrap(Files.readAllBytes(replica())));
        }
        DurableFiles.deleteTree(directory());
        DurableFiles.syncDirectory(root);
    }
}
