package io.quorate.tables.migrations;

import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.keys.MustHaltException;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The function that brings the older rows of a table to one version. From that version on, a row is stored as the byte {@code 0xfe}, with
 * which no tuple begins, the version of the table's latest backfill, and then its fields. Each row thus tells which functions it still needs,
 * so a read computes what no step has stored yet, and no row is computed twice.
 *
 * @param rows the codec of that version, so that the result is the same in a shard that jumps over it
 * @param orders the table, and then the indexes that are read during the steps. The function must keep their fields
 */
public record Backfill<R extends Record>(
        int version, UnaryOperator<R> function, TupleCodec<R> rows, List<Order<R>> orders) {
    private static final Bytes STAMP = Bytes.wrap(new byte[] {(byte) 0xfe});

    /** A table or an index, as a message names it, and a row's key in it. */
    public record Order<R>(String name, Function<R, Bytes> key) {}

    /** Returns the stored form of a row that needs neither this function nor an earlier one. */
    public Bytes stamp(Bytes fields) {
        return new TupleWriter().raw(STAMP).integer(version()).raw(fields).toBytes();
    }

    public boolean isDue(Bytes stored) {
        return !stored.startsWith(STAMP) || new TupleReader(StoreKeys.tail(stored, 1)).integer() < version();
    }

    /** Returns a stored row without its stamp. */
    public static Bytes fieldsOf(Bytes stored) {
        if (!stored.startsWith(STAMP)) {
            return stored;
        }
        TupleReader in = new TupleReader(StoreKeys.tail(stored, 1));
        in.skip();
        return StoreKeys.tail(stored, 1 + in.position());
    }

    /** A failure is not a refusal: that would become history, and no later build could then correct the function. */
    public Bytes apply(R row) {
        List<Bytes> before = places(row);
        List<Bytes> after;
        Bytes fields;
        try {
            R computed = Objects.requireNonNull(function.apply(row), "it has returned null");
            fields = rows.encode(computed);
            after = places(computed);
        } catch (RuntimeException e) {
            throw new MustHaltException(
                    subject(before) + " fails: " + e + ". Start a build that corrects it for such rows", e);
        }
        for (int i = 0; i < before.size(); i++) {
            if (!before.get(i).equals(after.get(i))) {
                throw new MustHaltException(subject(before)
                        + (i == 0
                                ? " changes the key. Start a build in which it does not, and move the row with a command"
                                : " changes the fields of the older "
                                        + orders.get(i).name()
                                        + ". Start a build in which it does not. Before the upgrade, that version can"
                                        + " instead replace the index"));
            }
        }
        return fields;
    }

    /** The row's key, and then its values in each older index. */
    private List<Bytes> places(R row) {
        return orders.stream().map(order -> order.key().apply(row)).toList();
    }

    private String subject(List<Bytes> places) {
        return "for the row " + StoreKeys.text(places.get(0)) + " of "
                + orders.get(0).name() + ", the backfill of version " + version();
    }
}
