package io.quorate.statemachine.logapp;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.Lsn;
import java.nio.ByteBuffer;
import java.util.function.Function;

/** What the log application's messages have in common. */
final class LogFormat {
    static final byte VERSION = 1;
    static final byte APPEND = 1;
    static final byte TRUNCATE = 2;
    static final byte READ = 1;
    static final byte BOUNDS = 2;

    private LogFormat() {}

    /** Checks the version and returns the kind. */
    static int kind(String what, Bytes bytes) {
        if (bytes.length() < 2) {
            throw new CorruptFormatException(what + " of " + bytes.length() + " bytes");
        }
        if (bytes.at(0) != VERSION) {
            throw new CorruptFormatException(
                    what + " of unknown version " + (bytes.at(0) & 0xff) + "; this build knows " + VERSION);
        }
        return bytes.at(1) & 0xff;
    }

    static void checkLength(String what, Bytes bytes, int expected) {
        if (bytes.length() != expected) {
            throw new CorruptFormatException(what + " of " + bytes.length() + " bytes, not " + expected);
        }
    }

    static Lsn lsn(String what, long value) {
        if (value < 0) {
            throw new CorruptFormatException(what + " with lsn " + value);
        }
        return new Lsn(value);
    }

    /** Key of an entry: its LSN as u64, so that keys are in LSN order. */
    static Bytes key(long lsn) {
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(lsn).array());
    }

    static Lsn lsnOf(Bytes key) {
        checkLength("key of a log entry", key, Long.BYTES);
        return lsn("key of a log entry", key.longAt(0));
    }

    static Encoder begin(int kind, int size) {
        return new Encoder(Math.addExact(2, size)).u8(VERSION).u8(kind);
    }

    /** Reads an answer, whose kind is 0. */
    static <T> T answer(String what, Bytes bytes, Function<Decoder, T> reader) {
        return Decoder.decode(what, bytes, in -> {
            int kind = in.version(VERSION).u8();
            if (kind != 0) {
                throw in.unknownKind(kind);
            }
            return reader.apply(in);
        });
    }
}
