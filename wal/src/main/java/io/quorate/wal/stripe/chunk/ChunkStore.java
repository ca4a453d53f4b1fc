package io.quorate.wal.stripe.chunk;

import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.Directory;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.stripe.chunk.ChunkException.Problem;
import io.quorate.wal.stripe.chunk.ChunkRequest.Operation;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.ReadWriteLock;

/**
 * The chunks that a node holds of one group, as files of one directory. A file can be read once all of it was written, read again and synced,
 * name included; before it ends in {@code .part}. Nothing is kept in memory, so that a crash at any moment leaves files that were begun, which
 * the next writer goes on with, or files that are whole.
 *
 * <p>Thread-safe.
 */
public final class ChunkStore {
    private static final String PART = ".part";
    private static final String WHOLE = ".chunks";
    /**
     * After so many bytes of a file they are synced, so that the disk works while more come, and nobody who needs it for a moment waits for a
     * whole file.
     */
    private static final long SYNCED_EVERY = 8 << 20;

    private final UUID group;
    private final Directory directory;
    private final ReadWriteLock renames;

    /** @param renames the same for all that use the directory: files get their last name while nobody writes */
    public ChunkStore(UUID group, Directory directory, ReadWriteLock renames) {
        this.group = group;
        this.directory = directory;
        this.renames = renames;
    }

    /**
     * Does what is asked for.
     *
     * @return as {@link Operation} says
     * @throws ChunkException if that is not possible
     */
    public Bytes handle(ChunkRequest request) throws ChunkException {
        ChunkFile file = request.file();
        try {
            switch (request.operation()) {
                case BEGIN:
                    return number(begin(file));
                case WRITE:
                    writePart(file, request);
                    return Bytes.EMPTY;
                case FINISH:
                    finish(file, request.number());
                    return Bytes.EMPTY;
                case READ:
                    return read(file, request.number());
                case REPAIR:
                    repair(file, request);
                    return Bytes.EMPTY;
                case DELETE:
                    delete(file);
                    return Bytes.EMPTY;
                case LIST:
                    return HeldChunks.encode(listBehind(file.name()));
                default:
                    throw new ChunkException(
                            Problem.REFUSED, request.operation() + " is not done with one group's files");
            }
        } catch (ChunkException e) {
            throw e;
        } catch (NoSuchFileException e) {
            throw new ChunkException(Problem.MISSING, file + " are not here", e);
        } catch (IOException e) {
            throw new ChunkException(Problem.DISK, e.getMessage(), e);
        }
    }

    private static Bytes number(long number) {
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }

