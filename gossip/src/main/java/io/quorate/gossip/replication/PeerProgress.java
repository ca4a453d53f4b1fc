package io.quorate.gossip.replication;

import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;

/**
 * What a replica knows of another one.
 *
 * @param origin the other replica
 * @param durable the writes that it has reported on its disk
 * @param configVersion the version of its replica set, or -1 if it has not been heard
 * @param joined it takes writes
 * @param silentMillis the time since its last status, or since this replica learned of it
 */
public record PeerProgress(
        Origin origin, VersionVector durable, long configVersion, boolean joined, long silentMillis) {}
