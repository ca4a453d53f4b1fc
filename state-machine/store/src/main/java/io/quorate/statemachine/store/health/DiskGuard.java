package io.quorate.statemachine.store.health;

import io.quorate.wal.engine.CopyRoom;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Looks at the free space of the data directory, so that appends are refused before Ratis meets a full disk (which would close
 * its log for good). Hysteresis: full below the reserve, free again above twice the reserve. Thread-safe.
 */
public final class DiskGuard implements CopyRoom {

    /** A log may always retain this much, which is more than its open segment. */
    public static final long MIN_RETAINED_BYTES = 64 << 20;

    private static final long LAST_BYTES = 16 << 20;

    /** The longest pause before a refused copy is tried again. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Path directory;
    private final long reserveBytes;
    /** Where the directory lies; found at the first look. */
    private FileStore fileStore;

    private LongSupplier freeBytes = this::askFileSystem;
    private volatile OptionalLong capacityBytes = OptionalLong.empty();

    private volatile boolean full;
    private volatile long usableBytes = Long.MAX_VALUE;

    private volatile long refusedNanos = System.nanoTime() - RETRY_NANOS;

    /** The least that a refused copy has lacked since the last {@link #takeShortfallBytes}. */
    private final AtomicLong shortfallBytes = new AtomicLong(Long.MAX_VALUE);

    public DiskGuard(Path directory, long reserveBytes) {
        this.directory = directory;
        this.reserveBytes = reserveBytes;
    }

    /** Looks again; a directory that cannot be asked counts as full. */
    public synchronized void look() {
        usableBytes = freeBytes.getAsLong();
        full = usableBytes < (full ? 2 * reserveBytes : reserveBytes);
    }

    private long askFileSystem() {
        try {
            if (fileStore == null) {
                fileStore = Files.getFileStore(directory); // reads the table of mounts: once
            }
            return fileStore.getUsableSpace();
        } catch (IOException e) {
            return 0;
        }
    }

    /** Replaces the file system's answer, so that a test can have a small disk without mounting one. */
    public synchronized void measureWith(long capacity, LongSupplier free) {
        capacityBytes = OptionalLong.of(capacity);
        freeBytes = free;
    }

    /** Returns how much of the file system is in use, by this node or by anything else. */
    public long usedBytes() {
        return capacityBytes.isPresent()
                ? capacityBytes.getAsLong() - usableBytes
                : directory.toFile().getTotalSpace() - directory.toFile().getFreeSpace();
    }

    public boolean isFull() {
        return full;
    }

    /** True if it is not full and has so many bytes to spare. */
    public boolean hasRoom(long bytes) {
        return !full && usableBytes >= bytes;
    }

    /** Returns the space as of the last {@link #look}. */
    public DiskSpace space() {
        return new DiskSpace(usableBytes, reserveBytes);
    }

    /** Looks again, and returns the space. */
    public DiskSpace measure() {
        look();
        return space();
    }

    /** As {@link DiskSpace#spareBytes}. */
    public long spareBytes() {
        return space().spareBytes();
    }

    /** As {@link DiskSpace#receivableBytes}. */
    @Override
    public long receivableBytes() {
        return space().receivableBytes();
    }

    @Override
    public Optional<String> objectionToLog(long bytes) {
        return measure().objection(directory.toString(), DiskSpace.Need.LOG, bytes, "more log");
    }

    @Override
    public void require(long bytes) throws IOException {
        DiskSpace now = measure();
        long receivable = now.receivableBytes();
        if (bytes > receivable) {
            refusedNanos = System.nanoTime();
            shortfallBytes.accumulateAndGet(now.neededBytes(DiskSpace.Need.COPY, bytes) - now.freeBytes(), Math::min);
            throw new IOException("the disk of " + directory + " has room for " + (receivable >> 20)
                    + " MiB of a copy, but " + (bytes >> 20) + " MiB are still to come; free some space");
        }
    }

    @Override
    public boolean isShort() {
        return spareBytes() < 0 || System.nanoTime() - refusedNanos < RETRY_NANOS;
    }

    /** The limit begins at twice the reserve, so before writes are refused. A transfer that holds little is not worth ending. */
    @Override
    public long pinnableBytes() {
        return spareBytes() < 0 ? reserveBytes / 4 : Long.MAX_VALUE;
    }

    /** Returns the least space that would have let a copy in that was refused since the last call; empty if none was. */
    public OptionalLong takeShortfallBytes() {
        long bytes = shortfallBytes.getAndSet(Long.MAX_VALUE);
        return bytes == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(bytes);
    }

    /** Returns true if deletions may use the reserve. Its last part is left to the metadata and to checkpoints. */
    public boolean takesDeletions() {
        return usableBytes >= Math.min(reserveBytes / 4, LAST_BYTES);
    }

    /** Returns how much one step that frees space may write first. */
    public long workingBytes() {
        return usableBytes / 2;
    }

    /** Returns true if a checkpoint that frees space may write so much first. */
    public boolean fitsCheckpoint(long bytes) {
        return bytes < usableBytes / 4 * 3;
    }

    /** Returns true if a retained log of this size has taken three quarters of the room that it could have. */
    public boolean isCrowdedBy(long retainedBytes) {
        return retainedBytes > MIN_RETAINED_BYTES && retainedBytes / 3 > spareBytes();
    }

    public String message() {
        return "the disk of " + directory + " has " + (usableBytes >> 20) + " MiB left, less than the reserve of "
                + (reserveBytes >> 20) + " MiB" + (usableBytes < reserveBytes ? "" : " and as much again")
                + " (DISK_FULL); free some, appends go on by themselves";
    }
}
