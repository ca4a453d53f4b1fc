package io.quorate.tables.keys;

import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.tables.wire.Reserved.RawRow;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Sha256;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * The layout of the store. Each key is a tuple:
 *
 * <pre>
 * (0, "head")                                  the catalog's version and fingerprint
 * (0, "catalog")                               the catalog
 * (0, "revisions")                             after an import or messages: what to add to an LSN, see {@link Revisions}
 * (0, "cursor keys")                           the keys with which commands seal cursors, the newest first
 * (0, "last event")                            the revision of the newest event
 * (0, "outbox", outbox)                        its OutboxLoad
 * (0, "capture", outbox)                       what is due of a captured table, see Captures
 * (0, "import", row, position)                 a part of a large row, until its last one is imported
 * (0, "messages")                              the origin and the size of the MessageQueue
 * (0, "stalled")                               the receivers that take no messages, or none of some request
 * (0, "uncounted")                             the last message for a receiver below feature level 13
 * (0, "holds")                                 the MessageHolds of backups
 * (0, "backfill", table)                       while a backfill runs: the key of the next row to compute
 * (0, "unready", index)                        while the index is built: the key of the next row to add
 * (0, "unready", index, values...)             no bytes; several rows have these values of a unique index
 * (1, table, key fields...)                    the row. The key is also the id of the row's timer
 * (2, outbox, routing key, revision, position) the StoredEvent
 * (2, outbox + " holds", routing key)          the KeyHold of a lease or a pause
 * (2, outbox + " set aside", routing key, revision, position) an event that has failed too often
 * (2, "refused messages", routing key, revision) see RefusedMessages
 * (3, index, values..., key fields...)         no bytes
 * (4, revision, position)                      a pending message, see MessageQueue
 * (5, ...) and (6, ...)                        the marks and the counts of messages, see LedgerKeys
 * (7, journal, number)                         a row of a MessageJournal
 * (8, loss, time, (revision, position))        a message of one of the MessageLosses
 * </pre>
 */
public final class StoreKeys {
    public static final int ROWS = 1;
    public static final int EVENTS = 2;
    public static final int ENTRIES = 3;
    public static final int MESSAGES = 4;
    public static final int JOURNALS = 7;
    public static final int LOST = 8;

    public static final Bytes HEAD = new TupleWriter().integer(0).string("head").toBytes();
    public static final Bytes CATALOG =
            new TupleWriter().integer(0).string("catalog").toBytes();
    public static final Bytes CURSOR_KEYS =
            new TupleWriter().integer(0).string("cursor keys").toBytes();

    static final Bytes REVISIONS =
            new TupleWriter().integer(0).string("revisions").toBytes();
    static final Bytes LAST_EVENT =
            new TupleWriter().integer(0).string("last event").toBytes();

    private static final int FINGERPRINT_BYTES = 16;
    private static final int PAGE_BYTES = 1 << 20;
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,62}");

    private StoreKeys() {}

    public static Bytes start(int kind) {
        return new TupleWriter().integer(kind).toBytes();
    }

    public static Bytes prefix(int kind, String name) {
        return new TupleWriter().integer(kind).string(checkedName(name)).toBytes();
    }

    public static Bytes unready(String index) {
        return new TupleWriter().integer(0).string("unready").string(index).toBytes();
    }

    public static Bytes backfill(String table) {
        return new TupleWriter().integer(0).string("backfill").string(table).toBytes();
    }

    public static String checkedName(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("the name " + CodecException.quote(name)
                    + " must begin with a letter, and have at most 63 lower-case letters, digits and dashes");
        }
        return name;
    }

    public static Bytes join(Bytes first, Bytes second) {
        byte[] both = new byte[first.length() + second.length()];
        first.copyTo(both, 0);
        second.copyTo(both, first.length());
        return Bytes.wrap(both);
    }

    public static Bytes tail(Bytes key, int offset) {
        return key.slice(offset, key.length() - offset);
    }

    /** Reads the rows with a prefix, also those of other shards. A page's keys lack the prefix. */
    public static RawPage page(
            StateView view, Bytes prefix, Optional<Bytes> after, int limit, UnaryOperator<Bytes> value) {
        List<RawRow> rows = new ArrayList<>();
        long[] bytes = {0};
        Bytes from = after.map(last -> successor(join(prefix, last))).orElse(prefix);
        view.scan(from, Optional.of(TupleWriter.endOf(prefix)), (key, row) -> {
            rows.add(new RawRow(tail(key, prefix.length()), value.apply(row)));
            bytes[0] += row.length();
            return rows.size() < limit && bytes[0] < PAGE_BYTES;
        });
        boolean full = rows.size() == limit || bytes[0] >= PAGE_BYTES;
        return new RawPage(rows, full ? Optional.of(rows.get(rows.size() - 1).key()) : Optional.empty());
    }

    /** Returns the least key after this one. */
    public static Bytes successor(Bytes key) {
        return join(key, Bytes.wrap(new byte[1]));
    }

    /** Whether this many keys begin with the elements of a tuple. */
    public static boolean hasAtLeast(StateView view, Bytes prefix, int count) {
        int[] found = {0};
        view.scan(prefix, Optional.of(TupleWriter.endOf(prefix)), (key, value) -> ++found[0] < count);
        return found[0] == count;
    }

    public static Bytes fingerprint(Bytes content) {
        return Bytes.wrap(Sha256.of(content), 0, FINGERPRINT_BYTES);
    }

    /** Shows strings, numbers and UUIDs as text, and the rare other values as the hexadecimal form of their element. */
    public static String text(Bytes tuple) {
        StringJoiner values = new StringJoiner(", ", "(", ")");
        for (TupleReader in = new TupleReader(tuple); in.hasNext(); ) {
            int start = in.position();
            in.skip();
            Bytes element = tuple.slice(start, in.position() - start);
            try {
                values.add(CodecException.quote(RoutingKeys.of(element, 0).utf8()));
            } catch (CodecException other) {
                values.add("0x" + HexFormat.of().formatHex(element.toArray()));
            }
        }
        return values.toString();
    }
}
