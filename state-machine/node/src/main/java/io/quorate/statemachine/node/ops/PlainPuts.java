package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.kv.KvCommand;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.WriterId;

/** Takes the time to live out of a {@code kv} entry. A subscriber does not need it, because the expiry is an entry of its own. Pure. */
public final class PlainPuts {
    private PlainPuts() {}

    /** Returns an entry as {@link KvCommand#decode} reads it. One without a time to live stays as it is. */
    public static LogEntry of(LogEntry entry) {
        Bytes payload = withoutTtl(entry.payload());
        if (payload.equals(entry.payload())) {
            return entry;
        }
        LogRecord record = entry.record();
        LogRecord plain = LogRecord.of(
                record.kind(), new WriterId(record.writer()), record.sequence(), record.lowWater(), payload);
        return new LogEntry(entry.lsn(), entry.epoch(), entry.timestampMillis(), plain);
    }

    private static Bytes withoutTtl(Bytes payload) {
        KvCommand command;
        try {
            command = KvCommand.decodeWithTtl(payload);
        } catch (CorruptFormatException refusedByTheApplication) {
            return payload;
        }
        if (command instanceof KvCommand.Transaction transaction) {
            return new KvCommand.Transaction(
                            transaction.conditions(),
                            transaction.writes().stream().map(PlainPuts::plain).toList())
                    .encode();
        }
        return plain((KvCommand.Write) command).encode();
    }

    private static KvCommand.Write plain(KvCommand.Write write) {
        return write instanceof KvCommand.Put put ? KvCommand.put(put.key(), put.value()) : write;
    }
}
