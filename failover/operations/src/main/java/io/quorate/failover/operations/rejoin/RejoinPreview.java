package io.quorate.failover.operations.rejoin;

import io.quorate.topology.ShardId;
import java.util.List;

/**
 * What a rejoin would take away from a former primary.
 *
 * @param fork the last LSN that the successor is known to have
 * @param lastLsn the former primary's last entry
 * @param exact whether the successor has none of the entries after the fork
 * @param files the striped files, which a rejoin does not save
 * @param version changes if the shard is promoted, recovered or recreated, which it must be to take another write
 */
public record RejoinPreview(ShardId shard, long fork, long lastLsn, boolean exact, List<String> files, String version) {
    public RejoinPreview {
        files = List.copyOf(files);
    }
}
