package io.quorate.gossip.engine;

import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.merge.VersionVector;
import io.quorate.wal.transfer.CheckpointDownload;
import java.io.IOException;
import java.io.UncheckedIOException;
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
    private volatile Optional<CheckpointDownload> download = Optional.empty();

    /** A checkpoint on the disk, and the writes that it holds. */
    record Fetched(Path directory, VersionVector vector) {}

    SnapshotFetch(GroupParts parts) {
        this.parts = parts;
    }

    long receivedBytes() {
        return download.map(CheckpointDownload::receivedBytes).orElse(0L);
    }

    void cancel() {
        download.ifPresent(CheckpointDownload::cancel);
    }

    CompletableFuture<Fetched> start(String address) {
        Optional<String> full = parts.store().diskFull();
        if (full.isPresent()) {
            return CompletableFuture.failedFuture(new IOException(full.get()));
        }
        Path directory = parts.files().newIncoming();
        CheckpointDownload started = new CheckpointDownload(
                parts.files().group(),
                request -> parts.transport().call(address, request, CALL_TIMEOUT),
                directory,
                parts.store().room());
        download = Optional.of(started);
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        started.run(0);
                        return new Fetched(
                                directory, StoredKeys.vectorOf(parts.store().verify(directory)));
                    } catch (IOException e) {
                        discard(directory);
                        throw new UncheckedIOException(e.getMessage(), e);
                    } finally {
                        download = Optional.empty();
                    }
                },
                parts.threads().downloads());
    }

    static void discard(Path directory) {
        try {
            DurableFiles.deleteTree(directory);
        } catch (IOException e) {
            LoggerFactory.getLogger(SnapshotFetch.class).warn("cannot delete {}; the next start will", directory, e);
        }
    }
}
