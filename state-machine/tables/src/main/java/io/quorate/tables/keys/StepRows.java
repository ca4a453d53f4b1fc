package io.quorate.tables.keys;

import io.quorate.statemachine.app.StateView;
import io.quorate.tables.wire.Reserved.RawRow;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The rows that one step of a trim or an index build handles, including those of other shards.
 *
 * @param next where the following step begins, or empty after the last one
 */
public record StepRows(List<RawRow> rows, Optional<Bytes> next) {
    // Replicas with different builds must take the same steps, so these limits must not change.
    static final int MAX_ROWS = 1000;
    static final int MAX_BYTES = 1 << 20;

    public static StepRows read(StateView view, Bytes from, Bytes to) {
        List<RawRow> rows = new ArrayList<>();
        List<Bytes> next = new ArrayList<>(1);
        long[] bytes = {0};
        view.scan(from, Optional.of(to), (key, value) -> {
            if (rows.size() == MAX_ROWS || bytes[0] >= MAX_BYTES) {
                return !next.add(key);
            }
            bytes[0] += key.length() + value.length();
            return rows.add(new RawRow(key, value));
        });
        return new StepRows(rows, next.stream().findFirst());
    }
}
