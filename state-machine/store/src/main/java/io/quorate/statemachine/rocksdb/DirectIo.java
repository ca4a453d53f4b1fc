package io.quorate.statemachine.rocksdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;

/**
 * Reading and writing past the page cache, where the file system can (tmpfs cannot on many kernels). A check for damage needs it, because the
 * page cache can hold an intact copy of a file that is damaged on the disk.
 */
final class DirectIo {
    /**
     * What is read at a time. A fsync of the Raft log waits for the requests that the disk has: on one where three readers in
     * steps of 1 MiB made it take 17 ms, it took 1.1 ms beside steps of 128 KiB, which read as much in all.
     */
    static final int STEP_BYTES = 128 << 10;

    /** Refused by every file system as unsupported, as the real one is by some. */
    private static final OpenOption UNKNOWN = new OpenOption() {};

    private static final OpenOption DIRECT = direct();

    /** The alignment that RocksDB assumes where the device does not name one. */
    private static final int PROBE_BYTES = 4096;

    static final DirectIo WHERE_POSSIBLE = new DirectIo((file, mode) -> FileChannel.open(file, mode, DIRECT));

    static final DirectIo OFF = new DirectIo((file, mode) -> {
        throw new UnsupportedOperationException("direct I/O is switched off");
    });

    /** Opens a file for direct I/O. */
    interface Opener {
        SeekableByteChannel open(Path file, OpenOption mode) throws IOException;
    }

    private final Opener opener;

    DirectIo(Opener opener) {
        this.opener = opener;
    }

    /** By name: newer compilers warn of a class that is no part of Java SE, and cannot be told not to. */
    private static OpenOption direct() {
        try {
            return (OpenOption) Class.forName("com.sun.nio.file.ExtendedOpenOption")
                    .getField("DIRECT")
                    .get(null);
        } catch (ReflectiveOperationException e) {
            return UNKNOWN;
        }
    }

    /** Writes and reads one block, because some file systems open a file for direct I/O and refuse only its use. */
    boolean worksIn(Path directory) throws IOException {
        // The marker cannot be the probe: closing it would release the directory's lock.
        Path probe = Files.createTempFile(directory, "probe", null);
        try (SeekableByteChannel out = opener.open(probe, StandardOpenOption.WRITE);
                SeekableByteChannel in = opener.open(probe, StandardOpenOption.READ)) {
            ByteBuffer block = ByteBuffer.allocateDirect(2 * PROBE_BYTES - 1).alignedSlice(PROBE_BYTES);
            return out.write(block) == PROBE_BYTES && in.read(block.clear()) == PROBE_BYTES;
        } catch (UnsupportedOperationException | IOException refused) {
            return false; // Any other fault of the disk shows again when the store uses the page cache.
        } finally {
            Files.delete(probe);
        }
    }

    /** CRC32C of a whole file that nobody changes. */
    int crc32c(Path file) throws IOException {
        // Finding the block size reads the table of mounts, which costs more than reading a small file.
        return crc32c(file, this == OFF ? 0 : Files.size(file) > STEP_BYTES ? blockOf(file) : PROBE_BYTES);
    }

    /** Returns the usual size if the block size is unknown, as in a container whose table of mounts lacks the file system. */
    private static long blockOf(Path file) {
        try {
            return Files.getFileStore(file).getBlockSize();
        } catch (UnsupportedOperationException | IOException unknown) {
            return PROBE_BYTES;
        }
    }

    /** @param block that direct reads are to be aligned to; where it is none, the page cache is used */
    int crc32c(Path file, long block) throws IOException {
        CRC32C crc = new CRC32C();
        long read = 0;
        if (Long.bitCount(block) == 1 && block > 0 && block <= STEP_BYTES && readsDirectly(file, (int) block)) {
            try (SeekableByteChannel channel = opener.open(file, StandardOpenOption.READ)) {
                read = update(crc, channel, (int) block);
            }
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            if (read < channel.size()) { // or a direct read was short
                update(crc, channel.position(read), 1);
            }
        }
        return (int) crc.getValue();
    }

    /** A refusal shows at the first block. An error at a later one is the disk's, and the page cache must not hide it. */
    private boolean readsDirectly(Path file, int block) {
        try (SeekableByteChannel channel = opener.open(file, StandardOpenOption.READ)) {
            return channel.read(ByteBuffer.allocateDirect(2 * block - 1).alignedSlice(block)) > 0;
        } catch (UnsupportedOperationException | IOException refused) {
            return false;
        }
    }

    /** Reads up to the end, or up to a place between two blocks, where no direct read may begin; returns where it stopped. */
    static long update(CRC32C crc, SeekableByteChannel channel, int block) throws IOException {
        long size = channel.size();
        int capacity = (int) Math.min(STEP_BYTES, (size + block - 1) / block * block);
        ByteBuffer buffer = ByteBuffer.allocateDirect(capacity + block - 1).alignedSlice(block);
        while (channel.position() < size && channel.position() % block == 0 && channel.read(buffer) >= 0) {
            crc.update(buffer.flip());
            buffer.clear();
        }
        return channel.position();
    }
}
