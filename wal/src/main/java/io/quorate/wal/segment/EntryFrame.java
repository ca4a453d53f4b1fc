package io.quorate.wal.segment;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import java.nio.ByteBuffer;
import java.util.Locale;

/** An entry as it lies in a segment ({@link SegmentFormat}). */
final class EntryFrame {
    /** What must be there to know its length. */
    static final int PREFIX_BYTES = SegmentFormat.ENTRY_HEADER_BYTES + Integer.BYTES;

    private EntryFrame() {}

    static int lengthOf(LogRecord record) {
        return SegmentFormat.ENTRY_HEADER_BYTES + record.length();
    }

    static void encode(LogEntry entry, byte[] into, int at) {
        ByteBuffer.wrap(into, at, SegmentFormat.ENTRY_HEADER_BYTES)
                .putInt(lengthOf(entry.record()))
                .putInt(entry.checksum())
                .putLong(entry.lsn().value())
                .putLong(entry.epoch())
                .putLong(entry.timestampMillis());
        entry.record().encoded().copyTo(into, at + SegmentFormat.ENTRY_HEADER_BYTES);
    }

    /**
     * The length of the entry that begins at {@code at}, of which {@link #PREFIX_BYTES} must be there.
     *
     * @return 0 if it cannot be one: its two lengths disagree, or are out of range
     */
    static int lengthAt(Bytes bytes, int at) {
        int length = bytes.intAt(at);
        int record = bytes.intAt(at + SegmentFormat.ENTRY_HEADER_BYTES);
        boolean possible = record >= LogRecord.HEADER_BYTES
                && record <= LogRecord.MAX_BYTES
                && length == SegmentFormat.ENTRY_HEADER_BYTES + record;
        return possible ? length : 0;
    }

    /**
     * Shares the bytes.
     *
     * @throws CorruptFormatException if it is not intact
     */
    static LogEntry decode(Bytes bytes, int at) {
        LogRecord record = LogRecord.decode(bytes, at + SegmentFormat.ENTRY_HEADER_BYTES);
        long lsn = bytes.longAt(at + 8);
        if (lsn < 1) {
            throw new CorruptFormatException("entry with LSN " + lsn);
        }
        LogEntry entry = new LogEntry(new Lsn(lsn), bytes.longAt(at + 16), bytes.longAt(at + 24), record);
        if (entry.checksum() != bytes.intAt(at + 4)) {
            throw new CorruptFormatException(String.format(
                    Locale.ROOT,
                    "entry %d has the checksum %08x, its bytes have %08x",
                    lsn,
                    bytes.intAt(at + 4),
                    entry.checksum()));
        }
        return entry;
    }
}
