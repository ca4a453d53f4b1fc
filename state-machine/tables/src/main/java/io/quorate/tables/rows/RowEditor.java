package io.quorate.tables.rows;

import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Projection;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.rows.RowsException.Reason;
import io.quorate.tables.wire.Catalog.TableInfo;
import io.quorate.tables.wire.Correction;
import io.quorate.tables.wire.RefusalText;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.tables.wire.RowQuery;
import io.quorate.tables.wire.RowQuery.Checked;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Stores and deletes single rows of one table for an operator. A row is changed only if it is still as it was shown, which the shard checks
 * again when it applies the {@link Correction}. Its methods block, and throw {@link RowsException} if they have changed nothing.
 */
public final class RowEditor {
    private static final String BAD_REQUEST = "bad-request";

    /** @param row the JSON of the row as it was stored, if it is known to be */
    public record Edited(AppendOutcome outcome, Optional<String> row) {}

    private final TableShards shards;
    private final TableInfo table;
    private final Shape.RecordOf shape;

    RowEditor(TableShards shards, TableInfo table) {
        this.shards = shards;
        this.table = table;
        this.shape = (Shape.RecordOf) table.row();
    }

    /** Stores a row whose key is absent. */
    public Edited insert(String row) {
        List<Bytes> fields = parse("the new row", row, List.of());
        return send(keyOf(fields), Optional.empty(), Optional.of(fields));
    }

    /** Replaces the fields that a JSON object gives, and keeps the others, also in nested records. */
    public Edited update(String shown, String changes) {
        List<Bytes> before = parse("the shown row", shown, List.of());
        List<Bytes> after = parse("the new row", changes, before);
        for (Shape.Field field : Rows.keyFields(table)) {
            int position = Selection.position(table, field.name());
            if (!before.get(position).equals(after.get(position))) {
                throw new RowsException(
                        Reason.BAD_INPUT,
                        "field " + field.name() + " is part of the key; put a new row, and delete the old one");
            }
        }
        return send(keyOf(before), Optional.of(before), Optional.of(after));
    }

    public Edited delete(String shown) {
        List<Bytes> before = parse("the shown row", shown, List.of());
        return send(keyOf(before), Optional.of(before), Optional.empty());
    }

    private List<Bytes> parse(String subject, String json, List<Bytes> kept) {
        try {
            return JsonToTuple.changed(shape, json, kept);
        } catch (CodecException e) {
            throw new RowsException(Reason.BAD_INPUT, subject + ": " + e.getMessage());
        }
    }

    private Bytes keyOf(List<Bytes> fields) {
        TupleWriter key = new TupleWriter();
        for (Shape.Field field : Rows.keyFields(table)) {
            Projection.copy(field.shape(), new TupleReader(fields.get(Selection.position(table, field.name()))), key);
        }
        return key.toBytes();
    }

    /** Leaves out trailing zeros, so that a shard at an earlier version takes the row. */
    private Bytes tuple(List<Bytes> fields) {
        int count = fields.size();
        while (count > 1 && Selection.isZero(shape.fields().get(count - 1).shape(), fields.get(count - 1))) {
            count--;
        }
        TupleWriter row = new TupleWriter();
        fields.subList(0, count).forEach(row::raw);
        return row.toBytes();
    }

    private Edited send(Bytes key, Optional<List<Bytes>> shown, Optional<List<Bytes>> fields) {
        Bytes routingKey = RoutingKeys.of(key, 0);
        Optional<Bytes> row = fields.map(this::tuple);
        Optional<Bytes> present = check(routingKey, new RowQuery.Check(table.storedName(), key, row));
        requireAsShown(key, shown, present);
        Correction correction = new Correction(table.storedName(), key, present.map(StoreKeys::fingerprint), row);
        AppendOutcome outcome =
                shards.append(List.of(routingKey), correction.encode()).join();
        if (!(outcome instanceof AppendOutcome.Committed done)) {
            return new Edited(outcome, Optional.empty());
        } else if (done.result().refused()) {
            throw refusal(RefusalText.decode(done.result().value().utf8()), shards.shardOf(routingKey));
        }
        return new Edited(outcome, row.map(any -> Rows.json(table, done.result().value())));
    }

    private Optional<Bytes> check(Bytes routingKey, RowQuery.Check check) {
        Bytes query = new RowQuery(check).encode();
        Checked checked = Rows.askingShards(() -> shards.narrow(routingKey)
                .queryAll(query, Checked.CODEC::decode, Map.of())
                .values()
                .iterator()
                .next());
        if (checked.unreadable().isPresent()) {
            throw new RowsException(Reason.REFUSED, checked.unreadable().get());
        } else if (checked.invalid().isPresent()) {
            throw new RowsException(
                    Reason.BAD_INPUT, "the new row: " + checked.invalid().get());
        }
        return checked.row();
    }

    private void requireAsShown(Bytes key, Optional<List<Bytes>> shown, Optional<Bytes> present) {
        String row = "the row " + StoreKeys.text(key) + " of table " + table.name();
        if (shown.isEmpty() && present.isPresent()) {
            throw new RowsException(Reason.REFUSED, row + " exists; to change it, give it as it was shown, with --was");
        } else if (shown.isPresent() && present.isEmpty()) {
            throw new RowsException(Reason.NOT_FOUND, row + " does not exist");
        } else if (shown.isPresent()) {
            List<Bytes> now = parse("the stored row", Rows.json(table, present.get()), List.of());
            List<String> changed = IntStream.range(0, now.size())
                    .filter(i -> !now.get(i).equals(shown.get().get(i)))
                    .mapToObj(i -> shape.fields().get(i).name())
                    .toList();
            if (!changed.isEmpty()) {
                throw new RowsException(
                        Reason.REFUSED, row + " has changed since it was shown, in " + changed + "; get it again");
            }
        }
    }

    /** A shard below level 13 takes the command for a malformed one, and may give no code. */
    private static RowsException refusal(RefusalText refusal, Optional<ShardId> shard) {
        return new RowsException(
                Reason.REFUSED,
                refusal.code().orElse(BAD_REQUEST).equals(BAD_REQUEST)
                        ? "changing a row needs feature level 13; run 'quorate shards upgrade "
                                + shard.map(ShardId::value).orElse("SHARD") + "'. The shard has answered: "
                                + refusal.message()
                        : refusal.encode());
    }
}
