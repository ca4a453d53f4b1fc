package io.quorate.wal.transfer;

import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.engine.TransferBudget;
import io.quorate.wal.engine.TransferBudget.Permit;
import io.quorate.wal.engine.TransferProgress;
import io.quorate.wal.engine.TransferProgress.Phase;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.transfer.CheckpointOffer.Part;
import io.quorate.wal.transfer.CheckpointReceiver.Check;
import io.quorate.wal.transfer.CheckpointReceiver.Order;
import io.quorate.wal.transfer.CheckpointRequest.Step;
import io.quorate.wal.transfer.CheckpointSender.Described;
import io.quorate.wal.transfer.SenderCalls.CallFailedException;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;

/**
 * Fetches another member's newest checkpoint, a chunk at a time. Its progress shows until it fails, is cancelled or is {@linkplain
 * #installed installed}. One thread runs it, and any thread may watch or cancel it.
 *
 * <p>Replicas compact on their own, so another member's files would be of no use for what has arrived. A download therefore waits for a
 * sender that fails, for about as long as starting over would take.
 *
 * @param <T> what the check of the complete checkpoint returns
 */
public final class CheckpointDownload<T> {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long MAX_OUTAGE_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** A modest rate, from which the time for starting over is estimated. */
    private static final long NANOS_PER_BYTE = 60;

    /** No step takes this long, except for the check and the installation of a large checkpoint. */
    private static final long STEP_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** Those run the store's and the application's code, which reports no progress, so they get time for 4 MB a second. */
    private static final long INSTALL_NANOS_PER_BYTE = 250;

    /** Frequent syncs keep the last one short, and do not delay the logs on the same disk for long. */
    private static final long SYNC_BYTES = 8 << 20;

    /** Sends a download to the end of its node's queue, because the others there may have senders that are idle. */
    private static final class SenderBusyException extends IOException {
        private static final long serialVersionUID = 1L;
    }

    private final Order order;
    private final long receiver;
    private final ReceivedParts parts;
    private final Path target;
    private final SenderCalls calls;
    private final TransferBudget budget;
    private final int earlierRetries;
    private final long earlierBytes;
    private final CompletableFuture<T> result = new CompletableFuture<>();

    private volatile Runnable hide;
    private volatile Phase phase = Phase.WAITING;
    /** Null until the sender has made one. */
    private volatile CheckpointOffer offer;

    private volatile long totalBytes;
    private volatile long receivedBytes;
    private volatile boolean installed;
    private volatile boolean queued = true;
    /** When the present step should have ended. */
    private volatile long dueNanos = System.nanoTime() + STEP_NANOS;

    private int nextFile;
    private long completeBytes;
    /** The bytes of the offer that are not on the disk. */
    private long missingBytes;

    private long firstOfferNanos;
    private long lastChunkNanos;

    /** @param receiver names this node, so that the sender recognises it after a restart */
    CheckpointDownload(
            Order order,
            long receiver,
            ReceivedParts parts,
            TransferBudget budget,
            Optional<CheckpointDownload<?>> previous) {
        this.order = order;
        this.receiver = receiver;
        this.parts = parts;
        this.target = parts.directory().resolveSibling(order.group() + "." + UUID.randomUUID() + ".whole");
        this.budget = budget;
        this.calls = new SenderCalls(order.peer());
        Optional<CheckpointDownload<?>> failed = previous.filter(earlier -> !earlier.installed);
        this.earlierRetries = failed.map(earlier -> earlier.retries() + 1).orElse(0);
        this.earlierBytes = failed.map(earlier -> Math.max(earlier.earlierBytes, earlier.receivedBytes))
                .orElse(0L);
    }

    void start(CompletableFuture<?> earlierWork, Check<T> check, Executor threads) {
        hide = budget.show(order.group(), this::progress);
        enqueue(earlierWork, check, threads);
    }

