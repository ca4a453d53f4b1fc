package io.quorate.wal.transfer;

import io.quorate.wal.codec.Encoder;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.engine.TransferBudget;
import io.quorate.wal.engine.TransferBudget.Permit;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.transfer.CheckpointOffer.Part;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Serves checkpoints to members that are too far behind for the log. A transfer reads from hard links, so later checkpoints cannot take
 * its files away. A silent receiver first loses its permit, and later the links; if it returns before that, it is offered the same
 * checkpoint. So is a receiver that has waited for this sender's restart, if the replica still has that checkpoint. Thread-safe.
 */
public final class CheckpointSender {
    private static final int BLOCKS_PER_COMPARISON = 32;
    private static final long PERMIT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long LINKS_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** A checkpoint with what the engine must know at its index. */
    public record Described(StateCheckpoint checkpoint, Bytes note) {}

    /** Finds the newest checkpoint of a group. */
    public interface Source {
        Described newest(UUID group) throws IOException;

        /** Returns the checkpoint at an index, and keeps it for a while, if it still exists and the log continues it. */
        default Optional<Described> retain(UUID group, long index) throws IOException {
            return Optional.empty();
        }

        /** Is called once before {@link #newest}, when a new transfer has its permit. */
        default void prepare(UUID group) throws IOException {}

        /** Returns what {@link io.quorate.wal.engine.EngineContext#checksumsOf} does. */
        default Map<String, Integer> checksumsOf(Path checkpoint) throws IOException {
            return Map.of();
        }

        /** Returns true for a file that the engine has put among those of a checkpoint. */
        default boolean omits(String file) {
            return false;
        }

        /** Returns true for a group whose transfers are outside the budget. */
        default boolean isUrgent(UUID group) {
            return false;
        }

        /** Is told of each step of a transfer, because the receiver may need the log after the checkpoint. */
        default void sending(UUID group, long index, long sizeBytes) {}

        /** Is told that a transfer was ended for lack of room. {@link #retain} must not return its checkpoint afterwards. */
        default void abandoned(UUID group, long index) {}
    }

    private record Answer(Bytes body, long delayNanos) {}

    private final class Transfer {
        private final UUID group;
        private final long receiver;
        private final CheckpointOffer offer;
        private final long sizeBytes;
        private Optional<Permit> permit;
        private boolean ended;
        private volatile long usedNanos = System.nanoTime();

        Transfer(CheckpointRequest begin, CheckpointOffer offer, Permit permit) {
            this.group = begin.group();
            this.receiver = begin.transfer();
            this.offer = offer;
            this.sizeBytes = offer.sizeBytes();
            this.permit = Optional.of(permit);
        }

        /** Notes a request, and returns the permit unless it was lost and no other is free. */
        Optional<Permit> use() {
            usedNanos = System.nanoTime();
            source.sending(group, offer.index(), sizeBytes);
            boolean urgent = source.isUrgent(group);
            synchronized (this) {
                if (permit.isEmpty() && !ended) {
                    permit = budget.sending().tryAcquire(urgent);
                }
                return permit;
            }
        }

        synchronized void release(boolean permanently) {
            ended |= permanently;
            permit.ifPresent(Permit::close);
            permit = Optional.empty();
        }
    }

    private final Path directory;
    private final Source source;
    private final TransferBudget budget;
    private final Map<Long, Transfer> transfers = new ConcurrentHashMap<>();

    /** @param directory for the links; what an earlier process left there is deleted */
    public CheckpointSender(Path directory, Source source, TransferBudget budget) throws IOException {
        this.directory = directory;
        this.source = source;
        this.budget = budget;
        DurableFiles.deleteTree(directory);
    }

    /** Reads on the given executor. An answer that the rate holds back occupies no thread. */
    public CompletableFuture<Bytes> answer(CheckpointRequest request, Executor disk) {
        return CompletableFuture.supplyAsync(() -> answer(request), disk)
                .thenCompose(answer -> answer.delayNanos() == 0
                        ? CompletableFuture.completedFuture(answer.body())
                        : CompletableFuture.supplyAsync(
                                answer::body,
                                CompletableFuture.delayedExecutor(answer.delayNanos(), TimeUnit.NANOSECONDS, disk)));
    }

