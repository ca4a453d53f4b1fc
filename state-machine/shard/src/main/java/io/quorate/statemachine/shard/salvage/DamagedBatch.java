package io.quorate.statemachine.shard.salvage;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.LogRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Finds the intact records of a damaged {@link EntryBatch}, each of which has a checksum of its own. It never searches within a record. */
final class DamagedBatch {

    private static final Bytes MAGIC = Bytes.utf8("QBAT");

    /** An engine's header is shorter than this, and a client's bytes begin later. */
    private static final int MAX_START = EntryBatch.HEADER_BYTES;

    private DamagedBatch() {}

    /** @param remains the bytes of a log entry, with the header that its engine gave it */
    static List<LogRecord> recordsIn(Bytes remains) {
        List<LogRecord> records = new ArrayList<>();
        long at = IntStream.range(0, Math.min(MAX_START, remains.length() - EntryBatch.HEADER_BYTES))
                .filter(start -> resemblesMagic(remains, start))
                .map(start -> start + EntryBatch.HEADER_BYTES)
                .findFirst()
                .orElse(remains.length());
        while (at + LogRecord.HEADER_BYTES <= remains.length() && remains.intAt((int) at) >= LogRecord.HEADER_BYTES) {
            decode(remains, (int) at).ifPresent(records::add);
            at += remains.intAt((int) at);
        }
        return records;
    }

    private static boolean resemblesMagic(Bytes bytes, int start) {
        return IntStream.range(0, MAGIC.length())
                        .filter(i -> bytes.at(start + i) != MAGIC.at(i))
                        .count()
                <= 1;
    }

    private static Optional<LogRecord> decode(Bytes bytes, int at) {
        try {
            return Optional.of(LogRecord.decode(bytes, at));
        } catch (CorruptFormatException damaged) {
            return Optional.empty();
        }
    }
}
