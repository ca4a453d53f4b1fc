package io.quorate.wal.segment;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.WriterId;
import java.util.List;

/**
 * Lets a record say how far its log was durable when the record was made. If such a record survives a power loss, a broken entry up to
 * there is damage and not a torn write. Unlike a {@link SyncMark}, it needs no write of its own and is never overwritten.
 *
 * <p>The proof is in two fields of the record's header that a log without writer sessions leaves empty: the writer is "QSYNPROF", and
 * the sequence is the first LSN that was not known to be durable. A log that takes entries back must not use it.
 */
public final class SyncProof {
    private static final WriterId WRITER = new WriterId(0x5153594e50524f46L);

    private SyncProof() {}

    /** Encodes a record whose payload is the parts in their order, for a log that is durable up to an entry. */
    public static LogRecord record(Lsn durable, List<Bytes> parts) {
        return LogRecord.joining(EntryKind.USER, WRITER, durable.value() + 1, durable.value(), parts);
    }

    /** Returns true if an entry proves that an earlier one was durable. */
    static boolean covers(LogEntry later, long lsn) {
        return later.record().writer() == WRITER.value() && lsn < later.record().sequence();
    }
}
