package io.quorate.wal.ship;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogRecord;
import java.util.Arrays;
import java.util.Optional;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;

/** How what travels is made smaller. Codes are on disk and on the wire: they never change. */
public enum Compression {
    NONE {
        @Override
        byte[] pack(byte[] bytes) {
            return bytes;
        }

        @Override
        byte[] unpack(byte[] packed, int length) {
            return packed;
        }
    },
    /** Quick. It runs in Java, because the native library stays in the temporary directory after a crash. */
    LZ4 {
        @Override
        byte[] pack(byte[] bytes) {
            return LZ4Factory.safeInstance().fastCompressor().compress(bytes);
        }

        @Override
        byte[] unpack(byte[] packed, int length) {
            byte[] bytes = new byte[length];
            int read = LZ4Factory.safeInstance().safeDecompressor().decompress(packed, bytes);
            return read == length ? bytes : Arrays.copyOf(bytes, read);
        }
    },
    /** Smaller. */
    ZSTD {
        @Override
        byte[] pack(byte[] bytes) {
            return Zstd.compress(bytes);
        }

        @Override
        byte[] unpack(byte[] packed, int length) {
            byte[] bytes = new byte[length];
            long read = Zstd.decompress(bytes, packed);
            if (Zstd.isError(read)) {
                throw new ZstdException(read);
            }
            return read == length ? bytes : Arrays.copyOf(bytes, (int) read);
        }
    };

    /** Below this nothing is gained. */
    static final int FLOOR_BYTES = 256;

    abstract byte[] pack(byte[] bytes);

    abstract byte[] unpack(byte[] packed, int length);

    /** The smaller form; empty where there is none worth the work of undoing it. */
    Optional<Bytes> shrink(Bytes bytes) {
        if (this == NONE || bytes.length() < FLOOR_BYTES) {
            return Optional.empty();
        }
        byte[] packed = pack(bytes.toArray());
        return packed.length < bytes.length() - bytes.length() / 16
                ? Optional.of(Bytes.wrap(packed))
                : Optional.empty();
    }

    /**
     * What the bytes stand for that {@link #shrink} gave, or left alone.
     *
     * @param code of the compression
     * @param length of the result
     * @throws CorruptFormatException if that cannot be
     */
    static Bytes open(int code, Bytes body, int length) {
        if (code < 0 || code >= values().length) {
            throw new CorruptFormatException("unknown compression " + code + "; written by a newer version?");
        }
        Compression compression = values()[code];
        if (compression == NONE ? length != body.length() : length < 0 || length > LogRecord.MAX_BYTES) {
            throw new CorruptFormatException(
                    body.length() + " bytes, compressed by " + compression + ", cannot stand for " + length);
        }
        return compression == NONE ? body : compression.restore(body, length);
    }

    private Bytes restore(Bytes packed, int length) {
        byte[] bytes;
        try {
            bytes = unpack(packed.toArray(), length);
        } catch (LZ4Exception | ZstdException e) {
            throw new CorruptFormatException("compressed by " + this + " and not to be read: " + e.getMessage(), e);
        }
        if (bytes.length != length) {
            throw new CorruptFormatException(
                    "compressed by " + this + ": " + bytes.length + " bytes come out, not " + length);
        }
        return Bytes.wrap(bytes);
    }
}
