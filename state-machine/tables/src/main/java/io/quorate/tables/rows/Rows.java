package io.quorate.tables.rows;

import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.rows.RowsException.Reason;
import io.quorate.tables.wire.Catalog;
import io.quorate.tables.wire.Catalog.TableInfo;
import io.quorate.tables.wire.Reserved;
import io.quorate.tables.wire.Reserved.Description;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.tables.wire.Reserved.RawRow;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.tables.wire.RowQuery;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.TextInput;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** Reads, counts, exports and imports the rows of an application's tables as JSON. Its methods block, and throw {@link RowsException}. */
public final class Rows {
    private static final int PAGE_ROWS = 5000;

    /** The numbers of rows that an import added, and of those that it left alone because their keys existed. */
    public record Imported(long inserted, long present) {}

    private final TableShards shards;
    private final Map<ShardId, Description> descriptions;
    private final Catalog catalog;

    private Rows(TableShards shards, Map<ShardId, Description> descriptions) {
        this.shards = shards;
        this.descriptions = descriptions;
        // During an upgrade, only the newest shapes fit the rows of all shards.
        this.catalog = descriptions.values().stream()
                .map(Description::catalog)
                .max(Comparator.comparingInt(Catalog::version))
                .orElseThrow();
    }

    /** Reads the shards' catalogs. */
    public static Rows open(TableShards shards) {
        try {
            Bytes query = new Reserved.Describe().encode();
            return new Rows(shards, shards.queryAll(query, Description.CODEC::decode, Map.of()));
        } catch (IllegalArgumentException e) {
            throw new RowsException(
                    Reason.BAD_INPUT,
                    "the application gives no catalog of tables; is it a TableApplication? " + e.getMessage());
        }
    }

    public TableShards shards() {
        return shards;
    }

    public Catalog catalog() {
        return catalog;
    }

    public List<TableSummary> tables() {
        return catalog.tables().stream()
                .map(table -> TableSummary.of(table, catalog, descriptions.values()))
                .toList();
    }

    /** Asks the shards for their backlogs. */
    public List<OutboxSummary> outboxes(Instant now) {
        Collection<Reserved.Pending> answers = shards.queryAll(
                        new Reserved.CountEvents().encode(), Reserved.Pending.CODEC::decode, Map.of())
                .values();
        return catalog.outboxes().stream()
                .map(outbox -> OutboxSummary.of(
                        outbox.name(),
                        answers.stream()
                                .flatMap(answer -> answer.backlogs().stream())
                                .filter(backlog -> backlog.outbox().equals(outbox.name()))
                                .toList(),
                        now))
                .toList();
    }

    /** The row with this key, which has one text for each of its fields. */
    public Optional<String> get(String table, List<String> key) {
        if (key.size() < keyFields(table(table)).size()) {
            throw Selection.of(table, key).wrongNumberOfValues(keyFields(table(table)));
        }
        StringBuilder row = new StringBuilder();
        scan(table, key, 1, page -> page.forEach(row::append));
        return Optional.of(row.toString()).filter(text -> !text.isEmpty());
    }

    /**
     * Passes on the rows whose keys begin with the given fields, page by page and in the order of their keys. A row that exists throughout
     * comes exactly once, also during a split, but the rows are no snapshot.
     *
     * @return the number of rows
     */
    public long scan(String table, List<String> keyPrefix, long limit, Consumer<List<String>> pages) {
        return scan(Selection.of(table, keyPrefix), limit, pages);
    }

    /** Does the same for a selection, which the replicas make. In an index, a row whose fields change meanwhile may come twice or never. */
    public long scan(Selection selection, long limit, Consumer<List<String>> pages) {
        TableInfo info = table(selection.table());
        RowQuery.Filter filter = filter(selection);
        TableShards asked = shardsOf(selection, filter);
        Map<ShardId, RawPage> ahead = new HashMap<>();
        Optional<Bytes> after = Optional.empty();
        long count = 0;
        do {
            Map<ShardId, RawPage> answers =
                    pages(asked, filter, after, (int) Math.min(PAGE_ROWS, limit - count), ahead);
            // Only the keys up to the least cursor are complete. The other shards' pages are kept for the next round.
            Optional<Bytes> end = answers.values().stream()
                    .flatMap(page -> page.next().stream())
                    .min(Comparator.naturalOrder());
            List<String> page = between(answers.values(), after, end).stream()
                    .limit(limit - count)
                    .map(row -> json(info, row.row()))
                    .toList();
            pages.accept(page);
            count += page.size();
            after = end;
            ahead = new HashMap<>(answers);
            ahead.values().removeIf(answer -> answer.next().equals(end));
        } while (after.isPresent() && count < limit);
        return count;
    }

    private static Map<ShardId, RawPage> pages(
            TableShards asked, RowQuery.Filter filter, Optional<Bytes> after, int limit, Map<ShardId, RawPage> ahead) {
        if (filter.index().isEmpty() && filter.conditions().isEmpty()) {
            Bytes query = new Reserved.ReadRows(filter.table(), filter.prefix(), after, limit).encode();
            return asked.queryAll(query, RawPage.CODEC::decode, ahead);
        }
        Bytes query = new RowQuery(new RowQuery.Find(filter, after, limit)).encode();
        return askingShards(() -> asked.queryAll(query, RawPage.CODEC::decode, ahead));
    }

