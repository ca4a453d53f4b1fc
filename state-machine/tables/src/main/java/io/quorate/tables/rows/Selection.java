package io.quorate.tables.rows;

import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Projection;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.rows.RowsException.Reason;
import io.quorate.tables.wire.Catalog;
import io.quorate.tables.wire.Catalog.TableInfo;
import io.quorate.tables.wire.RowQuery;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Some rows of a table, as an operator names them. A scalar or a constant has no quotes, and an empty optional is {@code null}.
 *
 * @param index the order of the rows, if it is not that of their keys. An index leaves out a row in which one of its fields is empty
 * @param prefix the first fields of the index or the key
 * @param where the value that each of these fields must have
 */
public record Selection(String table, Optional<String> index, List<String> prefix, Map<String, String> where) {
    public Selection {
        prefix = List.copyOf(prefix);
        where = Map.copyOf(where);
    }

    /** Selects the rows whose keys begin with the given fields. */
    public static Selection of(String table, List<String> keyPrefix) {
        return new Selection(table, Optional.empty(), keyPrefix, Map.of());
    }

    /** Returns the fields by which the rows are ordered. */
    List<Shape.Field> order(TableInfo info, Catalog catalog) {
        if (index.isEmpty()) {
            return Rows.keyFields(info);
        }
        List<Catalog.IndexInfo> own = catalog.indexes().stream()
                .filter(each -> each.table().equals(info.name()))
                .toList();
        return own.stream()
                .filter(each -> each.name().equals(index.get()))
                .findAny()
                .orElseThrow(() -> new RowsException(
                        Reason.NOT_FOUND,
                        "table " + table + " has no index " + CodecException.quote(index.get()) + ", but only "
                                + own.stream().map(Catalog.IndexInfo::name).toList()))
                .fields()
                .stream()
                .map(name -> Rows.rowFields(info).get(position(info, name)))
                .toList();
    }

    RowQuery.Filter encode(TableInfo info, List<Shape.Field> order) {
        if (prefix.size() > order.size()) {
            throw wrongNumberOfValues(order);
        }
        TupleWriter start = new TupleWriter();
        for (int i = 0; i < prefix.size(); i++) {
            Shape.Field field = order.get(i);
            Projection.copy(field.shape(), new TupleReader(element(field, prefix.get(i))), start);
        }
        List<RowQuery.Condition> conditions = new ArrayList<>();
        where.forEach((name, text) -> conditions.add(condition(info, position(info, name), text)));
        return new RowQuery.Filter(info.storedName(), index, start.toBytes(), conditions);
    }

    RowsException wrongNumberOfValues(List<Shape.Field> order) {
        return new RowsException(
                Reason.BAD_INPUT,
                index.map(name -> "index " + name).orElse("the key of table " + table) + " has the fields "
                        + order.stream().map(Shape.Field::name).toList() + ", but the number of values is "
                        + prefix.size());
    }

    /** Returns the position of a field in the table's rows, from 0. */
    static int position(TableInfo info, String field) {
        List<String> names =
                Rows.rowFields(info).stream().map(Shape.Field::name).toList();
        if (!names.contains(field)) {
            throw new RowsException(
                    Reason.BAD_INPUT,
                    "table " + info.name() + " has no field " + CodecException.quote(field) + ", but only " + names);
        }
        return names.indexOf(field);
    }

    /** Returns whether a row would leave out this value of a field at its end. */
    static boolean isZero(Shape shape, Bytes element) {
        return shape.zero().isPresent() && element.equals(TupleToJson.zero(shape));
    }

    private static RowQuery.Condition condition(TableInfo info, int position, String text) {
        Shape.Field field = Rows.rowFields(info).get(position);
        Shape plain = withoutOptional(field.shape());
        if (!JsonToTuple.isText(plain)) {
            throw new RowsException(
                    Reason.BAD_INPUT, "field " + field.name() + ": a filter cannot compare a record or a collection");
        }
        Bytes value = element(field, text);
        boolean zero = isZero(field.shape(), value);
        return new RowQuery.Condition(position, value, zero, plain == Shape.Scalar.DECIMAL && !zero);
    }

    /** An optional also takes JSON, which tells the string {@code "null"} from no value. */
    private static Bytes element(Shape.Field field, String text) {
        boolean json = text.equals("null") || text.startsWith("\"");
        try {
            return JsonToTuple.argument(json ? field.shape() : withoutOptional(field.shape()), text);
        } catch (CodecException e) {
            throw new RowsException(Reason.BAD_INPUT, e.in(field.name()).getMessage());
        }
    }

    private static Shape withoutOptional(Shape shape) {
        return shape instanceof Shape.OptionalOf optional ? optional.value() : shape;
    }
}
