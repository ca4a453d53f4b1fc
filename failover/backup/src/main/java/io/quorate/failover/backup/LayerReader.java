package io.quorate.failover.backup;

import io.quorate.wal.archive.ArchiveDamagedException;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.ship.ShippedState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/** Rebuilds the parts of a state from its layers. It checks the state's checksum before it returns the last part. */
final class LayerReader {
    private final LayeredState state;
    private final MergedRows rows;
    private final ObjectRun.Reader outlines;
    private final CRC32C checksum = new CRC32C();

    LayerReader(ArchiveStore place, LayeredState state) throws IOException {
        this.state = state;
        this.rows = new MergedRows(place, state.layers());
        this.outlines = new ObjectRun.Reader(place, state.outline());
    }

    /** Returns the next part. The caller stops after the last one. */
    ShippedState next() throws IOException {
        PartOutline outline = outlines.next(PartOutline::read).orElseThrow(this::mismatch);
        List<ShippedState.Row> content = new ArrayList<>();
        while (content.size() < outline.rows()) {
            StateRow row = rows.next().orElseThrow(this::mismatch);
            content.add(new ShippedState.Row(row.key(), row.value().orElseThrow()));
        }
        outline.addTo(checksum, content);
        ShippedState part = outline.filledWith(content);
        if (part.last() && (rows.next().isPresent() || (int) checksum.getValue() != state.crc32c())) {
            throw mismatch();
        }
        return part;
    }

    private ArchiveDamagedException mismatch() {
        return new ArchiveDamagedException(state.outline().path(), "its layers do not add up to the saved state");
    }
}