    /** Counts the rows that {@link #scan} would pass on, and with a field also those for each of its values. No row leaves its replica. */
    public RowCount count(Selection selection, Optional<String> field) {
        RowQuery.Filter filter = filter(selection);
        return askingShards(() -> RowCount.of(shardsOf(selection, filter), table(selection.table()), filter, field));
    }

    public RowEditor editor(String table) {
        return new RowEditor(shards, table(table));
    }

    private RowQuery.Filter filter(Selection selection) {
        TableInfo info = table(selection.table());
        RowQuery.Filter filter = selection.encode(info, selection.order(info, catalog));
        selection
                .index()
                .ifPresent(index -> descriptions.forEach((shard, own) -> {
                    if (own.catalog().indexes().stream()
                            .noneMatch(it -> it.name().equals(index))) {
                        throw new RowsException(
                                Reason.REFUSED,
                                "shard " + shard + " has no index " + index + "; run 'quorate shards upgrade " + shard
                                        + "'");
                    } else if (own.unready().stream().anyMatch(it -> it.name().equals(index) && it.building())) {
                        throw new RowsException(
                                Reason.REFUSED, "shard " + shard + " is still building the index " + index);
                    }
                }));
        return filter;
    }

    /** Asks only one shard if the selection begins with the routing key. */
    private TableShards shardsOf(Selection selection, RowQuery.Filter filter) {
        TableInfo info = table(selection.table());
        String first = selection.order(info, catalog).get(0).name();
        return !filter.prefix().isEmpty() && first.equals(keyFields(info).get(0).name())
                ? shards.narrow(RoutingKeys.of(filter.prefix(), 0))
                : shards;
    }

    /** Sends a {@link RowQuery}. Its input was checked, so a node that finds it malformed has another catalog. */
    static <T> T askingShards(Supplier<T> query) {
        try {
            return query.get();
        } catch (IllegalArgumentException e) {
            throw new RowsException(
                    Reason.REFUSED, "a node has rejected the query; each shard must have the table: " + e.getMessage());
        }
    }

    /**
     * Writes all rows of a table as JSON Lines, and leaves the stream open. They are of one moment if the shards are those of a snapshot.
     *
     * @param progress gets the number of rows so far
     * @return the number of rows
     */
    public long export(String table, OutputStream out, LongConsumer progress) throws IOException {
        long[] written = {0};
        try {
            return scan(table, List.of(), Long.MAX_VALUE, page -> {
                try {
                    for (String row : page) {
                        out.write(row.getBytes(StandardCharsets.UTF_8));
                        out.write('\n');
                    }
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                written[0] += page.size();
                progress.accept(written[0]);
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /**
     * Inserts the rows of JSON Lines whose keys are absent, so an import can be repeated. It stops at the first bad line; all lines before
     * that one are then imported, and some later ones may be.
     *
     * @param progress gets the number of rows so far
     */
    public Imported importLines(String table, InputStream in, LongConsumer progress) throws IOException {
        TableInfo info = table(table);
        if (!catalog.imports()) {
            throw new RowsException(
                    Reason.REFUSED, "the application accepts no imports; its schema must call allowImports()");
        }
        descriptions.forEach((shard, description) -> {
            Catalog own = description.catalog();
            if (!own.imports() || !own.tables().contains(info)) {
                throw new RowsException(
                        Reason.REFUSED,
                        "shard " + shard + " is at version " + own.version() + ", and cannot take the rows of version "
                                + catalog.version() + "; run 'quorate shards upgrade " + shard + "' first");
            }
        });
        return new RowImport(shards, info, withFirstNames(info), descriptions.size() > 1, progress)
                .run(new TextInput(in, true));
    }

    /** All shards have this table, so any will do. */
    private Shape withFirstNames(TableInfo info) {
        return descriptions.values().iterator().next().forClients().tables().stream()
                .filter(table -> table.name().equals(info.storedName()))
                .findAny()
                .orElseThrow()
                .row();
    }

    static List<Shape.Field> keyFields(TableInfo table) {
        return ((Shape.RecordOf) table.key()).fields();
    }

    static List<Shape.Field> rowFields(TableInfo table) {
        return ((Shape.RecordOf) table.row()).fields();
    }

    /** Throws unless a table has this name, or had it first. */
    public void requireTable(String name) {
        table(name);
    }

    private TableInfo table(String name) {
        return catalog.tables().stream()
                .filter(table -> table.name().equals(name) || table.storedName().equals(name))
                .findAny()
                .orElseThrow(() -> new RowsException(
                        Reason.NOT_FOUND,
                        "there is no table " + CodecException.quote(name) + ", but only "
                                + catalog.tables().stream().map(TableInfo::name).toList()));
    }

    private static List<RawRow> between(Collection<RawPage> pages, Optional<Bytes> after, Optional<Bytes> end) {
        return pages.stream()
                .flatMap(page -> page.rows().stream())
                .filter(row -> after.isEmpty() || row.key().compareTo(after.get()) > 0)
                .filter(row -> end.isEmpty() || row.key().compareTo(end.get()) <= 0)
                .sorted(Comparator.comparing(RawRow::key))
                .toList();
    }

    static String json(TableInfo table, Bytes row) {
        try {
            return TupleToJson.row((Shape.RecordOf) table.row(), row);
        } catch (CodecException e) {
            throw new RowsException(
                    Reason.FAILED,
                    "a row does not fit the fields of table " + table.name() + " (" + e.getMessage()
                            + "); if the application was upgraded meanwhile, begin again");
        }
    }
}
