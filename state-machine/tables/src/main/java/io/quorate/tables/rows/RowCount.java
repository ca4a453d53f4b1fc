package io.quorate.tables.rows;

import io.quorate.tables.codec.Shape;
import io.quorate.tables.rows.RowsException.Reason;
import io.quorate.tables.wire.Catalog.TableInfo;
import io.quorate.tables.wire.RowQuery;
import io.quorate.tables.wire.RowQuery.Counted;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A number of rows. The shards count at once, each in steps from its own cursor. A sum cannot be divided between the halves of a split, so
 * the count begins again if the shards change.
 *
 * @param groups the values of the field by which the rows were counted, the most frequent first
 */
public record RowCount(long count, List<Group> groups) {
    private static final int MAX_ATTEMPTS = 10;

    /** @param value as JSON */
    public record Group(String value, long count) {}

    static RowCount of(TableShards shards, TableInfo table, RowQuery.Filter filter, Optional<String> field) {
        Optional<Integer> position = field.map(name -> Selection.position(table, name));
        Optional<Shape.Field> by = position.map(Rows.rowFields(table)::get);
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            Map<Bytes, Long> counts = new TreeMap<>();
            if (countOnce(shards, filter, position, by, counts)) {
                return new RowCount(
                        counts.values().stream().mapToLong(Long::longValue).sum(),
                        by.map(it -> groups(it.shape(), counts)).orElse(List.of()));
            }
        }
        throw new RowsException(
                Reason.FAILED, "the route has changed " + MAX_ATTEMPTS + " times during the count; repeat it later");
    }

    /** Returns false if the shards have changed. */
    private static boolean countOnce(
            TableShards shards,
            RowQuery.Filter filter,
            Optional<Integer> position,
            Optional<Shape.Field> by,
            Map<Bytes, Long> counts) {
        Map<ShardId, Optional<Bytes>> cursors = Map.of();
        Map<ShardId, Counted> finished = new HashMap<>();
        do {
            Map<ShardId, Optional<Bytes>> after = cursors;
            Map<ShardId, Counted> answers = shards.queryEach(
                    shard -> new RowQuery(
                                    new RowQuery.Count(filter, after.getOrDefault(shard, Optional.empty()), position))
                            .encode(),
                    Counted.CODEC::decode,
                    Map.copyOf(finished));
            if (!after.isEmpty() && !answers.keySet().equals(after.keySet())) {
                return false;
            }
            cursors = new HashMap<>();
            for (Map.Entry<ShardId, Counted> answer : answers.entrySet()) {
                Counted step = answer.getValue();
                step.groups().forEach((value, count) -> counts.merge(withZero(by, value), count, Long::sum));
                cursors.put(answer.getKey(), step.next());
                if (step.next().isEmpty()) {
                    finished.put(answer.getKey(), new Counted(Map.of(), Optional.empty()));
                }
            }
            by.ifPresent(field -> checkBounds(field, counts));
        } while (finished.size() < cursors.size());
        return true;
    }

    private static Bytes withZero(Optional<Shape.Field> by, Bytes value) {
        return by.isPresent() && value.isEmpty() ? TupleToJson.zero(by.get().shape()) : value;
    }

    private static void checkBounds(Shape.Field field, Map<Bytes, Long> counts) {
        if (counts.size() > RowQuery.MAX_GROUPS
                || counts.keySet().stream().mapToLong(Bytes::length).sum() > RowQuery.MAX_GROUP_BYTES) {
            throw new RowsException(
                    Reason.BAD_INPUT,
                    "field " + field.name() + " has more than " + RowQuery.MAX_GROUPS + " values, or more than "
                            + RowQuery.MAX_GROUP_BYTES + " bytes of them; select fewer rows, or export the table");
        }
    }

    private static List<Group> groups(Shape shape, Map<Bytes, Long> counts) {
        // Within an optional, a record is read as the nested tuple that it is in a row.
        Shape element = new Shape.OptionalOf(shape);
        return counts.entrySet().stream()
                .sorted(Map.Entry.<Bytes, Long>comparingByValue().reversed())
                .map(it -> new Group(TupleToJson.exactly(element, it.getKey()), it.getValue()))
                .toList();
    }
}
