package io.quorate.tables.wire;

import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A query with which an operator filters or counts rows on a replica, or prepares a {@link Correction}. Each one reads a bounded number of the
 * rows that the shard owns. It has the form of a {@link Reserved} request.
 */
public record RowQuery(Question question) {
    /** The first bytes of each. */
    public static final Bytes START =
            new TupleWriter().raw(Reserved.MARK).string("RowQuery").toBytes();

    /** The most values of one field that a count tells apart. */
    public static final int MAX_GROUPS = 1000;

    /** The most bytes that those values may have together. */
    public static final int MAX_GROUP_BYTES = 1 << 20;

    private static final TupleCodec<Question> CODEC = Codecs.NEWEST.of(Question.class);

    /** What is asked. */
    public sealed interface Question {}

    /** Is answered with a {@link Reserved.RawPage}, whose keys are those of the index if there is one. */
    public record Find(Filter filter, Optional<Bytes> after, int limit) implements Question {}

    /**
     * Is answered with {@link Counted}.
     *
     * @param field the position, from 0, of the field whose values are counted separately
     */
    public record Count(Filter filter, Optional<Bytes> after, Optional<Integer> field) implements Question {}

    /** Reads the row of a key, and runs the constructor on it and on its replacement. It is answered with {@link Checked}. */
    public record Check(String table, Bytes key, Optional<Bytes> replacement) implements Question {}

    /** @param prefix a tuple of the first fields of the index or, without one, of the key */
    public record Filter(String table, Optional<String> index, Bytes prefix, List<Condition> conditions) {}

    /**
     * A field must have a value.
     *
     * @param field its position, from 0
     * @param zero whether the value is the one that a row leaves out at its end
     * @param decimal whether it is a decimal number, which equals the same number with another scale
     */
    public record Condition(int field, Bytes value, boolean zero, boolean decimal) {}

    /**
     * The result of one step.
     *
     * @param groups the rows for each value. No bytes stand for a field that its row leaves out, and for all rows if no field was named
     * @param next the last key that was examined, if there may be more
     */
    public record Counted(Map<Bytes, Long> groups, Optional<Bytes> next) {
        public static final TupleCodec<Counted> CODEC = Codecs.NEWEST.of(Counted.class);
    }

    /**
     * @param unreadable why the replica's build cannot read the stored row
     * @param invalid why the replacement cannot be stored
     */
    public record Checked(Optional<Bytes> row, Optional<String> unreadable, Optional<String> invalid) {
        public static final TupleCodec<Checked> CODEC = Codecs.NEWEST.of(Checked.class);
    }

    public Bytes encode() {
        TupleWriter out = new TupleWriter().raw(START);
        CODEC.write(out, question);
        return out.toBytes();
    }

    /** @throws IllegalArgumentException if the bytes after {@link #START} are malformed */
    public static RowQuery decode(Bytes query) {
        return new RowQuery(CODEC.decode(query.slice(START.length(), query.length() - START.length())));
    }
}
