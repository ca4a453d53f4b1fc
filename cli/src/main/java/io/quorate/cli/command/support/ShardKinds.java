package io.quorate.cli.command.support;

import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;

/** Which commands go with which application: what one application's command writes, another could not read. Pure. */
public final class ShardKinds {

    private ShardKinds() {}

    /** Refuses a shard of another application, and says which command to use. */
    public static void require(ShardDescriptor shard, String application) {
        if (!shard.application().equals(application)) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "shard " + shard.shard() + " has application '" + shard.application()
                            + "', and this command is for '" + application + "': use " + advice(shard.application()));
        }
    }

    /** Refuses a shard of a built-in application, which has commands of its own. */
    public static void requireCustom(ShardDescriptor shard) {
        if (ApplicationCatalog.builtIn().names().contains(shard.application())) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "shard " + shard.shard() + " has the built-in application '" + shard.application() + "': use "
                            + advice(shard.application()));
        }
    }

    /** Refuses the cluster's own shard, too. */
    public static void requireWritable(ShardDescriptor shard, String application) {
        require(shard, application);
        if (shard.shard().equals(ShardId.METADATA)) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "shard " + ShardId.METADATA
                            + " is the cluster's own: 'quorate shards' and 'quorate peers' change it");
        }
    }

    /** Refuses a shard that has a leader, and says what to use there. */
    public static void requireMultiMaster(ShardDescriptor shard, String instead) {
        if (!shard.consensus().isMultiMaster()) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "this command is for gossip shards, and shard " + shard.shard() + " uses "
                            + shard.consensus().engine() + ": " + instead);
        }
    }

    private static String advice(String application) {
        return switch (application) {
            case KvApplication.NAME -> "'quorate kv'";
            case LogApplication.NAME -> "'quorate log append' and 'quorate log tail'";
            default -> "'quorate app' or the application's own client; 'quorate log tail' shows its entries";
        };
    }
}
