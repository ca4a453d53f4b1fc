package io.quorate.tables;

import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.keys.MustHaltException;
import io.quorate.tables.keys.Span;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.tables.wire.Reserved.UnreadyIndex;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The tables of one shard at one moment, as a handler sees them. It is valid only during the handler's call. It never shows rows that belong
 * to another shard, even while a split has not removed them yet. A read of another shard's routing key, or of a range that can include one,
 * throws a {@link Refusal}, except in a {@linkplain Schema.Builder#queryAll query on all shards}, which finds nothing there.
 *
 * <p>A read of an index that is not {@linkplain #isReady ready} throws a {@link Refusal}.
 */
@Stable
public sealed class Reads permits Writes {
    final Layout layout;

    private final StateView view;

    /** True if nothing was ever written, so that the shard's version is unknown and each index is complete. */
    private final boolean blank;

    /** Empty for a query on all shards, which may ask for any key. */
    private final Optional<KeyUse> keys;

    /** Is asked only when the handler asks, because watches share the results of all other runs. */
    private final Supplier<Caller> caller;

    private final CursorSeal seal;

    @SuppressWarnings("checkstyle:ParameterNumber") // It only holds them.
    Reads(
            Layout layout,
            StateView view,
            boolean blank,
            Optional<KeyUse> keys,
            Supplier<Caller> caller,
            CursorSeal seal) {
        this.seal = seal;
        this.caller = caller;
        this.keys = keys;
        this.layout = layout;
        this.view = view;
        this.blank = blank;
    }

    /** Returns the shard's version of the schema. Where a new version changes a rule, the handler keeps the old rule for the old version. */
    public int version() {
        return layout.version();
    }

    /** Returns what has sent this request. If a query calls this, that result is not shared with the watches of other callers. */
    public Caller caller() {
        return caller.get();
    }

    /** Returns the row that has a key. */
    public <K extends Record, R extends Record> Optional<R> get(Table<K, R> table, K key) {
        StoredTable<R> stored = layout.table(table);
        Bytes storeKey = stored.storeKey(key);
        if (!checksOwnership()) {
            return view.get(storeKey).map(stored::decode);
        }
        Bytes routingKey = RoutingKeys.of(storeKey, table.prefix.length());
        checkOwns(routingKey);
        // A query on all shards may ask for any key, and finds only the rows of this shard.
        return keys.isPresent() || view.owns(routingKey) ? view.get(storeKey).map(stored::decode) : Optional.empty();
    }

    /** A request that goes to one shard must not take a row of another for a missing one. */
    final void checkOwns(Bytes routingKey) {
        keys.ifPresent(use -> use.note(() -> routingKey, false));
        if (keys.isPresent() && !view.owns(routingKey)) {
            throw Refusal.of(
                    Refusal.WRONG_SHARD,
                    "the key " + CodecException.quote(routingKey.utf8()) + " belongs to another shard");
        }
    }

    /** Returns false if a row's routing key can neither be refused nor be of interest to a test. */
    boolean checksOwnership() {
        return true;
    }

    private void noteRow(Range<?> range, Bytes key) {
        keys.ifPresent(use -> use.note(() -> RoutingKeys.of(key, range.span.rowKeyOffset(key)), true));
    }

    /** Returns the first row of a range. */
    public <R extends Record> Optional<R> first(Range<R> range) {
        List<R> found = new ArrayList<>(1);
        scan(range, row -> !found.add(row));
        return found.stream().findFirst();
    }

    /** Returns all rows of a range. They must fit the heap, so use {@link #page} for a range that can grow without limit. */
    public <R extends Record> List<R> list(Range<R> range) {
        List<R> rows = new ArrayList<>();
        scan(range, rows::add);
        return List.copyOf(rows);
    }

    /** Counts the rows of a range, in a time that grows with their number. */
    public long count(Range<?> range) {
        checkReadable(range);
        long[] count = {0};
        range.span.scan(view, (key, value) -> {
            noteRow(range, key);
            return ++count[0] > 0;
        });
        return count[0];
    }

    /**
     * Visits the rows of a range in order, until the visitor returns false. A command's visitor may write. The scan then still visits the rows
     * that were in the range at its start, except that a scan of an index skips those that were deleted.
     */
    public <R extends Record> void scan(Range<R> range, Predicate<? super R> visitor) {
        checkReadable(range);
        StoredTable<R> stored = layout.table(range.table);
        range.span.scan(view, (key, value) -> {
            noteRow(range, key);
            Optional<Bytes> row = load(range, key, value);
            return row.isEmpty() || visitor.test(stored.decode(row.get()));
        });
    }

    /**
     * Returns one page of a range. It ends at the limit, after about 1 MiB, or after passing 10,000 rows of another shard.
     *
     * @param after the previous page's {@link Page#next}, or empty for the first page
     * @param limit from 1 to 10,000
     * @throws Refusal if the limit is out of bounds, or the cursor is not from this range. Both may therefore come from a client
     */
    public <R extends Record> Page<R> page(Range<R> range, Optional<String> after, int limit) {
        checkReadable(range);
        StoredTable<R> stored = layout.table(range.table);
        Span span = after.map(cursor -> Cursors.rest(range.span, cursor, seal)).orElse(range.span);
        RawPage raw = span.page(
                view,
                Cursors.checkedLimit(limit),
                (key, value) -> load(range, key, value)
                        .orElseThrow(() ->
                                new MustHaltException("an entry of " + range.index.orElseThrow() + " has no row")));
        raw.rows().forEach(row -> noteRow(range, StoreKeys.join(span.prefix(), row.key())));
        return Page.of(
                        raw.rows().stream().map(row -> stored.decode(row.row())).toList(),
                        raw.rows().stream()
                                .map(row -> Cursors.position(span, row.key()))
                                .toList(),
                        raw.next().map(key -> Cursors.position(span, key)),
                        limit)
                .sealed(seal.sealingKey());
    }

    private Optional<Bytes> load(Range<?> range, Bytes key, Bytes value) {
        return range.index.isEmpty()
                ? Optional.of(value)
                : view.get(StoreKeys.join(range.table.prefix, StoreKeys.tail(key, range.span.rowKeyOffset(key))));
    }

    /**
     * Returns whether an index can be read: the shard has its version, has built it, and has no duplicates if it is unique. A request that is
     * older than the index should check this, and otherwise scan the table.
     */
    public boolean isReady(Index<?> index) {
        return whyUnready(index).isEmpty();
    }

    void checkReadable(Range<?> range) {
        range.routingKey().or(range::laterRoutingKey).ifPresent(this::checkOwns);
        range.interval().ifPresent(interval -> checkOwns(range, interval));
        checkReady(range);
    }

    final void checkOwns(Range<?> range, KeyInterval interval) {
        if (keys.isPresent() && interval.isOpen()) {
            keys.get().noteOpenRange(range.table);
        }
        if (keys.isPresent() && !interval.isOwnedIn(view)) {
            throw Refusal.of(
                    Refusal.WRONG_SHARD,
                    "a range of " + range.table + " includes routing keys of another shard; read it with a queryAll");
        }
    }

    final void checkReady(Range<?> range) {
        layout.checkNotDropped(range.table);
        range.index.flatMap(this::whyUnready).ifPresent(reason -> {
            throw Refusal.of(Refusal.INDEX_NOT_READY, range.index.get() + " is not ready: " + reason);
        });
    }

    private Optional<String> whyUnready(Index<?> index) {
        if (!layout.has(index)) {
            return blank ? Optional.empty() : Optional.of("version " + version() + " does not have it");
        }
        return index.entries.unready(view).map(Reads::describe);
    }

    private static String describe(UnreadyIndex index) {
        return index.building()
                ? "it is being built"
                : "it is unique, but several rows have the values " + String.join(", ", index.duplicates());
    }
}
