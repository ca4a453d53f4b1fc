package io.quorate.tables;

import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.Bytes;
import java.util.Optional;

/** Tells one import command which keys of a table are taken. While they rise into a gap, as those of an export do, one scan serves them all. */
final class Vacancy {
    /** Keys in no order end each gap at once, and a scan then costs more than it saves. */
    private static final int MAX_SCANS = 4;

    private final StateView view;
    private final Bytes end;
    private int scans;
    // Invariant: no row lies between these two, which are both excluded.
    private Bytes gapAfter = Bytes.EMPTY;
    private Bytes gapBefore = Bytes.EMPTY;

    Vacancy(StateView view, Bytes tablePrefix) {
        this.view = view;
        this.end = TupleWriter.endOf(tablePrefix);
    }

    /** The caller may then store a row under this key, and under no other. */
    boolean isTaken(Bytes key) {
        if (key.compareTo(gapAfter) > 0 && key.compareTo(gapBefore) < 0) {
            gapAfter = key;
            return false;
        } else if (scans++ >= MAX_SCANS) {
            return view.get(key).isPresent();
        }
        gapAfter = key;
        gapBefore = end;
        view.scan(key, Optional.of(end), (found, row) -> {
            gapBefore = found;
            return false;
        });
        return gapBefore.equals(key);
    }
}
