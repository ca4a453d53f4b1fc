package io.quorate.failover.backup;

import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShippedState;
import io.quorate.wal.ship.ShippedState.Range;
import io.quorate.wal.ship.ShippedState.Row;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.UUID;

/** Turns maps into the parts that a node sends, and archives back into parts. */
final class SampleStates {
    private static final int PART_BYTES = 1 << 12;
    private static final ShippedState.Copy COPY =
            new ShippedState.Copy(7, LogHistory.of(new UUID(3, 4)), new Lsn(9), 11, 0);

    private SampleStates() {}

    /** Long values continue in further parts. The last part repeats the first key in another keyspace. */
    static List<ShippedState> parts(SortedMap<Bytes, Bytes> state) {
        return parts(state, COPY);
    }

    static List<ShippedState> parts(SortedMap<Bytes, Bytes> state, ShippedState.Copy copy) {
        List<ShippedState> parts = new ArrayList<>();
        List<Row> rows = new ArrayList<>();
        state.forEach((key, value) -> {
            rows.add(new Row(key, value.slice(0, Math.min(value.length(), PART_BYTES))));
            if (rows.size() == 100 || value.length() > PART_BYTES) {
                add(parts, copy, 0, false, rows);
                rows.clear();
            }
            for (int at = PART_BYTES; at < value.length(); at += PART_BYTES) {
                add(
                        parts,
                        copy,
                        0,
                        true,
                        List.of(new Row(key, value.slice(at, Math.min(PART_BYTES, value.length() - at)))));
            }
        });
        add(parts, copy, 0, false, rows);
        add(parts, copy, 1, false, state.isEmpty() ? List.of() : List.of(new Row(state.firstKey(), Bytes.EMPTY)));
        return parts;
    }

    private static void add(
            List<ShippedState> parts, ShippedState.Copy copy, int keyspace, boolean appends, List<Row> rows) {
        Range range =
                new Range(keyspace, rows.isEmpty() ? Bytes.EMPTY : rows.get(0).key(), Optional.empty());
        parts.add(new ShippedState(copy, parts.size(), keyspace == 1, appends, range, rows));
    }

    static LayeredState write(ArchiveStore place, String path, Optional<LayeredState> base, List<ShippedState> parts)
            throws IOException {
        LayerWriter writer = new LayerWriter(place, path, base, 1);
        for (ShippedState part : parts) {
            writer.add(part);
        }
        return writer.finish();
    }

    static List<ShippedState> read(Archive archive) throws IOException {
        List<ShippedState> parts = new ArrayList<>();
        archive.read(archive.manifest().pieces().get(0), record -> parts.add(ShippedState.decode(record.payload())));
        return parts;
    }
}
