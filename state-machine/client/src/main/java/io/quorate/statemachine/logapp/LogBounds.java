package io.quorate.statemachine.logapp;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.Lsn;

/**
 * Where the kept entries begin and end. Encoded as u8 version 1, u8 0, u64 first, u64 last.
 *
 * @param first LSN of the oldest entry kept; zero if none is
 * @param last LSN of the youngest; zero if none is
 */
public record LogBounds(Lsn first, Lsn last) {
    /** Of a log that keeps no entry. */
    public static final LogBounds EMPTY = new LogBounds(Lsn.ZERO, Lsn.ZERO);

    private static final int BYTES = 2 + 2 * Long.BYTES;

    public LogBounds {
        if (first.compareTo(last) > 0 || (first.value() == 0) != (last.value() == 0)) {
            throw new IllegalArgumentException("log from " + first + " to " + last);
        }
    }

    /** Whether there is no entry. */
    public boolean isEmpty() {
        return last.value() == 0;
    }

    /** The form that {@link #decode} reads. */
    public Bytes encode() {
        return LogFormat.begin(0, 16).u64(first.value()).u64(last.value()).toBytes();
    }

    /** @throws CorruptFormatException if the bytes are no bounds of a known version */
    public static LogBounds decode(Bytes bytes) {
        return LogFormat.answer("log bounds", bytes, in -> new LogBounds(new Lsn(in.u64()), new Lsn(in.u64())));
    }
}