    private Answer answer(CheckpointRequest request) {
        try {
            return switch (request.step()) {
                case BEGIN -> atOnce(begin(request));
                case READ -> read(request);
                case COMPARE -> atOnce(digests(request));
                case END -> {
                    end(request.transfer(), request.resumes());
                    yield atOnce(Bytes.EMPTY);
                }
            };
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    private static Answer atOnce(Bytes body) {
        return new Answer(CheckpointRequest.withChecksum(body), 0);
    }

    private Bytes begin(CheckpointRequest request) throws IOException {
        for (Transfer earlier : transfers.values()) {
            if (earlier.receiver == request.transfer() && earlier.group.equals(request.group())) {
                if (earlier.offer.index() >= request.offset()) {
                    return earlier.use().isPresent() ? earlier.offer.encode() : Bytes.EMPTY;
                }
                end(earlier.offer.id(), false);
            }
        }
        Optional<Permit> permit = budget.sending().tryAcquire(source.isUrgent(request.group()));
        if (permit.isEmpty()) {
            return Bytes.EMPTY;
        }
        long id = ThreadLocalRandom.current().nextLong(Long.MAX_VALUE);
        Transfer transfer;
        try {
            transfer = new Transfer(request, offer(id, request), permit.get());
        } catch (IOException | RuntimeException | Error e) {
            permit.get().close();
            DurableFiles.deleteTree(linksOf(id));
            throw e;
        }
        transfers.put(id, transfer);
        transfer.use();
        return transfer.offer.encode();
    }

    private IOException busy() {
        return new IOException("the sender is busy with " + budget.sending().active() + " other checkpoints");
    }

    private CheckpointOffer offer(long id, CheckpointRequest request) throws IOException {
        Optional<Described> begun =
                request.hasPart() ? source.retain(request.group(), request.offset()) : Optional.empty();
        // A crash may have interrupted the deletion of an old checkpoint, which only its manifest reveals.
        if (begun.isPresent()
                && !source.checksumsOf(begun.get().checkpoint().directory()).isEmpty()) {
            StateCheckpoint old = begun.get().checkpoint();
            List<Part> files = link(old.directory(), linksOf(id));
            return new CheckpointOffer(id, old.epoch(), old.index(), begun.get().note(), files);
        }
        return offerNewest(id, request);
    }

    private CheckpointOffer offerNewest(long id, CheckpointRequest request) throws IOException {
        source.prepare(request.group());
        Described newest = source.newest(request.group());
        StateCheckpoint checkpoint = newest.checkpoint();
        if (checkpoint.index() < request.offset()) {
            throw new IOException("the newest checkpoint is at index " + checkpoint.index() + ", but "
                    + request.offset() + " is needed");
        }
        List<Part> files = link(checkpoint.directory(), linksOf(id));
        // Files go missing only when the checkpoint is deleted, which begins after a newer one exists.
        if (source.newest(request.group()).checkpoint().index() != checkpoint.index()) {
            throw new IOException("the checkpoint was replaced while its transfer began");
        }
        return new CheckpointOffer(id, checkpoint.epoch(), checkpoint.index(), newest.note(), files);
    }

    private Path linksOf(long id) {
        return directory.resolve(Long.toString(id));
    }

    private List<Part> link(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        Map<String, Integer> checksums = new HashMap<>(source.checksumsOf(from));
        List<Part> files = new ArrayList<>();
        for (Path file : ReceivedParts.filesIn(from)) {
            String name = from.relativize(file).toString().replace('\\', '/');
            if (!source.omits(name)) {
                Path link = Files.createLink(to.resolve(Integer.toString(files.size())), file);
                files.add(new Part(name, Files.size(link), Optional.ofNullable(checksums.remove(name))));
            }
        }
        if (!checksums.isEmpty()) {
            throw new IOException("the checkpoint " + from + " lacks " + checksums.size() + " of its files, such as "
                    + checksums.keySet().iterator().next());
        }
        return files;
    }

    private Answer read(CheckpointRequest request) throws IOException {
        Permit permit = use(request);
        try (RandomAccessFile file = open(request)) {
            byte[] chunk = new byte[(int) Math.min(budget.chunkBytes(), file.length() - request.offset())];
            long delayNanos = permit.pace(chunk.length, System.nanoTime());
            file.readFully(chunk);
            return new Answer(CheckpointRequest.withChecksum(Bytes.wrap(chunk)), delayNanos);
        }
    }

    private Bytes digests(CheckpointRequest request) throws IOException {
        use(request);
        Encoder out = new Encoder();
        try (RandomAccessFile file = open(request)) {
            long left = file.length() - request.offset();
            byte[] block = new byte[(int) Math.min(BlockDigests.BLOCK_BYTES, left)];
            for (int count = 0; count < BLOCKS_PER_COMPARISON && left > 0; count++) {
                int length = (int) Math.min(block.length, left);
                file.readFully(block, 0, length);
                out.u64(BlockDigests.of(block, length));
                left -= length;
            }
        }
        return out.toBytes();
    }

    /** Checks a request for a part of a file. */
    private Permit use(CheckpointRequest request) throws IOException {
        Transfer transfer = transfers.get(request.transfer());
        if (transfer == null) {
            throw new IOException("transfer " + request.transfer()
                    + " is unknown or has expired, or the sender's disk had no room to keep its files");
        }
        List<Part> files = transfer.offer.files();
        int number = request.file();
        long size = number < 0 || number >= files.size() ? 0 : files.get(number).sizeBytes();
        if (request.offset() < 0 || request.offset() >= size) {
            throw new IOException("the checkpoint has no byte " + request.offset() + " in file " + number);
        }
        return transfer.use().orElseThrow(this::busy);
    }

    private RandomAccessFile open(CheckpointRequest request) throws IOException {
        Path link = linksOf(request.transfer()).resolve(Integer.toString(request.file()));
        RandomAccessFile file = new RandomAccessFile(link.toFile(), "r");
        try {
            file.seek(request.offset());
            return file;
        } catch (IOException e) {
            try (file) {
                throw e;
            }
        }
    }

    private void end(long id, boolean keepsLinks) throws IOException {
        Transfer transfer = keepsLinks ? transfers.get(id) : transfers.remove(id);
        if (transfer != null) {
            transfer.release(!keepsLinks);
            if (!keepsLinks) {
                DurableFiles.deleteTree(linksOf(id));
            }
        }
    }

    /**
     * Takes the permits, and later the links, from the transfers whose receivers have gone silent. Waits for the disk.
     *
     * @param shortOfRoom whether the links go with the permit, because they hold tables that compactions have replaced
     */
    public void expire(long nowNanos, boolean shortOfRoom) throws IOException {
        for (Transfer transfer : transfers.values()) {
            long silentNanos = nowNanos - transfer.usedNanos;
            if (silentNanos > PERMIT_NANOS) {
                end(transfer.offer.id(), !shortOfRoom && silentNanos <= LINKS_NANOS);
            }
        }
    }

    /**
     * Ends the transfers that hold more than a limit of files that the newest checkpoint no longer has. Their receivers are offered the newest
     * one instead. Waits for the disk.
     *
     * @param limitBytes as {@link io.quorate.wal.engine.CopyRoom#pinnableBytes}
     */
    public void limitReplaced(long limitBytes) throws IOException {
        for (Transfer transfer : transfers.values()) {
            if (transfer.sizeBytes > limitBytes && replacedBytes(transfer) > limitBytes) {
                source.abandoned(transfer.group, transfer.offer.index());
                end(transfer.offer.id(), false);
            }
        }
    }

    private long replacedBytes(Transfer transfer) {
        try {
            StateCheckpoint newest = source.newest(transfer.group).checkpoint();
            if (newest.index() == transfer.offer.index()) {
                return 0;
            }
            List<Part> files = transfer.offer.files();
            long bytes = 0;
            for (int number = 0; number < files.size(); number++) {
                Path present = newest.directory().resolve(files.get(number).name());
                Path link = linksOf(transfer.offer.id()).resolve(Integer.toString(number));
                bytes += Files.exists(present) && Files.isSameFile(present, link)
                        ? 0
                        : files.get(number).sizeBytes();
            }
            return bytes;
        } catch (IOException closedOrEndedMeanwhile) {
            return 0; // The next check sees it again, and the links of a closed group go when its receiver stops.
        }
    }
}
