package io.quorate.statemachine.store;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * Computes the SHA-256 of a {@link StateDigest}. It gathers the rows in a buffer, because the JDK hashes long arrays much faster than many short
 * pieces. Not thread-safe.
 */
public final class RowDigest {
    private static final int BUFFER_BYTES = 8 << 10;

    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private final MessageDigest digest;

    /** Begins the digest of no rows. */
    public RowDigest() {
        digest = Sha256.newDigest();
    }

    /** Adds the next row. */
    public void add(Bytes key, Bytes value) {
        add(key);
        add(value);
    }

    private void add(Bytes bytes) {
        if (buffer.remaining() < Integer.BYTES) {
            drain();
        }
        buffer.putInt(bytes.length());
        Bytes rest = bytes;
        while (rest.length() > buffer.remaining()) {
            int fitting = buffer.remaining();
            append(rest.slice(0, fitting));
            drain();
            rest = rest.slice(fitting, rest.length() - fitting);
        }
        append(rest);
    }

    private void append(Bytes bytes) {
        bytes.copyTo(buffer.array(), buffer.position());
        buffer.position(buffer.position() + bytes.length());
    }

    private void drain() {
        digest.update(buffer.array(), 0, buffer.position());
        buffer.clear();
    }

    /** Ends the digest, and returns its 64 hexadecimal digits. */
    public String finish() {
        drain();
        return HexFormat.of().formatHex(digest.digest());
    }
}
