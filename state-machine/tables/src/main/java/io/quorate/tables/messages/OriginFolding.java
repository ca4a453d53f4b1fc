package io.quorate.tables.messages;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.wire.Counts.Mark;
import io.quorate.tables.wire.Counts.Position;
import io.quorate.wal.log.Bytes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Folds the rows of the old {@link Origins} of a series into one row, so that no ledger grows with the number of elections. Positions rise
 * within a series, so the folded row still recognizes every repeat. It only cannot tell apart two histories that forked that long ago.
 */
final class OriginFolding {
    private record Receiver(Bytes keys, boolean counted) {}

    private OriginFolding() {}

    /** Folds a sender's last positions, after it has stored that of a new origin. */
    static void foldSent(UUID newest, StateTransaction transaction) {
        takeOlder(LedgerKeys.ORIGINS, newest, Origins.KEPT_BY_SENDER, transaction).stream()
                .map(Position.CODEC::decode)
                .reduce(Position::max)
                .ifPresent(last -> transaction.put(
                        LedgerKeys.of(LedgerKeys.ORIGINS, Origins.seriesOf(newest)), Position.CODEC.encode(last)));
    }

    /** Folds a receiver's marks, after it has stored the first one of a new origin. */
    static void foldMarks(UUID newest, StateTransaction transaction) {
        Map<Receiver, Mark> folded = new LinkedHashMap<>();
        takeOlder(LedgerKeys.MARKS, newest, Origins.KEPT_BY_RECEIVER, transaction).stream()
                .flatMap(row -> Marks.Row.CODEC.decode(row).marks().stream())
                .forEach(mark ->
                        folded.merge(new Receiver(mark.keys(), mark.sender().isPresent()), mark, OriginFolding::sum));
        if (!folded.isEmpty()) {
            transaction.put(
                    LedgerKeys.of(LedgerKeys.MARKS, Origins.seriesOf(newest)),
                    Marks.Row.CODEC.encode(new Marks.Row(List.copyOf(folded.values()))));
        }
    }

    private static Mark sum(Mark one, Mark other) {
        Mark later = one.position().isAfter(other.position()) ? one : other;
        return new Mark(
                later.keys(),
                later.last(),
                later.sentMillis(),
                later.sender(),
                one.count() + other.count(),
                later.routingKey(),
                later.named());
    }

    /** Deletes and returns the rows that are due, with the folded one. The keys of a series are adjacent, and sorted by their numbers. */
    private static List<Bytes> takeOlder(Bytes prefix, UUID newest, int kept, StateTransaction transaction) {
        Map<Bytes, Bytes> older = new LinkedHashMap<>();
        transaction.scan(
                LedgerKeys.of(prefix, Origins.seriesOf(newest)),
                Optional.of(LedgerKeys.of(prefix, newest)),
                (key, row) -> {
                    boolean due =
                            Origins.isOlder(new TupleReader(StoreKeys.tail(key, prefix.length())).uuid(), newest, kept);
                    if (due) {
                        older.put(key.compact(), row.compact());
                    }
                    return due;
                });
        older.keySet().forEach(transaction::delete);
        return List.copyOf(older.values());
    }
}
