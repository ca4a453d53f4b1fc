package io.quorate.gossip.replication;

import io.quorate.wal.merge.VersionVector;
import java.util.Optional;

/**
 * What a replica finds in its log when it starts.
 *
 * @param marker the last marker; empty for a new log
 * @param durable the writes in the log and below its floor
 */
public record LogState(Optional<StoredItem.Marker> marker, VersionVector durable) {
    /** The state of a new log. */
    public static final LogState EMPTY = new LogState(Optional.empty(), VersionVector.EMPTY);

    /** Returns the state after an item was appended. */
    public LogState with(StoredItem item) {
        if (item instanceof StoredItem.Marker newer) {
            return new LogState(Optional.of(newer), durable.join(newer.floor()));
        }
        return new LogState(marker, durable.with(((WriteBatch) item).lastDot()));
    }

    /** Returns the stored replica set; empty for a new log. */
    public Optional<ReplicaSet> replicas() {
        return marker.map(StoredItem.Marker::replicas);
    }

    /** Returns the writes that the log need not hold. */
    public VersionVector floor() {
        return marker.map(StoredItem.Marker::floor).orElse(VersionVector.EMPTY);
    }
}
