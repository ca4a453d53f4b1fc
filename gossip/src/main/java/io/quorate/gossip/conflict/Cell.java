package io.quorate.gossip.conflict;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.merge.DataType;
import io.quorate.wal.merge.Dot;
import java.util.Comparator;

/**
 * A value, a set's element or a map's field, tagged with the write that stored it.
 *
 * @param type any but a counter
 * @param name the element or the field's name; no bytes for a value
 * @param value no bytes for an element
 * @param dot the write
 * @param stamp the write's hybrid logical clock
 */
record Cell(DataType type, Bytes name, Bytes value, Dot dot, long stamp) {
    /** Newest first; the dot decides between equal stamps. */
    static final Comparator<Cell> NEWEST_FIRST =
            Comparator.comparingLong(Cell::stamp).thenComparing(Cell::dot).reversed();

    /** The stored order. Only the values of one restored key compare as equal, and they keep their order. */
    static final Comparator<Cell> ORDER =
            Comparator.comparing(Cell::type).thenComparing(Cell::name).thenComparing(NEWEST_FIRST);

    long contentBytes() {
        return (long) name.length() + value.length();
    }
}
