package io.quorate.wal.transfer;

import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.transfer.CheckpointOffer.Part;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Serves checkpoints to members that are too far behind for the log. A transfer reads from hard links, so later checkpoints cannot take
 * its files away. Thread-safe; its methods wait for the disk.
 */
public final class CheckpointSender {
    static final int CHUNK_BYTES = 1 << 20;
    private static final int MAX_TRANSFERS = 64;
    private static final long LEASE_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** A checkpoint with what the engine must know at its index. */
    public record Described(StateCheckpoint checkpoint, Bytes note) {}

    /** Finds the newest checkpoint of a group. */
    public interface Source {
        Described newest(UUID group) throws IOException;

        /** Is told of each step of a transfer, because the receiver may need the log after the checkpoint. */
        default void sending(UUID group, long index, long sizeBytes) {}
    }

    private record Transfer(UUID group, CheckpointOffer offer, long usedNanos) {}

    private final Path directory;
    private final Source source;
    private final Map<Long, Transfer> transfers = new ConcurrentHashMap<>();

    /** @param directory for the links; what an earlier process left there is deleted */
    public CheckpointSender(Path directory, Source source) throws IOException {
        this.directory = directory;
        this.source = source;
        DurableFiles.deleteTree(directory);
    }

    public Bytes answer(CheckpointRequest request) throws IOException {
        Bytes answer =
                switch (request.step()) {
                    case BEGIN -> begin(request.group(), request.offset()).encode();
                    case READ -> read(request);
                    case END -> {
                        end(request.transfer());
                        yield Bytes.EMPTY;
                    }
                };
        return CheckpointRequest.withChecksum(answer);
    }

    private CheckpointOffer begin(UUID group, long minIndex) throws IOException {
        if (transfers.size() >= MAX_TRANSFERS) {
            throw new IOException("this node is sending " + MAX_TRANSFERS + " checkpoints already");
        }
        Described newest = source.newest(group);
        StateCheckpoint checkpoint = newest.checkpoint();
        if (checkpoint.index() < minIndex) {
            throw new IOException(
                    "the newest checkpoint is at index " + checkpoint.index() + ", but " + minIndex + " is needed");
        }
        long id = ThreadLocalRandom.current().nextLong(Long.MAX_VALUE);
        try {
            List<Part> files = link(checkpoint.directory(), linksOf(id));
            // Files go missing only when the checkpoint is deleted, which begins after a newer one exists.
            if (source.newest(group).checkpoint().index() != checkpoint.index()) {
                throw new IOException("the checkpoint was replaced while its transfer began");
            }
            CheckpointOffer offer =
                    new CheckpointOffer(id, checkpoint.epoch(), checkpoint.index(), newest.note(), files);
            transfers.put(id, new Transfer(group, offer, System.nanoTime()));
            source.sending(group, offer.index(), offer.sizeBytes());
            return offer;
        } catch (IOException | RuntimeException e) {
            DurableFiles.deleteTree(linksOf(id));
            throw e;
        }
    }

    private Path linksOf(long id) {
        return directory.resolve(Long.toString(id));
    }

    private static List<Part> link(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        List<Part> files = new ArrayList<>();
        try (Stream<Path> tree = Files.walk(from)) {
            for (Path file : tree.filter(Files::isRegularFile).sorted().toList()) {
                Path link = Files.createLink(to.resolve(Integer.toString(files.size())), file);
                files.add(new Part(from.relativize(file).toString().replace('\\', '/'), Files.size(link)));
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        return files;
    }

    private Bytes read(CheckpointRequest request) throws IOException {
        Transfer transfer = transfers.computeIfPresent(
                request.transfer(), (id, old) -> new Transfer(old.group(), old.offer(), System.nanoTime()));
        if (transfer == null) {
            throw new IOException("transfer " + request.transfer() + " is unknown or has expired");
        }
        CheckpointOffer offer = transfer.offer();
        source.sending(transfer.group(), offer.index(), offer.sizeBytes());
        List<Part> files = offer.files();
        int number = request.file();
        long size = number < 0 || number >= files.size() ? 0 : files.get(number).sizeBytes();
        if (request.offset() < 0 || request.offset() >= size) {
            throw new IOException("the checkpoint has no byte " + request.offset() + " in file " + number);
        }
        byte[] chunk = new byte[(int) Math.min(CHUNK_BYTES, size - request.offset())];
        Path link = linksOf(request.transfer()).resolve(Integer.toString(number));
        try (RandomAccessFile file = new RandomAccessFile(link.toFile(), "r")) {
            file.seek(request.offset());
            file.readFully(chunk);
        }
        return Bytes.wrap(chunk);
    }

    private void end(long id) throws IOException {
        if (transfers.remove(id) != null) {
            DurableFiles.deleteTree(linksOf(id));
        }
    }

    /** Ends the transfers whose receivers have gone silent. */
    public void expire(long nowNanos) throws IOException {
        for (Transfer transfer : transfers.values()) {
            if (nowNanos - transfer.usedNanos() > LEASE_NANOS) {
                end(transfer.offer().id());
            }
        }
    }
}
