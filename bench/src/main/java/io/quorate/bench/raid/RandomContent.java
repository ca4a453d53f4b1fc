package io.quorate.bench.raid;

import java.io.InputStream;
import java.util.SplittableRandom;

/** Bytes that do not compress, the same each time. */
final class RandomContent extends InputStream {
    private final byte[] piece = new byte[1 << 20];
    private long left;

    RandomContent(long bytes) {
        this.left = bytes;
        new SplittableRandom(1).nextBytes(piece);
    }

    @Override
    public int read() {
        return left-- > 0 ? piece[0] & 0xff : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) {
        int read = (int) Math.min(Math.min(left, length), piece.length);
        System.arraycopy(piece, 0, into, offset, read);
        left -= read;
        return read == 0 && length > 0 ? -1 : read;
    }
}
