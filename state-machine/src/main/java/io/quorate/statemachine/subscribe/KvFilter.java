package io.quorate.statemachine.subscribe;

import io.quorate.statemachine.kv.KvCommand;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogEntry;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * The filter of a {@link Subscription} to a key-value shard, by operation and key. A transaction passes as a whole if one of its writes does,
 * whether its conditions held or not: the log does not say. Pure.
 *
 * @param operation {@link KvCommand.Put}, {@link KvCommand.Delete}, or {@link KvCommand.Write} for both
 * @param prefix of the key; empty for all
 */
public record KvFilter(Class<? extends KvCommand.Write> operation, Bytes prefix) implements Predicate<LogEntry> {
    public KvFilter {
        Objects.requireNonNull(operation, "operation");
        Objects.requireNonNull(prefix, "prefix");
    }

    @Override
    public boolean test(LogEntry entry) {
        return transactionOf(entry).writes().stream().anyMatch(this::wants);
    }

    boolean wants(KvCommand.Write write) {
        return operation.isInstance(write) && begins(write.key(), prefix);
    }

    /** A single write is one without conditions. */
    static KvCommand.Transaction transactionOf(LogEntry entry) {
        KvCommand command;
        try {
            command = KvCommand.decode(entry.payload());
        } catch (CorruptFormatException e) {
            return KvCommand.transaction().build(); // the application refused it
        }
        return command instanceof KvCommand.Transaction transaction
                ? transaction
                : new KvCommand.Transaction(List.of(), List.of((KvCommand.Write) command));
    }

    static boolean begins(Bytes key, Bytes with) {
        return key.length() >= with.length() && key.slice(0, with.length()).equals(with);
    }
}
