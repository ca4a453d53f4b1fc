package io.quorate.statemachine.subscribe;

import io.quorate.statemachine.kv.KvCommand;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogEntry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The filter of a {@link Subscription} to a key-value shard, by operation and key. A transaction passes as a whole if one of its writes does.
 * If it writes a key several times, only the last write counts. The filter does not evaluate conditions: the subscription leaves out
 * transactions that failed. Pure.
 *
 * @param operation {@link KvCommand.Put}, {@link KvCommand.Delete}, or {@link KvCommand.Write} for both
 * @param prefix of the key; empty for all
 */
@Stable
public record KvFilter(Class<? extends KvCommand.Write> operation, Bytes prefix) implements Predicate<LogEntry> {
    public KvFilter {
        Objects.requireNonNull(operation, "operation");
        Objects.requireNonNull(prefix, "prefix");
    }

    @Override
    public boolean test(LogEntry entry) {
        return transactionOf(entry).writes().stream().anyMatch(this::wants);
    }

    /** Returns the stored name of the operation. */
    String kind() {
        return operation == KvCommand.Write.class ? "all" : operation == KvCommand.Put.class ? "put" : "delete";
    }

    static Optional<KvFilter> ofKind(String kind, Bytes prefix) {
        return Stream.of(KvCommand.Write.class, KvCommand.Put.class, KvCommand.Delete.class)
                .map(operation -> new KvFilter(operation, prefix))
                .filter(filter -> filter.kind().equals(kind))
                .findAny();
    }

    boolean includes(KvFilter other) {
        return operation.isAssignableFrom(other.operation) && begins(other.prefix, prefix);
    }

    String describe() {
        return "prefix '" + prefix.utf8() + "' and operation " + kind();
    }

    boolean wants(KvCommand.Write write) {
        return operation.isInstance(write) && begins(write.key(), prefix);
    }

    /** A single write is a transaction without conditions. Only the last write of each key is kept, since no reader sees the others. */
    static KvCommand.Transaction transactionOf(LogEntry entry) {
        KvCommand command;
        try {
            command = KvCommand.decodeWithTtl(entry.payload());
        } catch (CorruptFormatException e) {
            return KvCommand.transaction().build(); // the application refused it
        }
        return command instanceof KvCommand.Transaction transaction
                ? new KvCommand.Transaction(transaction.conditions(), lastOfEachKey(transaction.writes()))
                : new KvCommand.Transaction(List.of(), List.of((KvCommand.Write) command));
    }

    private static List<KvCommand.Write> lastOfEachKey(List<KvCommand.Write> writes) {
        Map<Bytes, KvCommand.Write> last = new LinkedHashMap<>();
        writes.forEach(write -> last.put(write.key(), write));
        return List.copyOf(last.values());
    }

    static boolean begins(Bytes key, Bytes with) {
        return key.length() >= with.length() && key.slice(0, with.length()).equals(with);
    }
}
