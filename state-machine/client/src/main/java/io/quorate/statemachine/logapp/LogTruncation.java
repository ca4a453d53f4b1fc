package io.quorate.statemachine.logapp;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;

/**
 * What a truncation did. Encoded as u8 version 1, u8 0, u32 removed, u8 more; big-endian.
 *
 * @param removed entries, from 0
 * @param more true if entries below the LSN are left: repeat the command
 */
public record LogTruncation(int removed, boolean more) {

    public LogTruncation {
        if (removed < 0) {
            throw new IllegalArgumentException("removed < 0: " + removed);
        }
    }

    /** The form that {@link #decode} reads. */
    public Bytes encode() {
        return LogFormat.begin(0, 5).i32(removed).flag(more).toBytes();
    }

    /** @throws CorruptFormatException if the bytes are no truncation of a known version */
    public static LogTruncation decode(Bytes bytes) {
        return LogFormat.answer("log truncation", bytes, in -> new LogTruncation(in.i32(), in.flag()));
    }
}
