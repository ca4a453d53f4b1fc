package io.quorate.failover.backup;

import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.ship.ShippedState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Compares a state with layers in the place, row by row, and uploads the differences as one more layer. It reads those layers to their
 * end, so a new backup never builds on a damaged object.
 */
final class LayerWriter {
    private static final int FIRST_LAYER_OBJECT_BYTES = 4 << 20;
    /** A reader holds one object of each of up to {@link LayeredState#MAX_LAYERS} layers. */
    private static final int OBJECT_BYTES = 512 << 10;

    private final List<ObjectRun> base;
    private final MergedRows stored;
    private final ObjectRun.Writer changes;
    private final ObjectRun.Writer outlines;
    private final CRC32C checksum = new CRC32C();
    private Optional<StateRow> nextStored;
    private Optional<StateRow> previous = Optional.empty();
    private long rowBytes;

    LayerWriter(ArchiveStore place, String path, List<ObjectRun> base) throws IOException {
        this.base = base;
        this.stored = new MergedRows(place, base);
        this.nextStored = stored.next();
        this.changes =
                new ObjectRun.Writer(place, path + "/rows", base.isEmpty() ? FIRST_LAYER_OBJECT_BYTES : OBJECT_BYTES);
        this.outlines = new ObjectRun.Writer(place, path + "/outline", OBJECT_BYTES);
    }

    void add(ShippedState part) throws IOException {
        PartOutline outline = PartOutline.of(part);
        outlines.add(outline::write);
        outline.addTo(checksum, part.rows());
        for (ShippedState.Row row : part.rows()) {
            int fragment = part.appends() ? previous.orElseThrow().fragment() + 1 : 0;
            add(new StateRow(part.range().keyspace(), row.key(), fragment, Optional.of(row.value())));
        }
    }

    private void add(StateRow row) throws IOException {
        if (previous.isPresent() && previous.get().comparePosition(row) >= 0) {
            throw new IOException("the node sent the key " + row.key() + " out of order");
        }
        previous = Optional.of(row);
        rowBytes += row.sizeBytes();
        while (nextStored.isPresent() && nextStored.get().comparePosition(row) < 0) {
            removeStored();
        }
        boolean isStored = nextStored.isPresent() && nextStored.get().comparePosition(row) == 0;
        if (!isStored || !nextStored.get().value().equals(row.value())) {
            changes.add(row::write);
        }
        if (isStored) {
            nextStored = stored.next();
        }
    }

    private void removeStored() throws IOException {
        changes.add(nextStored.orElseThrow().removal()::write);
        nextStored = stored.next();
    }

    LayeredState finish() throws IOException {
        while (nextStored.isPresent()) {
            removeStored();
        }
        List<ObjectRun> layers = new ArrayList<>(base);
        ObjectRun layer = changes.finish();
        if (layer.objects() > 0) {
            layers.add(layer);
        }
        return new LayeredState(layers, outlines.finish(), rowBytes, (int) checksum.getValue());
    }
}
