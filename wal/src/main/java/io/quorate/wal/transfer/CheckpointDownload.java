package io.quorate.wal.transfer;

import io.quorate.wal.engine.CopyRoom;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.transfer.CheckpointOffer.Part;
import io.quorate.wal.transfer.CheckpointRequest.Step;
import io.quorate.wal.transfer.CheckpointSender.Described;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;

/** Fetches another member's newest checkpoint, a chunk at a time. One thread runs it, and any thread may watch or cancel it. */
public final class CheckpointDownload {
    private static final int ATTEMPTS = 3;

    private final UUID group;
    private final Function<Bytes, CompletableFuture<Bytes>> peer;
    private final Path directory;
    private final CopyRoom room;
    private volatile CompletableFuture<Bytes> awaited = CompletableFuture.completedFuture(Bytes.EMPTY);
    private volatile long receivedBytes;
    private volatile boolean cancelled;

    /** @param directory where the checkpoint is put; it must not exist */
    public CheckpointDownload(
            UUID group, Function<Bytes, CompletableFuture<Bytes>> peer, Path directory, CopyRoom room) {
        this.room = room;
        this.group = group;
        this.peer = peer;
        this.directory = directory;
    }

    public long receivedBytes() {
        return receivedBytes;
    }

    public void cancel() {
        cancelled = true;
        awaited.cancel(false);
    }

    /**
     * Returns the checkpoint, synced. After a failure, nothing of it is left on the disk.
     *
     * @param minIndex the other member refuses if its checkpoint is older
     */
    public Described run(long minIndex) throws IOException {
        CheckpointOffer offer =
                CheckpointOffer.decode(ask(new CheckpointRequest(Step.BEGIN, group, 0, 0, minIndex), 1));
        try {
            Files.createDirectories(directory);
            for (int file = 0; file < offer.files().size(); file++) {
                fetch(offer, file);
            }
            DurableFiles.syncTree(directory);
            return new Described(new StateCheckpoint(offer.epoch(), offer.index(), directory), offer.note());
        } catch (IOException | RuntimeException | Error e) {
            DurableFiles.deleteTree(directory);
            throw e;
        } finally {
            peer.apply(new CheckpointRequest(Step.END, group, offer.id(), 0, 0).encode());
        }
    }

    private void fetch(CheckpointOffer offer, int number) throws IOException {
        Part part = offer.files().get(number);
        Path file = directory.resolve(part.name());
        Files.createDirectories(file.getParent());
        long totalBytes = offer.files().stream().mapToLong(Part::sizeBytes).sum();
        try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.CREATE_NEW)) {
            long offset = 0;
            while (offset < part.sizeBytes()) {
                room.require(totalBytes - receivedBytes);
                Bytes chunk = ask(new CheckpointRequest(Step.READ, group, offer.id(), number, offset), ATTEMPTS);
                if (chunk.isEmpty() || chunk.length() > part.sizeBytes() - offset) {
                    throw new IOException("a chunk of " + chunk.length() + " bytes does not fit at offset " + offset
                            + " of " + part.name() + ", which has " + part.sizeBytes());
                }
                chunk.writeTo(out);
                offset += chunk.length();
                receivedBytes += chunk.length();
            }
        }
    }

    private Bytes ask(CheckpointRequest request, int attempts) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                awaited = peer.apply(request.encode()).thenApply(CheckpointRequest::verified);
                if (cancelled) {
                    awaited.cancel(false);
                    throw new CancellationException();
                }
                return awaited.get();
            } catch (ExecutionException e) {
                if (attempt == attempts) {
                    throw new IOException(e.getCause().getMessage(), e.getCause());
                }
            } catch (CancellationException e) {
                throw new InterruptedIOException("the transfer was cancelled");
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the transfer was interrupted");
            }
        }
    }
}
