package io.quorate.failover.backup;

import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Sha256;
import io.quorate.wal.ship.ShippedState;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/** Compares a state with the digests of earlier layers, row by row, and uploads the differences as one more layer. */
final class LayerWriter {
    private static final int FIRST_LAYER_OBJECT_BYTES = 4 << 20;
    /** A reader holds one object of each of up to {@link LayeredState#MAX_LAYERS} layers. */
    private static final int OBJECT_BYTES = 512 << 10;
    /** A digest is the beginning of a value's SHA-256. A shorter value is its own digest. */
    private static final int DIGEST_BYTES = 12;

    private final List<ObjectRun> layers = new ArrayList<>();
    private final List<ObjectRun> digestLayers = new ArrayList<>();
    private final long sinceMillis;
    private final MergedRows stored;
    private final ObjectRun.Writer changes;
    private final ObjectRun.Writer digests;
    private final ObjectRun.Writer outlines;
    private final CRC32C checksum = new CRC32C();
    private final MessageDigest sha256 = Sha256.newDigest();
    private Optional<StateRow> nextStored;
    private Optional<StateRow> previous = Optional.empty();
    private Optional<ShippedState.Copy> copy = Optional.empty();
    private long rowBytes;

    /** @param earlier a state with digests, whose layers must be in the place; empty for a full copy */
    LayerWriter(ArchiveStore place, String path, Optional<LayeredState> earlier, long startedMillis)
            throws IOException {
        earlier.ifPresent(state -> {
            layers.addAll(state.base());
            digestLayers.addAll(state.digests().subList(0, layers.size()));
        });
        this.sinceMillis =
                layers.isEmpty() ? startedMillis : earlier.orElseThrow().sinceMillis();
        this.stored = new MergedRows(place, List.copyOf(digestLayers));
        this.nextStored = stored.next();
        this.changes =
                new ObjectRun.Writer(place, path + "/rows", layers.isEmpty() ? FIRST_LAYER_OBJECT_BYTES : OBJECT_BYTES);
        this.digests = new ObjectRun.Writer(place, path + "/digests", OBJECT_BYTES);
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
        copy = Optional.of(part.copy());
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
        Optional<Bytes> digest = row.value().map(this::digestOf);
        boolean isStored = nextStored.isPresent() && nextStored.get().comparePosition(row) == 0;
        if (!isStored || !nextStored.get().value().equals(digest)) {
            changes.add(row::write);
            digests.add(new StateRow(row.keyspace(), row.key(), row.fragment(), digest)::write);
        }
        if (isStored) {
            nextStored = stored.next();
        }
    }

    private Bytes digestOf(Bytes value) {
        if (value.length() < DIGEST_BYTES) {
            return value;
        }
        sha256.update(value.buffer());
        return Bytes.wrap(sha256.digest(), 0, DIGEST_BYTES);
    }

    private void removeStored() throws IOException {
        StateRow removal = nextStored.orElseThrow().removal();
        changes.add(removal::write);
        digests.add(removal::write);
        nextStored = stored.next();
    }

    LayeredState finish() throws IOException {
        while (nextStored.isPresent()) {
            removeStored();
        }
        ObjectRun layer = changes.finish();
        if (layer.objects() > 0) {
            layers.add(layer);
            digestLayers.add(digests.finish());
        }
        return new LayeredState(
                layers, outlines.finish(), rowBytes, (int) checksum.getValue(), digestLayers, sinceMillis);
    }

    /** Returns where the state stands in its log. */
    ShardExtent.Position position() {
        return ShardExtent.Position.of(copy.orElseThrow());
    }
}
