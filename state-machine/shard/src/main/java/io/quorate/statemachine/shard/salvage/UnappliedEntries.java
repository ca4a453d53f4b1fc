package io.quorate.statemachine.shard.salvage;

import io.quorate.statemachine.store.Keyspace;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.recovery.LogGap;
import io.quorate.wal.recovery.LogSalvage;
import io.quorate.wal.recovery.SkippedGaps;
import io.quorate.wal.ship.ShippedEntries;
import io.quorate.wal.ship.ShippedState;
import java.util.List;

/** Lists the writes of a log that cannot be applied, and reads past its gaps. Their LSNs and outcomes are unknown. Not thread-safe. */
final class UnappliedEntries implements LogSalvage.Entries {

    private final SalvageLines lines;
    private final long afterIndex;
    private final boolean witness;
    private final SkippedGaps skipped = new SkippedGaps();
    private boolean begun;
    private long count;

    /** @param witness whether the replica is one, whose log may begin anywhere */
    UnappliedEntries(SalvageLines lines, long afterIndex, boolean witness) {
        this.afterIndex = afterIndex;
        this.lines = lines;
        this.witness = witness;
    }

    @Override
    public void accept(long epoch, long index, Bytes payload) {
        begun = true;
        try {
            list(
                    index,
                    payload.isEmpty() || index <= afterIndex
                            ? List.of()
                            : EntryBatch.decode(payload).records());
        } catch (CorruptFormatException e) {
            skipped(new LogGap(LogGap.Kind.DAMAGED, index, index, e.getMessage(), payload));
        }
    }

    @Override
    public void skipped(LogGap gap) {
        if (begun || !witness || gap.kind() == LogGap.Kind.DAMAGED) {
            skipped.add(gap.describe());
        }
        list(gap.first(), DamagedBatch.recordsIn(gap.remains()));
    }

    private void list(long index, List<LogRecord> records) {
        for (LogRecord record : records) {
            if (record.kind() == EntryKind.USER) {
                lines.unappliedEntry(index, record.payload());
                count++;
            } else if (record.kind() == EntryKind.SHIPPED && !ShippedEntries.asksOnly(record.payload())) {
                list(
                        index,
                        ShippedEntries.decode(record.payload()).entries().stream()
                                .map(LogEntry::record)
                                .toList());
            } else if (record.kind() == EntryKind.STATE) {
                list(index, ShippedState.decode(record.payload()));
            }
        }
    }

    /** A standby, a restored shard and the half of a split may have their first writes only as the parts of a copied state. */
    private void list(long index, ShippedState part) {
        if (part.range().keyspace() == Keyspace.USER.ordinal()) {
            part.rows().forEach(row -> lines.unappliedRow(index, row.key(), row.value()));
            count += part.rows().size();
        }
    }

    long count() {
        return count;
    }

    /** Returns the empty text if nothing was skipped. */
    String describeSkipped() {
        return skipped.describe();
    }
}
