package io.quorate.cli.command.support;

import io.quorate.topology.ShardId;
import picocli.CommandLine.Parameters;

/** What commands on one shard have in common. */
public abstract class OnOneShard extends OnCluster {
    @Parameters(index = "0", paramLabel = "SHARD", description = "Name of the shard.")
    private ShardId shard;

    protected ShardId shard() {
        return shard;
    }
}
