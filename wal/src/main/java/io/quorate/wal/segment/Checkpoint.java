package io.quorate.wal.segment;

import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.Directory;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;

/**
 * Up to which entry a log's user has everything in a durable state of its own.
 *
 * <pre>
 *  0  u32  magic "QCHK"    4  u16  version, 1    6  u16  reserved, 0    8  u64  LSN    16  u32  CRC32C of all before
 * </pre>
 */
final class Checkpoint {
    static final String NAME = "checkpoint";
    private static final String TEMPORARY = "checkpoint.tmp";
    private static final int MAGIC = 0x5143484b;
    private static final int VERSION_AND_RESERVED = 1 << 16;
    private static final int BYTES = 20;

    private Checkpoint() {}

    /** 0 if there is none. */
    static long read(Directory directory) throws IOException {
        Bytes bytes;
        try (BlockFile file = directory.open(NAME)) {
            bytes = Bytes.wrap(file.read(0, BYTES));
        } catch (NoSuchFileException none) {
            return 0;
        }
        if (bytes.intAt(0) == MAGIC
                && bytes.intAt(16) == bytes.crc32c(0, 16)
                && bytes.intAt(4) != VERSION_AND_RESERVED) {
            throw new IOException(directory.pathOf(NAME) + " is of a newer version");
        }
        if (bytes.intAt(0) != MAGIC
                || bytes.intAt(16) != bytes.crc32c(0, 16)
                || bytes.intAt(4) != VERSION_AND_RESERVED
                || bytes.longAt(8) < 0) {
            throw DiskErrors.damage(
                    directory.pathOf(NAME)
                            + " is damaged or of a newer version; without it the log has no checkpoint, and all of it is replayed");
        }
        return bytes.longAt(8);
    }

    /** Durable when it returns. */
    static void write(Directory directory, long lsn) throws IOException {
        if (directory.names().contains(TEMPORARY)) {
            directory.delete(TEMPORARY);
        }
        byte[] bytes = new byte[BYTES];
        ByteBuffer out = ByteBuffer.wrap(bytes)
                .putInt(MAGIC)
                .putInt(VERSION_AND_RESERVED)
                .putLong(lsn);
        out.putInt(Bytes.wrap(bytes).crc32c(0, 16));
        try (BlockFile file = directory.create(TEMPORARY)) {
            file.write(bytes, 0, BYTES, 0);
            file.sync();
        }
        directory.rename(TEMPORARY, NAME);
        directory.sync();
    }
}
