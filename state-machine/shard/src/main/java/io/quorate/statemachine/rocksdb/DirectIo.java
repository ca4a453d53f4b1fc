package io.quorate.statemachine.rocksdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;

/**
 * Reading and writing past the page cache, where the file system can (tmpfs cannot on many kernels). Tables are written once and
 * merged, and read for their checksum where RocksDB has none of them: in the page cache they would only take the place of what is read again, above all of the
 * consensus log, and cost a page of memory for each four KiB, which a virtual machine may have to fetch from its host.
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

    private DirectIo() {}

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

    /** @param file that exists and can be read */
    static boolean isSupported(Path file) throws IOException {
        try (FileChannel channel = openDirect(file)) {
            return channel.isOpen();
        } catch (UnsupportedOperationException | FileSystemException e) {
            FileChannel.open(file, StandardOpenOption.READ).close(); // fails where it is something else that ails it
            return false;
        }
    }

    private static FileChannel openDirect(Path file) throws IOException {
        return FileChannel.open(file, StandardOpenOption.READ, DIRECT);
    }

    /** CRC32C of a whole file that nobody changes. */
    static int crc32c(Path file) throws IOException {
        // Finding the block size reads the table of mounts, which costs more than reading a small file.
        boolean direct = Files.size(file) > STEP_BYTES && isSupported(file);
        return crc32c(file, direct ? Files.getFileStore(file).getBlockSize() : 0);
    }

    /** @param block that direct reads are to be aligned to; where it is none, the page cache is used */
    static int crc32c(Path file, long block) throws IOException {
        CRC32C crc = new CRC32C();
        long read = 0;
        if (Long.bitCount(block) == 1 && block > 0 && block <= STEP_BYTES) {
            try (FileChannel channel = openDirect(file)) {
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
