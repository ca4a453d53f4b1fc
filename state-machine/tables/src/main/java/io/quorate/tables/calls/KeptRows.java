package io.quorate.tables.calls;

import io.quorate.tables.rows.TableShards;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.tables.wire.Reserved.RawRow;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Lists and settles what shards keep for an operator: refused messages, or the set-aside events of an outbox. Its methods block. */
public final class KeptRows<T extends KeptRows.Item> {
    private static final int ROWS_PER_COMMAND = 256;

    /** Even with each byte escaped, a command then fits an entry of the smallest preset. */
    private static final int KEY_BYTES_PER_COMMAND = 64 << 10;

    /** Bounds what one command writes if it sends its rows again. */
    private static final int VALUE_BYTES_PER_COMMAND = 4 << 20;

    /** A message or an event. */
    public interface Item {
        String id();

        Ref row();
    }

    /** Names a row to {@link #settle}. Its key begins with a routing key. */
    public record Ref(Bytes key, int valueBytes) {
        static Ref of(RawRow row) {
            return new Ref(row.key().compact(), row.row().length());
        }
    }

    /** The requests for one kind of row. */
    interface Kind<T> {
        /** Returns a query for a {@link RawPage}. */
        Bytes read(Optional<Bytes> after);

        T describe(RawRow row);

        Bytes resolve(List<Bytes> keys, boolean sendAgain);

        /** Returns the number of rows that a command has found. */
        long found(Bytes answer);
    }

    private final TableShards shards;
    private final Kind<T> kind;

    KeptRows(TableShards shards, Kind<T> kind) {
        this.shards = shards;
        this.kind = kind;
    }

    /** Visits the rows by routing key, and those of one key from the oldest, until the visitor returns false. */
    public void scan(Predicate<T> visitor) {
        Optional<Bytes> after = Optional.empty();
        do {
            Collection<RawPage> pages = pagesAfter(after);
            Optional<Bytes> end =
                    pages.stream().flatMap(page -> page.next().stream()).min(Comparator.naturalOrder());
            List<RawRow> rows = pages.stream()
                    .flatMap(page -> page.rows().stream())
                    .filter(row -> end.isEmpty() || row.key().compareTo(end.get()) <= 0)
                    .sorted(Comparator.comparing(RawRow::key))
                    .toList();
            after = rows.stream().allMatch(row -> visitor.test(kind.describe(row))) ? end : Optional.empty();
        } while (after.isPresent());
    }

    private Collection<RawPage> pagesAfter(Optional<Bytes> after) {
        try {
            return shards.queryAll(kind.read(after), RawPage.CODEC::decode, Map.of())
                    .values();
        } catch (IllegalArgumentException unknown) {
            throw new CallException(
                    CallException.Reason.QUERY_FAILED,
                    "a shard's leader cannot answer; upgrade it if it runs an earlier release: "
                            + unknown.getMessage());
        }
    }

    /**
     * Deletes rows, and may send them again, after those that are pending. It can be repeated.
     *
     * @param committed throws unless an outcome is a success
     * @return the number of rows that were still there
     */
    public long settle(List<Ref> rows, boolean sendAgain, Function<AppendOutcome, AppendOutcome.Committed> committed) {
        Map<Optional<ShardId>, List<Ref>> byShard = new LinkedHashMap<>();
        rows.forEach(row -> byShard.computeIfAbsent(
                        shards.shardOf(RoutingKeys.of(row.key(), 0)), _ -> new ArrayList<>())
                .add(row));
        long settled = 0;
        for (List<Ref> own : byShard.values()) {
            for (int from = 0; from < own.size(); ) {
                List<Bytes> part = firstKeys(own.subList(from, own.size()));
                List<Bytes> routingKeys =
                        part.stream().map(key -> RoutingKeys.of(key, 0)).toList();
                AppendOutcome outcome = shards.append(routingKeys, kind.resolve(part, sendAgain))
                        .join();
                settled += kind.found(committed.apply(outcome).result().value());
                from += part.size();
            }
        }
        return settled;
    }

    /** Returns as many as fit one command, and at least one. */
    private static List<Bytes> firstKeys(List<Ref> rows) {
        List<Bytes> keys = new ArrayList<>();
        long keyBytes = 0;
        long valueBytes = 0;
        for (Ref row : rows) {
            keyBytes += row.key().length();
            valueBytes += row.valueBytes();
            boolean fits = keys.size() < ROWS_PER_COMMAND
                    && keyBytes <= KEY_BYTES_PER_COMMAND
                    && valueBytes <= VALUE_BYTES_PER_COMMAND;
            if (!fits && !keys.isEmpty()) {
                break;
            }
            keys.add(row.key());
        }
        return keys;
    }
}
