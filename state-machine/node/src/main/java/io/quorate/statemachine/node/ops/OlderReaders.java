package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.WriterId;

/**
 * Translates entries for subscribers and mirrors that do not know feature level 9. They would stop at a record with a condition, and
 * silently leave out a put with a time to live. They need neither: the condition held, and the expiry is an entry of its own.
 */
public final class OlderReaders {
    private OlderReaders() {}

    static LogRecord readable(LogRecord record, ManagedShard shard) {
        Bytes payload = shard.descriptor().application().equals(KvApplication.NAME)
                ? withoutTtl(record.payload())
                : record.payload();
        return withPayload(record, payload);
    }

    /** Returns an entry of a {@code kv} shard as {@link KvCommand#decode} reads it. One without a time to live stays as it is. */
    public static LogEntry withPlainPuts(LogEntry entry) {
        Bytes payload = withoutTtl(entry.payload());
        return payload.equals(entry.payload())
                ? entry
                : new LogEntry(
                        entry.lsn(), entry.epoch(), entry.timestampMillis(), withPayload(entry.record(), payload));
    }

    private static LogRecord withPayload(LogRecord record, Bytes payload) {
        return LogRecord.of(
                record.kind(), new WriterId(record.writer()), record.sequence(), record.lowWater(), payload);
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
                            transaction.writes().stream()
                                    .map(OlderReaders::plain)
                                    .toList())
                    .encode();
        }
        return plain((KvCommand.Write) command).encode();
    }

    private static KvCommand.Write plain(KvCommand.Write write) {
        return write instanceof KvCommand.Put put ? KvCommand.put(put.key(), put.value()) : write;
    }
}
