package io.quorate.wal.segment;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogEntry;
import java.util.ArrayList;
import java.util.List;

/** Entries on their way to another node: one behind the other, in the form that they have in a segment ({@link SegmentFormat}). */
public final class EntryFrames {
    private EntryFrames() {}

    /** The form that {@link #decode} reads. */
    public static Bytes encode(List<LogEntry> entries) {
        return Bytes.wrap(encode(entries, 0));
    }

    /** The same behind so many bytes that are left to the caller, for a header. */
    public static byte[] encode(List<LogEntry> entries, int headerBytes) {
        int length = entries.stream()
                .mapToInt(entry -> EntryFrame.lengthOf(entry.record()))
                .reduce(0, Math::addExact);
        byte[] bytes = new byte[Math.addExact(headerBytes, length)];
        int at = headerBytes;
        for (LogEntry entry : entries) {
            EntryFrame.encode(entry, bytes, at);
            at += EntryFrame.lengthOf(entry.record());
        }
        return bytes;
    }

    /**
     * Shares the bytes.
     *
     * @throws CorruptFormatException if not all of it are intact entries
     */
    public static List<LogEntry> decode(Bytes bytes) {
        List<LogEntry> entries = new ArrayList<>();
        int at = 0;
        while (at < bytes.length()) {
            int left = bytes.length() - at;
            int length = left < EntryFrame.PREFIX_BYTES ? 0 : EntryFrame.lengthAt(bytes, at);
            if (length == 0 || length > left) {
                throw new CorruptFormatException("no whole entry at byte " + at + " of " + bytes.length());
            }
            entries.add(EntryFrame.decode(bytes, at));
            at += length;
        }
        return entries;
    }
}
