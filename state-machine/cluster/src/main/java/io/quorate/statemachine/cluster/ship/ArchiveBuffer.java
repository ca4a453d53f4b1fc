package io.quorate.statemachine.cluster.ship;

import io.quorate.wal.archive.Archive;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.slot.SlotCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The entries for one object of an archive. The {@link Archiver}'s thread owns it. */
final class ArchiveBuffer {
    final Lsn from;
    final ByteArrayOutputStream records = new ByteArrayOutputStream();
    Lsn next;
    /** The last entry that is not a change of slots; 0 for none. */
    long worthConfirming;

    /** The last time at which the shard had no entry beyond these. */
    OptionalLong completeNanos = OptionalLong.empty();

    /** Whether the next entry drops, pauses or invalidates the slot. */
    boolean stopped;
    /** Whether a slot was dropped. If it fed a standby, that is now a copy, and cannot continue an archive that has this entry. */
    boolean hasDrop;

    private Optional<LogEntry> first = Optional.empty();
    private Optional<LogEntry> last = Optional.empty();

    ArchiveBuffer(Lsn from) {
        this.from = from;
        this.next = from;
    }

    boolean isEmpty() {
        return last.isEmpty();
    }

    /** Adds at least one entry, and the payload that holds them all. */
    void add(List<LogEntry> entries, Bytes payload) throws IOException {
        LogRecord.sessionless(EntryKind.SHIPPED, payload).encoded().writeTo(records);
        first = first.or(() -> Optional.of(entries.get(0)));
        last = Optional.of(entries.get(entries.size() - 1));
        next = last.get().lsn().next();

        worthConfirming = SlotSource.worthConfirming(entries, worthConfirming);
        hasDrop |= entries.stream()
                .anyMatch(entry -> entry.kind() == EntryKind.SLOT
                        && SlotCommand.decode(entry.payload()).operation() == SlotCommand.Operation.DROP);
    }

    /** Describes the piece, which must not be empty. */
    Archive.Content content(LogHistory history) {
        LogEntry end = last.orElseThrow();
        return new Archive.Content(
                from, end.lsn(), first.orElseThrow().timestampMillis(), end.timestampMillis(), history.upTo(end.lsn()));
    }
}
