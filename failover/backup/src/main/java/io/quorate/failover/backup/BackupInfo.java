package io.quorate.failover.backup;

import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Stable;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What the manifest of a finished backup says.
 *
 * @param number from 1, in the order in which the backups of a place began
 * @param started the backup has the writes that were acknowledged before this time
 * @param scheduled whether a schedule made it, so that it shares data with other backups and expires
 * @param gaps what the backup may lack; empty if it is complete, and in backups of release 0.3
 * @param provenRoutes the routes whose shards exchange messages, and were copied so that each message is either applied or pending
 */
@Stable
public record BackupInfo(
        int number,
        ClusterId cluster,
        Instant started,
        boolean scheduled,
        List<Shard> shards,
        List<String> gaps,
        @IfSet List<String> provenRoutes) {
    public BackupInfo {
        shards = List.copyOf(shards);
        gaps = List.copyOf(gaps);
        provenRoutes = List.copyOf(provenRoutes);
    }

    /**
     * One shard of a backup.
     *
     * @param consensus the name of its engine
     * @param bytes the size of its state and striped files
     * @param files the number of its striped files
     * @param archive the state as {@code quorate restore --archive} takes it; empty for a gossip shard, and in a scheduled backup
     */
    public record Shard(ShardId shard, String consensus, long bytes, int files, Optional<String> archive) {}

    /** Returns the size of all shards, including data that other backups share. */
    public long sizeBytes() {
        return shards.stream().mapToLong(Shard::bytes).sum();
    }

    public boolean isComplete() {
        return gaps.isEmpty();
    }
}
