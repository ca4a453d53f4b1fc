package io.quorate.tables.wire;

import io.quorate.statemachine.app.Inspectable.Backlog;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.VersionSupport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * A request that every table application answers by itself. It is the byte {@code 0xfe}, with which no tuple begins, and then a tuple of the
 * record's name and fields. It names no routing keys, so any shard takes it. A query for an unknown table or outbox fails as malformed, and
 * such a command is refused.
 */
public sealed interface Reserved {
    /** The first byte of each request. */
    Bytes MARK = Bytes.wrap(new byte[] {(byte) 0xfe});

    /** A query, which is answered with a {@link Description}. */
    record Describe() implements Reserved {}

    /**
     * A query for the rows that the shard owns, in the order of their keys. It is answered with a {@link RawPage}.
     *
     * @param keyPrefix a tuple of the key's first fields, or no bytes
     * @param after the {@link RawPage#next} of the previous page, or the key of a row
     * @param limit from 1 to 10,000; a page also ends after about 1 MiB
     */
    record ReadRows(String table, Bytes keyPrefix, Optional<Bytes> after, int limit) implements Reserved {}

    /** A query for the rows whose routing keys the constructor would change. It is answered with {@link Placed}. */
    record Place(String table, List<Bytes> rows) implements Reserved {}

    /** The new routing key of each such row, by its position from 0. */
    record Placed(Map<Integer, Bytes> routingKeys) {
        public static final TupleCodec<Placed> CODEC = Codecs.NEWEST.of(Placed.class);
    }

    /** A command that inserts the rows whose keys are absent, and runs no handler. It is answered with {@link Inserted}. */
    record Insert(String table, List<Bytes> rows) implements Reserved {}

    /**
     * A command with one part of a row that is too large for an {@link Insert}. The last part inserts the row. It needs feature level 13, and
     * is answered with {@link Inserted}.
     *
     * @param row {@link #idOf} the whole row
     * @param position counts the parts from 0
     */
    record InsertPart(String table, UUID row, int position, Bytes part, boolean last) implements Reserved {
        public static UUID idOf(Bytes row) {
            return UUID.nameUUIDFromBytes(row.toArray());
        }
    }

    /**
     * A query for the pending events that the shard owns, which is answered with a {@link RawPage}. An event's key is a tuple of its routing
     * key, its revision and its position.
     */
    record ReadEvents(String outbox, Optional<Bytes> after) implements Reserved {}

    /** A command that deletes the events with these keys. It is answered with no bytes. */
    record Acknowledge(String outbox, List<Bytes> keys) implements Reserved {}

    /** A query, which is answered with {@link Pending}. */
    record CountEvents() implements Reserved {}

    /** The backlog of each outbox. */
    record Pending(List<Backlog> backlogs) {
        public static final TupleCodec<Pending> CODEC = Codecs.NEWEST.of(Pending.class);
    }

    /**
     * The catalog at the shard's version, and the indexes that cannot be read yet.
     *
     * @param forClients has the first name of each table, request and field, so that a client of any build can compare itself with it
     * @param forTools present if renames or drops make the {@link #catalog} another one
     */
    record Description(Catalog forClients, List<UnreadyIndex> unready, Optional<Catalog> forTools) {
        public static final TupleCodec<Description> CODEC = Codecs.NEWEST.of(Description.class);

        /** Returns the catalog with the version's names. It also has dropped commands, and dropped outboxes that still have events. */
        public Catalog catalog() {
            return forTools.orElse(forClients);
        }
    }

    /** An index that is being built, or a unique one that has met duplicates, of whose values the first ten are given as text. */
    record UnreadyIndex(String name, boolean building, List<String> duplicates) {}

    /** A row or an event, as tuples. */
    record RawRow(Bytes key, Bytes row) {}

    /** Some rows, and the last key that was examined if there may be more. A page without rows may have such a key. */
    record RawPage(List<RawRow> rows, Optional<Bytes> next) {
        public static final TupleCodec<RawPage> CODEC = Codecs.NEWEST.of(RawPage.class);
    }

    /**
     * What became of the rows of an {@link Insert}.
     *
     * @param foreign the positions, from 0, of the rows that belong to another shard
     * @param problem the first bad row. The rows before it were handled, and those after it were not
     */
    record Inserted(int inserted, int present, List<Integer> foreign, Optional<Problem> problem) {
        public static final TupleCodec<Inserted> CODEC = Codecs.NEWEST.of(Inserted.class);
    }

    /** Why the row at a position, from 0, cannot be inserted. */
    record Problem(int position, String reason) {}

    default Bytes encode() {
        TupleWriter out = new TupleWriter().raw(MARK);
        ReservedCodec.INSTANCE.write(out, this);
        return out.toBytes();
    }

    /** @throws IllegalArgumentException if the bytes after the {@link #MARK} are malformed */
    static Reserved decode(Bytes request) {
        return decode(request, VersionSupport.SERVICES);
    }

    /** Refuses what a feature level does not have, in the words of the release that ends with that level. */
    static Reserved decode(Bytes request, int featureLevel) {
        return (featureLevel < VersionSupport.SERVICES ? ReservedCodec.BEFORE_SERVICES : ReservedCodec.INSTANCE)
                .decode(request.slice(1, request.length() - 1));
    }
}
