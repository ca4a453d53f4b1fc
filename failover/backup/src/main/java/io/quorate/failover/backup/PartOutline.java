package io.quorate.failover.backup;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.ShippedState;
import java.util.List;
import java.util.zip.Checksum;

/**
 * A part of a state without its rows.
 *
 * @param header the encoded part, with no row, or with an empty one if the part continues a value
 * @param rows how many rows the part has
 */
record PartOutline(Bytes header, int rows) {
    static PartOutline of(ShippedState part) {
        List<ShippedState.Row> none =
                part.appends() ? List.of(new ShippedState.Row(Bytes.EMPTY, Bytes.EMPTY)) : List.of();
        return new PartOutline(
                with(part, none).encode(Compression.NONE), part.rows().size());
    }

    static PartOutline read(Decoder in) {
        return new PartOutline(in.bytes32(), in.integer());
    }

    void write(Encoder out) {
        out.bytes32(header).number(rows);
    }

    ShippedState filledWith(List<ShippedState.Row> content) {
        return with(ShippedState.decode(header), content);
    }

    /** Adds the part with these rows to the checksum of a state. */
    void addTo(Checksum checksum, List<ShippedState.Row> content) {
        header.addTo(checksum);
        for (ShippedState.Row row : content) {
            row.key().addTo(checksum);
            row.value().addTo(checksum);
        }
    }

    private static ShippedState with(ShippedState part, List<ShippedState.Row> content) {
        return new ShippedState(part.copy(), part.number(), part.last(), part.appends(), part.range(), content);
    }
}
