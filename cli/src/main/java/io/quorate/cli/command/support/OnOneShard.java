package io.quorate.cli.command.support;

import io.quorate.topology.ShardId;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** What commands on one shard have in common. */
public abstract class OnOneShard {
    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private Output output;

    @Parameters(index = "0", paramLabel = "SHARD", description = "Name of the shard.")
    private ShardId shard;

    protected ClusterOptions cluster() {
        return cluster;
    }

    protected Output output() {
        return output;
    }

    protected ShardId shard() {
        return shard;
    }
}