    private void enqueue(CompletableFuture<?> earlierWork, Check<T> check, Executor threads) {
        earlierWork
                .thenCompose(ended -> calls.cancellable(budget.receiving().acquire(order.urgent())))
                .thenCompose(permit -> CompletableFuture.completedFuture(permit)
                        .thenApplyAsync(held -> run(held, check), threads)
                        .whenComplete((checked, failure) -> permit.close()))
                .whenComplete((checked, failure) -> {
                    if (failure == null) {
                        result.complete(checked);
                    } else if (failure.getCause() instanceof SenderBusyException) {
                        queued = true;
                        enqueue(earlierWork, check, threads);
                    } else {
                        hide.run();
                        result.completeExceptionally(
                                failure instanceof CompletionException ? failure.getCause() : failure);
                    }
                });
    }

    /** Completes once the checkpoint is synced and checked. The caller then installs, deletes or gives back its directory. */
    public CompletableFuture<T> result() {
        return result;
    }

    public TransferProgress progress() {
        return progress(System.nanoTime());
    }

    /** A download in the queue may wait for hours, and has stalled only when those that it waits for have. */
    TransferProgress progress(long nowNanos) {
        boolean stalled = nowNanos - dueNanos > 0 && (!queued || budget.isOverdue(nowNanos));
        return new TransferProgress(phase, receivedBytes, totalBytes, retries(), stalled);
    }

    private void beginStep(long allowedNanos) {
        dueNanos = System.nanoTime() + allowedNanos;
        budget.expectStepBy(dueNanos);
        queued = false;
    }

    private int retries() {
        return receivedBytes > earlierBytes ? 0 : earlierRetries;
    }

    public long receivedBytes() {
        return receivedBytes;
    }

    /** Returns the index of the checkpoint; -1 until the sender has offered one. */
    public long index() {
        CheckpointOffer offered = offer;
        return offered == null ? -1 : offered.index();
    }

    /** Ends the download, and keeps its parts. One that has all its files may still succeed. */
    public void cancel() {
        hide.run();
        calls.cancel();
    }

    /** Says that the checkpoint has served its purpose. */
    public void installed() {
        installed = true;
        hide.run();
    }

