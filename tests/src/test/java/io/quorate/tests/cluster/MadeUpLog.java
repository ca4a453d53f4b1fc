package io.quorate.tests.cluster;

import io.quorate.topology.ShardId;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchivePiece.Kind;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShippedEntries;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** The log of a {@link Ledger} that never ran, as it would have been shipped or archived. */
public final class MadeUpLog {
    private static final LogHistory HISTORY = LogHistory.of(new UUID(7, 7));
    private static final int PIECE = 10;

    private MadeUpLog() {}

    private static LogEntry entry(long lsn) {
        return new LogEntry(new Lsn(lsn), 3, lsn, LogRecord.sessionless(EntryKind.USER, Bytes.utf8("entry " + lsn)));
    }

    /** Entries from the first to the last, in one record. */
    public static LogRecord shipped(long first, long last) {
        List<LogEntry> entries =
                LongStream.rangeClosed(first, last).mapToObj(MadeUpLog::entry).toList();
        ShippedEntries shipped =
                new ShippedEntries(HISTORY, first == 1 ? 0 : entry(first - 1).checksum(), entries);
        return LogRecord.sessionless(EntryKind.SHIPPED, shipped.encode(Compression.NONE));
    }

    /** Payloads by LSN, from the first entry on. */
    public static Map<Lsn, String> upTo(long last) {
        return LongStream.rangeClosed(1, last)
                .mapToObj(MadeUpLog::entry)
                .collect(
                        Collectors.toMap(LogEntry::lsn, entry -> entry.payload().utf8()));
    }

    /** Makes an archive reach up to an entry, which is a multiple of ten. */
    public static Archive archive(Path place, long last) throws IOException {
        Archive archive = Archive.open(new DirectoryArchiveStore(place), new ShardId("gone"), Ledger.NAME);
        for (long first = archive.manifest().end().value() + 1; first <= last; first += PIECE) {
            long end = first + PIECE - 1;
            Archive.PieceWriter piece = archive.begin(Kind.LOG, "from-" + first);
            piece.put(shipped(first, end).encoded());
            piece.finish(new Archive.Content(new Lsn(first), new Lsn(end), first, end, HISTORY));
        }
        return archive;
    }
}
