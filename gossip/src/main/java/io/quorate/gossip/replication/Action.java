package io.quorate.gossip.replication;

import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import java.util.List;

/** What a {@link GossipReplica} asks of its caller, which must begin the actions in their order. */
public sealed interface Action {
    /** Append the items, sync, and call {@link GossipReplica#persisted}. At most one is outstanding. */
    record Persist(List<StoredItem> items) implements Action {}

    /** Send the messages, or drop them. */
    record Send(Origin to, List<Message> messages) implements Action {}

    /** Apply these synced batches, the replica's own included, in a causal order, and call {@link GossipReplica#applied}. */
    record Deliver(List<WriteBatch> batches) implements Action {}

    /** Read the first batches that {@code have} lacks, and call {@link GossipReplica#rangeRead}. At most one is outstanding per peer. */
    record ReadRange(Origin to, long id, VersionVector have, int maxBytes) implements Action {}

    /** All configured replicas have applied these writes, and this one has applied all concurrent ones, so their tombstones may go. */
    record Stable(VersionVector frontier) implements Action {}

    /**
     * Fetch a checkpoint that covers {@code atLeast}, install it durably, and call {@link GossipReplica#snapshotInstalled}. Call {@link
     * GossipReplica#snapshotFailed} instead if that fails, or if the checkpoint lacks a write that was prepared meanwhile.
     */
    record FetchSnapshot(Origin from, VersionVector atLeast) implements Action {}

    /** A newer replica set is on disk. It may lack this replica. */
    record Reconfigured(ReplicaSet replicas) implements Action {}

    /** Close the replica and show the reason. No action follows. */
    record Halt(String reason) implements Action {}
}