    private T run(Permit permit, Check<T> check) {
        try {
            receive(permit);
            beginStep(STEP_NANOS + totalBytes * INSTALL_NANOS_PER_BYTE);
            phase = Phase.INSTALLING;
            try {
                parts.assemble(offer.files(), target);
                StateCheckpoint checkpoint = new StateCheckpoint(offer.epoch(), offer.index(), target);
                return check.accept(new Described(checkpoint, offer.note()), offer.hasAllChecksums());
            } catch (IOException | RuntimeException | Error e) {
                DurableFiles.deleteTree(target);
                throw e;
            }
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    private void receive(Permit permit) throws IOException {
        boolean resumesLater = false;
        try {
            while (!tryToReceive(permit)) {
                phase = Phase.WAITING;
                calls.pause(POLL_NANOS);
                if (offer == null && budget.receiving().waiting() > 0) {
                    throw new SenderBusyException();
                }
            }
        } catch (InterruptedIOException e) {
            resumesLater = true;
            throw e;
        } finally {
            if (offer != null) {
                calls.tell(CheckpointRequest.end(order.group(), offer.id(), resumesLater));
            }
        }
    }

    /** Returns false if the sender is busy, or has failed and is worth waiting for. */
    private boolean tryToReceive(Permit permit) throws IOException {
        beginStep(STEP_NANOS);
        try {
            CheckpointRequest begin = offer == null
                    ? CheckpointRequest.begin(order.group(), receiver, order.minIndex())
                    : CheckpointRequest.beginAgain(order.group(), receiver, offer.index());
            Bytes answer = calls.ask(begin, 1);
            if (answer.isEmpty()) {
                return false;
            }
            accept(CheckpointOffer.decode(answer));
            for (; nextFile < offer.files().size(); nextFile++) {
                fetch(offer.files().get(nextFile), permit);
            }
            return true;
        } catch (CallFailedException e) {
            long worthNanos = Math.max(lastChunkNanos - firstOfferNanos, (totalBytes - missingBytes) * NANOS_PER_BYTE);
            if (offer == null || System.nanoTime() - lastChunkNanos > Math.min(worthNanos, MAX_OUTAGE_NANOS)) {
                throw e;
            }
            return false;
        }
    }

    private void accept(CheckpointOffer next) throws IOException {
        CheckpointOffer before = offer;
        offer = next;
        phase = Phase.RECEIVING;
        if (before == null) {
            firstOfferNanos = System.nanoTime();
            lastChunkNanos = firstOfferNanos;
        } else if (before.id() == next.id()) {
            return;
        }
        nextFile = 0;
        completeBytes = 0;
        receivedBytes = 0;
        totalBytes = next.sizeBytes();
        missingBytes = totalBytes - parts.keepFor(next.files());
    }

    private void fetch(Part part, Permit permit) throws IOException {
        Path file = parts.placeOf(part);
        CRC32C crc = new CRC32C();
        long offset = keepEqualStart(part, file, crc);
        try (FileOutputStream out = new FileOutputStream(file.toFile(), true)) {
            long syncedOffset = offset;
            while (offset < part.sizeBytes()) {
                Bytes chunk = read(part, offset);
                chunk.writeTo(out);
                chunk.addTo(crc);
                offset += chunk.length();
                missingBytes -= chunk.length();
                receivedBytes = completeBytes + offset;
                if (offset - syncedOffset >= SYNC_BYTES || offset == part.sizeBytes()) {
                    out.getFD().sync();
                    syncedOffset = offset;
                }
                lastChunkNanos = System.nanoTime();
                calls.pause(permit.pace(chunk.length(), lastChunkNanos));
            }
        }
        int found = (int) crc.getValue();
        if (part.crc32c().orElse(found) != found) {
            Files.delete(file);
            throw new IOException(String.format(
                    Locale.ROOT,
                    "the sender's file %s is damaged: it has checksum %08x, written was %08x",
                    part.name(),
                    found,
                    part.crc32c().get()));
        }
        completeBytes += part.sizeBytes();
    }

    private Bytes read(Part part, long offset) throws IOException {
        try {
            order.room().require(missingBytes);
        } catch (IOException e) {
            parts.delete();
            throw e;
        }
        Bytes chunk = ask(Step.READ, offset);
        if (chunk.isEmpty() || chunk.length() > part.sizeBytes() - offset) {
            throw new IOException("a chunk of " + chunk.length() + " bytes does not fit at offset " + offset + " of "
                    + part.name() + ", which has " + part.sizeBytes());
        }
        return chunk;
    }

    /** Cuts a file of an earlier attempt where it differs from the sender's, and returns the length that remains. */
    private long keepEqualStart(Part part, Path file, CRC32C crc) throws IOException {
        long present = file.toFile().length();
        long equal = present == 0 ? 0 : equalBytes(part, file, present, crc);
        if (equal < present) {
            if (present < part.sizeBytes()) {
                DurableFiles.truncate(file, equal);
            } else {
                Files.delete(file); // A complete file may have further links, so it is never changed.
                crc.reset();
                equal = 0;
            }
            missingBytes += present - equal;
        }
        receivedBytes = completeBytes + equal;
        return equal;
    }

    private long equalBytes(Part part, Path file, long present, CRC32C crc) throws IOException {
        long equal = 0;
        Bytes digests = Bytes.EMPTY;
        int position = 0;
        try (InputStream in = new FileInputStream(file.toFile())) {
            while (equal < part.sizeBytes() && present <= part.sizeBytes()) {
                int length = (int) Math.min(BlockDigests.BLOCK_BYTES, part.sizeBytes() - equal);
                if (equal + length > present) {
                    break;
                }
                if (position == digests.length()) {
                    digests = ask(Step.COMPARE, equal);
                    position = 0;
                }
                byte[] block = in.readNBytes(length);
                if (BlockDigests.of(block, length) != digests.longAt(position)) {
                    break;
                }
                crc.update(block);
                position += Long.BYTES;
                equal += length;
                receivedBytes = completeBytes + equal;
            }
        }
        return equal;
    }

    private Bytes ask(Step step, long offset) throws IOException {
        beginStep(STEP_NANOS);
        return calls.ask(
                new CheckpointRequest(step, order.group(), offer.id(), nextFile, offset), SenderCalls.ATTEMPTS);
    }
}