    private boolean exists(String name) throws IOException {
        try (BlockFile there = directory.open(name)) {
            return there.size() >= 0;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    private long begin(ChunkFile file) throws IOException {
        Optional<String> there = findOrCreate(file);
        if (there.isEmpty()) {
            return 0;
        }
        try (BlockFile begun = directory.open(there.get())) {
            long stripe = 0;
            byte[] room = roomFor(file);
            while (isIntact(begun, file, stripe, room)) {
                stripe++;
            }
            return stripe;
        }
    }

    /** The name of the file if it was begun before; else it is now. */
    private Optional<String> findOrCreate(ChunkFile file) throws IOException {
        renames.readLock().lock(); // or one that is finished just now would be begun again beside itself
        try {
            if (exists(file.name() + WHOLE)) {
                return Optional.of(file.name() + WHOLE);
            }
            directory.create(file.name() + PART).close();
            return Optional.empty();
        } catch (IOException e) {
            if (exists(file.name() + PART)) {
                return Optional.of(file.name() + PART);
            }
            throw e;
        } finally {
            renames.readLock().unlock();
        }
    }

    private static boolean isIntact(BlockFile open, ChunkFile file, long stripe, byte[] room) throws IOException {
        try {
            ChunkFrame.check(frameAt(open, file, stripe, room), file, stripe);
            return true;
        } catch (ChunkException damaged) {
            return false;
        }
    }

    private static Bytes frameAt(BlockFile open, ChunkFile file, long stripe) throws IOException {
        return frameAt(open, file, stripe, roomFor(file));
    }

    private static byte[] roomFor(ChunkFile file) {
        return new byte[ChunkFrame.HEADER_BYTES + file.chunkBytes()];
    }

    /** @param room that it is read into */
    private static Bytes frameAt(BlockFile open, ChunkFile file, long stripe, byte[] room) throws IOException {
        try {
            return Bytes.wrap(room, 0, open.read(ByteBuffer.wrap(room), file.offsetOf(stripe)));
        } catch (
                IOException
                        e) { // a sector that cannot be read is one more way to be damaged, and is written anew likewise
            throw new ChunkException(
                    Problem.DAMAGED, "chunk of stripe " + stripe + " in " + file + ": " + e.getMessage(), e);
        }
    }

    private void write(ChunkFile file, ChunkRequest request, String name) throws IOException {
        ChunkFrame.check(request.frame(), file, request.number());
        long begin = file.offsetOf(request.number());
        try (BlockFile open = directory.open(name)) {
            request.frame().writeTo(new OutputStream() {
                @Override
                public void write(int one) throws IOException {
                    write(new byte[] {(byte) one}, 0, 1);
                }

                @Override
                public void write(byte[] bytes, int from, int length) throws IOException {
                    open.write(bytes, from, length, begin);
                }
            });
            if (begin / SYNCED_EVERY != (begin + request.frame().length()) / SYNCED_EVERY) {
                sync(open, name);
            }
        }
    }

    /** What could not be synced may be in memory only, and look intact: the file goes, so that nobody builds on it. */
    private void sync(BlockFile open, String name) throws IOException {
        try {
            open.sync();
        } catch (IOException e) {
            if (name.endsWith(PART)) { // a whole file has other chunks, which are intact
                directory.delete(name);
            }
            throw e;
        }
    }

    private void writePart(ChunkFile file, ChunkRequest request) throws IOException {
        renames.readLock().lock();
        try {
            write(file, request, file.name() + PART);
        } catch (NoSuchFileException e) { // an earlier attempt finished it, and a part may be damaged since
            repair(file, request);
        } finally {
            renames.readLock().unlock();
        }
    }

    private void finish(ChunkFile file, long stripes) throws IOException {
        if (!exists(file.name() + WHOLE)) {
            finishPart(file, stripes);
        }
        directory.sync(); // also where it has its last name: whoever gave it may not have come so far
    }

    private void finishPart(ChunkFile file, long stripes) throws IOException {
        try (BlockFile open = directory.open(file.name() + PART)) {
            sync(open, file.name() + PART);
            byte[] room = roomFor(file);
            for (long stripe = 0; stripe < stripes; stripe++) {
                ChunkFrame.check(frameAt(open, file, stripe, room), file, stripe);
            }
        }
        renames.writeLock().lock();
        try {
            if (!exists(file.name() + WHOLE)) { // else somebody who helps was faster
                directory.rename(file.name() + PART, file.name() + WHOLE);
            }
        } finally {
            renames.writeLock().unlock();
        }
    }

    private Bytes read(ChunkFile file, long stripe) throws IOException {
        try (BlockFile open = directory.open(file.name() + WHOLE)) {
            return frameAt(open, file, stripe);
        }
    }

    private void repair(ChunkFile file, ChunkRequest request) throws IOException {
        String name = file.name() + WHOLE;
        try (BlockFile open = directory.open(name)) {
            if (!isIntact(open, file, request.number(), roomFor(file))) {
                write(file, request, name);
                sync(open, name);
            }
        }
    }

    private void delete(ChunkFile file) throws IOException {
        for (String name : List.of(file.name() + PART, file.name() + WHOLE)) {
            if (exists(name)) {
                directory.delete(name);
            }
        }
        directory.sync();
    }

    private List<HeldChunks> listBehind(String last) throws IOException {
        List<HeldChunks> list = new ArrayList<>();
        for (String name : directory.names()) {
            String ending = name.endsWith(WHOLE) ? WHOLE : PART;
            Optional<ChunkFile> file = name.endsWith(ending)
                    ? ChunkFile.parse(group, name.substring(0, name.length() - ending.length()))
                    : Optional.empty();
            if (file.isPresent() && file.get().name().compareTo(last) > 0 && list.size() < HeldChunks.MOST) {
                size(name).ifPresent(bytes -> list.add(new HeldChunks(file.get(), ending.equals(WHOLE), bytes)));
            }
        }
        return list;
    }

    /** By how much a file may grow through a request, or for {@code BEGIN} through those that follow. */
    long growthBy(ChunkRequest request) throws IOException {
        if (request.operation() == Operation.WRITE) { // they overtake one another, and so fill gaps
            return request.frame().length();
        }
        String name = request.file().name();
        long there = Math.max(size(name + PART).orElse(0L), size(name + WHOLE).orElse(0L));
        return Math.max(
                0, request.file().offsetOf(request.number()) + request.frame().length() - there);
    }

    private Optional<Long> size(String name) throws IOException {
        try (BlockFile open = directory.open(name)) {
            return Optional.of(open.size());
        } catch (NoSuchFileException deletedMeanwhile) {
            return Optional.empty();
        }
    }
}
