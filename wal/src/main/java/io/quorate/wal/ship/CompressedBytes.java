package io.quorate.wal.ship;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.util.Optional;

/** Applies a {@link Compression} for the formats of other modules. */
public final class CompressedBytes {
    private CompressedBytes() {}

    /** Returns the compressed form, or nothing if it saves too little. */
    public static Optional<Bytes> compress(Compression compression, Bytes plain) {
        return compression.shrink(plain);
    }

    /**
     * Returns the original bytes, given the compression's code and their length.
     *
     * @throws CorruptFormatException if the body does not decompress to that length
     */
    public static Bytes decompress(int code, Bytes body, int length) {
        return Compression.open(code, body, length);
    }
}
