package io.quorate.statemachine.logapp;

import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.Lsn;
import java.util.List;
import java.util.Objects;

/**
 * Entries read. Encoded, big-endian, as u8 version 1, u8 0, u64 next, u32 entries, then u64 LSN, u32 length and data of each.
 *
 * @param entries in LSN order
 * @param next LSN to read on from, once there is more
 */
public record LogPage(List<Entry> entries, Lsn next) {
    private static final int ENTRY_HEADER_BYTES = 12;

    /** One entry as it was appended. */
    public record Entry(Lsn lsn, Bytes data) {
        public Entry {
            Objects.requireNonNull(lsn, "lsn");
            Objects.requireNonNull(data, "data");
        }
    }

    public LogPage {
        entries = List.copyOf(entries);
        Lsn last = Lsn.ZERO;
        for (Entry entry : entries) {
            if (entry.lsn().compareTo(last) <= 0) {
                throw new IllegalArgumentException("entry " + entry.lsn() + " after " + last);
            }
            last = entry.lsn();
        }
        if (next.compareTo(last) <= 0) {
            throw new IllegalArgumentException("next " + next + " after " + last);
        }
    }

    /** The form that {@link #decode} reads. */
    public Bytes encode() {
        int size = Long.BYTES + Integer.BYTES;
        for (Entry entry : entries) {
            size = Math.addExact(size, ENTRY_HEADER_BYTES + entry.data().length());
        }
        Encoder out = LogFormat.begin(0, size).u64(next.value()).i32(entries.size());
        entries.forEach(entry -> out.u64(entry.lsn().value()).bytes32(entry.data()));
        return out.toBytes();
    }

    /** @throws CorruptFormatException if the bytes are no page of a known version */
    public static LogPage decode(Bytes bytes) {
        return LogFormat.answer("log page", bytes, in -> {
            Lsn next = new Lsn(in.u64());
            return new LogPage(in.repeat(in.i32(), entry -> new Entry(new Lsn(in.u64()), in.bytes32())), next);
        });
    }
}
