package io.quorate.wal.transfer;

import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/** Tells whether two nodes have the same block of a file. Manifests use CRC32C, so a second polynomial keeps the two checks independent. */
final class BlockDigests {
    static final int BLOCK_BYTES = 256 << 10;

    private BlockDigests() {}

    static long of(byte[] block, int length) {
        CRC32C first = new CRC32C();
        CRC32 second = new CRC32();
        first.update(block, 0, length);
        second.update(block, 0, length);
        return first.getValue() << Integer.SIZE | second.getValue();
    }
}
