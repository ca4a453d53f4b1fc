package io.quorate.gossip.replication;

import io.quorate.wal.merge.VersionVector;

/** What a replica appends to its log. */
public sealed interface StoredItem permits WriteBatch, StoredItem.Marker {
    /**
     * The replica's state apart from its writes. The last marker of a log counts.
     *
     * @param replicas the newest replica set that it knows
     * @param joined it has caught up far enough to take writes
     * @param floor these writes are in a checkpoint, and the log need not hold them
     */
    record Marker(ReplicaSet replicas, boolean joined, VersionVector floor) implements StoredItem {}
}
