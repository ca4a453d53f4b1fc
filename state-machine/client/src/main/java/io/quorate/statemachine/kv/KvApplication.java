package io.quorate.statemachine.kv;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.kv.KvCommand.Delete;
import io.quorate.statemachine.kv.KvCommand.Put;
import io.quorate.statemachine.kv.KvCommand.Transaction;
import io.quorate.statemachine.kv.KvCommand.Write;
import io.quorate.statemachine.kv.KvQuery.Get;
import io.quorate.statemachine.kv.KvQuery.Range;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Keeps values under keys. Commands are {@link KvCommand}s, queries {@link KvQuery}s, answers {@link KvResult}s, all encoded.
 *
 * <p>A command that is malformed, or of a newer version, is refused with the reason. Stateless, so thread-safe.
 */
public final class KvApplication implements Application {
    public static final String NAME = "kv";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public ApplyResult apply(LogEntry entry, StateTransaction transaction) {
        KvCommand command;
        try {
            command =
                    KvCommandCodec.decode(entry.payload(), transaction.timers().isAvailable());
        } catch (CorruptFormatException e) {
            return ApplyResult.refusal(e.getMessage());
        }
        return switch (command) {
            case Write write -> {
                write(write, entry, KvExpiry.expires(write), transaction);
                yield ApplyResult.OK;
            }
            case Transaction conditional ->
                ApplyResult.of(apply(conditional, entry, transaction).encode());
        };
    }

    @Override
    public List<Bytes> keysToRead(Bytes command) {
        return KvCommandCodec.conditionKeys(command);
    }

    /** {@link KvResult.Done} is encoded as no bytes; any other result of a command reports a condition that did not hold. */
    @Override
    public boolean tookEffect(ApplyResult result) {
        return result.value().isEmpty();
    }

    @Override
    public boolean freesSpace(Bytes command) {
        KvCommand decoded = KvCommandCodec.decode(command, true);
        return decoded instanceof Transaction transaction
                ? transaction.writes().stream().allMatch(KvCommand.Delete.class::isInstance)
                : decoded instanceof KvCommand.Delete;
    }

    private static KvResult apply(Transaction command, LogEntry entry, StateTransaction transaction) {
        List<KvCondition> conditions = command.conditions();
        for (int i = 0; i < conditions.size(); i++) {
            Optional<KvEntry> actual = read(conditions.get(i).key(), transaction);
            if (!conditions.get(i).holds(actual)) {
                return new KvResult.Failed(i, actual);
            }
        }
        boolean timed = false;
        for (Write write : command.writes()) {
            // A later put of the same key has the same version, so it must cancel the timer.
            timed |= KvExpiry.expires(write);
            write(write, entry, timed, transaction);
        }
        return KvResult.DONE;
    }

    private static void write(Write write, LogEntry entry, boolean timed, StateTransaction transaction) {
        if (timed || write instanceof Delete) {
            KvExpiry.update(write, entry, transaction);
        }
        switch (write) {
            case Put put -> transaction.put(put.key(), KvRow.encode(transaction.revisionOf(entry), put.value()));
            case Delete delete -> transaction.delete(delete.key());
        }
    }

    private static Optional<KvEntry> read(Bytes key, StateView view) {
        Optional<Bytes> row = view.get(key);
        return row.isPresent() ? Optional.of(KvRow.decode(key, row.get())) : Optional.empty();
    }

    /** {@inheritDoc} */
    @Override
    public Bytes query(Bytes query, StateView view) {
        KvQuery decoded;
        try {
            decoded = KvQuery.decode(query);
        } catch (CorruptFormatException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        return switch (decoded) {
            case Get get -> new KvResult.Found(read(get.key(), view)).encode();
            case Range range -> page(range, view).encode();
        };
    }

    private static KvResult.Page page(Range range, StateView view) {
        if (range.to().isPresent() && range.to().get().compareTo(range.from()) <= 0) {
            return new KvResult.Page(List.of(), Optional.empty());
        }
        PageGatherer page = new PageGatherer(range.limit());
        view.scan(range.from(), range.to(), page);
        return new KvResult.Page(page.entries, page.next);
    }

    /** Takes entries until the page is full, and notes the first that did not fit. */
    private static final class PageGatherer implements StateView.Visitor {
        private final int limit;
        private final List<KvEntry> entries = new ArrayList<>();
        private Optional<Bytes> next = Optional.empty();
        private long bytes;

        private PageGatherer(int limit) {
            this.limit = limit;
        }

        @Override
        public boolean visit(Bytes key, Bytes row) {
            bytes += key.length() + row.length();
            if (entries.size() == limit || bytes > KvResult.MAX_PAGE_BYTES && !entries.isEmpty()) {
                next = Optional.of(key);
                return false;
            }
            entries.add(KvRow.decode(key, row));
            return true;
        }
    }
}
