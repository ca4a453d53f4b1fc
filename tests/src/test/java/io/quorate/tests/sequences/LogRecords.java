package io.quorate.tests.sequences;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Finds records by their checksums, in the log file of any engine. */
final class LogRecords {
    private static final int MAX_BYTES = 1 << 20;

    record Span(int start, int end) {
        boolean has(int offset) {
            return offset >= start && offset < end;
        }
    }

    private LogRecords() {}

    /** @param log as {@link Disk#contents} returns it */
    static List<Span> in(String log, List<EntryKind> kinds) {
        Bytes bytes = Bytes.wrap(log.getBytes(StandardCharsets.ISO_8859_1));
        List<Span> spans = new ArrayList<>();
        for (int at = 0; at + LogRecord.HEADER_BYTES <= bytes.length(); at++) {
            int length = bytes.intAt(at);
            if (length >= LogRecord.HEADER_BYTES && length <= MAX_BYTES && isRecord(bytes, at, kinds)) {
                spans.add(new Span(at, at + length));
            }
        }
        return spans;
    }

    private static boolean isRecord(Bytes log, int at, List<EntryKind> kinds) {
        try {
            return kinds.contains(LogRecord.decode(log, at).kind());
        } catch (CorruptFormatException noRecord) {
            return false;
        }
    }
}
