package io.quorate.statemachine.logapp;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.Lsn;
import java.util.Objects;

/**
 * A question to the log. Encoded as u8 version 1, u8 kind, then for 1 (read) u64 LSN, u32 entries, u32 bytes, for 2 (bounds) nothing;
 * big-endian.
 */
public sealed interface LogQuery {
    int MAX_ENTRIES = 10_000;
    int MAX_BYTES = 4 << 20;

    /**
     * Entries from an LSN on, in order; answered with a {@link LogPage}.
     *
     * @param from LSN of the first entry wanted; where it is not kept, the next that is
     * @param maxEntries 1 to {@link #MAX_ENTRIES}
     * @param maxBytes data wanted at most, 1 to {@link #MAX_BYTES}; exceeded by a page of one entry only
     */
    record Read(Lsn from, int maxEntries, int maxBytes) implements LogQuery {
        public Read {
            Objects.requireNonNull(from, "from");
            if (maxEntries < 1 || maxEntries > MAX_ENTRIES || maxBytes < 1 || maxBytes > MAX_BYTES) {
                throw new IllegalArgumentException("read of " + maxEntries + " entries (1 to " + MAX_ENTRIES + ") and "
                        + maxBytes + " bytes (1 to " + MAX_BYTES + ")");
            }
        }
    }

    /** First and last LSN kept; answered with {@link LogBounds}. */
    record Bounds() implements LogQuery {}

    /** Reads on from an LSN, up to 1 MiB. */
    static Read read(Lsn from) {
        return new Read(from, MAX_ENTRIES, 1 << 20);
    }

    static Bounds bounds() {
        return new Bounds();
    }

    default Bytes encode() {
        return switch (this) {
            case Read read -> {
                Encoder out =
                        LogFormat.begin(LogFormat.READ, 16).u64(read.from().value());
                yield out.i32(read.maxEntries()).i32(read.maxBytes()).toBytes();
            }
            case Bounds _ -> Bytes.wrap(new byte[] {LogFormat.VERSION, LogFormat.BOUNDS});
        };
    }

    /** @throws CorruptFormatException if the bytes are no query of a known version */
    static LogQuery decode(Bytes bytes) {
        return Decoder.decode("log query", bytes, in -> {
            int kind = in.version(LogFormat.VERSION).u8();
            return switch (kind) {
                case LogFormat.READ -> new Read(new Lsn(in.u64()), in.i32(), in.i32());
                case LogFormat.BOUNDS -> new Bounds();
                default -> throw in.unknownKind(kind);
            };
        });
    }
}
