package io.quorate.statemachine.node.lineage;

import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.node.lineage.core.Family;
import io.quorate.statemachine.node.lineage.core.Side;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ClusterId;
import io.quorate.wal.io.ChecksumHeader;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * What an archive tells a restore of the shard that wrote it last. It is stored as the line {@code QUORATE-ORIGIN 1 CRC32C}, followed by this
 * record as JSON. Pure.
 *
 * @param predecessors the families of the shards whose place it has taken in its cluster; release 0.6 ignores them
 */
public record ArchiveOrigin(
        ClusterId cluster, SavedFamily saved, @IfSet List<SavedFamily> predecessors) {
    static final int MAX_BYTES = 256 << 10;
    private static final ChecksumHeader HEADER = new ChecksumHeader("QUORATE-ORIGIN 1");

    public ArchiveOrigin(ClusterId cluster, SavedFamily saved) {
        this(cluster, saved, List.of());
    }

    /** Returns all the families that a restore adopts. */
    public List<SavedFamily> families() {
        return Stream.concat(Stream.of(saved), predecessors.stream()).toList();
    }

    /** Leaves out a family that is too large. A restore then learns that from the original. */
    public Bytes encode() {
        Bytes whole = print();
        if (whole.length() <= MAX_BYTES) {
            return whole;
        }
        Side side = new Side(cluster, saved.key().shard());
        Family site = SavedFamily.siteOf(side, saved.family().addressesOf(side));
        return new ArchiveOrigin(cluster, new SavedFamily(saved.key(), site, saved.role())).print();
    }

    private Bytes print() {
        return HEADER.wrap(LineageFile.print(this));
    }

    /** @throws IOException if the bytes are damaged, or of a newer version */
    public static ArchiveOrigin decode(Bytes stored) throws IOException {
        String text = stored.length() <= MAX_BYTES ? stored.utf8() : "";
        String json = HEADER.unwrap(text).orElseThrow(() -> new IOException("it is damaged, or of a newer version"));
        try {
            ArchiveOrigin origin = LineageFile.parse(json, ArchiveOrigin.class);
            origin.families().stream()
                    .flatMap(it -> it.family().links().stream())
                    .forEach(link -> ShippedNotes.check(link.attachment()));
            return origin;
        } catch (AdminException | IllegalArgumentException e) {
            throw new IOException("it is malformed: " + e.getMessage(), e);
        }
    }
}
