package io.quorate.wal.segment;

import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Stable;
import java.util.Objects;

/** Whose log it is: stands in every segment, so that files of two shards, or of two lives of one, are never taken for each other. */
@Stable
public record LogIdentity(ClusterId cluster, ShardId shard, Generation generation) {
    public LogIdentity {
        Objects.requireNonNull(cluster, "cluster");
        Objects.requireNonNull(shard, "shard");
        Objects.requireNonNull(generation, "generation");
    }

    @Override
    public String toString() {
        return "shard " + shard + ", generation " + generation + ", cluster " + cluster;
    }
}
