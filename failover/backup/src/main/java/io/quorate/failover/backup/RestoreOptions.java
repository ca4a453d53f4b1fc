package io.quorate.failover.backup;

import io.quorate.topology.ShardId;
import io.quorate.topology.api.Stable;
import java.util.List;
import java.util.Optional;

/**
 * What to restore, and how.
 *
 * @param shards empty for all, together with the cluster's routes, zones and failover policy. A name that no shard of the backup has may be
 *     that of one of its routes, which is then restored with its shards
 * @param files whether to restore striped files
 * @param nodesMayRead whether the backup's place means the same to the nodes, so that they can try to read it themselves
 * @param independent whether to leave out the lineage, so that the shards neither fence nor are fenced by those of other clusters
 * @param name another name for the only one of {@code shards}. Such a copy is always independent, takes writes, and can run beside its original
 */
@Stable
public record RestoreOptions(
        List<ShardId> shards, boolean files, boolean nodesMayRead, boolean independent, Optional<ShardId> name) {
    /** Restores everything, and sends it to the nodes from the caller. */
    public static final RestoreOptions ALL = new RestoreOptions(List.of(), true, false, false);

    public RestoreOptions {
        shards = List.copyOf(shards);
        if (name.isPresent() && shards.size() != 1) {
            throw new IllegalArgumentException("another name needs exactly one chosen shard, not " + shards.size());
        }
    }

    /** Restores the shards under their own names. */
    public RestoreOptions(List<ShardId> shards, boolean files, boolean nodesMayRead, boolean independent) {
        this(shards, files, nodesMayRead, independent, Optional.empty());
    }
}
