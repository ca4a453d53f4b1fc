package io.quorate.gossip.engine;

import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.merge.VersionVector;
import io.quorate.wal.transfer.CheckpointDownload;
import io.quorate.wal.transfer.CheckpointReceiver.Order;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.LoggerFactory;

/** Downloads and checks the checkpoints that a replica asks for, one at a time. Thread-safe. */
final class SnapshotFetch {
    /** The other replica writes a checkpoint before its first answer. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);

    private final GroupParts parts;
    private volatile Optional<CheckpointDownload<Fetched>> download = Optional.empty();

    /** A checkpoint on the disk, and the writes that it holds. */
    record Fetched(Path directory, VersionVector vector) {}

    SnapshotFetch(GroupParts parts) {
        this.parts = parts;
    }

    long receivedBytes() {
        return download.filter(last -> !last.result().isDone())
                .map(CheckpointDownload::receivedBytes)
                .orElse(0L);
    }

    void cancel() {
        download.ifPresent(CheckpointDownload::cancel);
    }

    CompletableFuture<Fetched> start(String address) {
        Optional<String> full = parts.store().diskFull();
        if (full.isPresent()) {
            return CompletableFuture.failedFuture(new IOException(full.get()));
        }
        Order order = new Order(
                parts.files().group(),
                0,
                false,
                request -> parts.transport().call(address, request, CALL_TIMEOUT),
                parts.store().room());
        CheckpointDownload<Fetched> started = parts.files().incoming().start(order, (received, filesChecked) -> {
            Path directory = received.checkpoint().directory();
            return new Fetched(directory, StoredKeys.vectorOf(parts.store().verify(directory, filesChecked)));
        });
        download = Optional.of(started);
        return started.result();
    }

    void installed() {
        download.ifPresent(CheckpointDownload::installed);
    }

    /** Keeps the files of a checkpoint that will not be installed, for the next attempt. */
    void giveBack(Fetched fetched) {
        cancel();
        parts.files().incoming().giveBack(parts.files().group(), fetched.directory());
    }

    static void discard(Path directory) {
        try {
            DurableFiles.deleteTree(directory);
        } catch (IOException e) {
            LoggerFactory.getLogger(SnapshotFetch.class).warn("cannot delete {}; the next start will", directory, e);
        }
    }
}
