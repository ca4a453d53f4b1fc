package io.quorate.statemachine.cluster.admin;

import io.quorate.statemachine.cluster.protocol.HandOverOps;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.VersionSupport;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Tells an operator what happens to the messages of shards that were restored without the rest of their route. */
public final class RestoredMessages {
    private RestoredMessages() {}

    public static boolean mayHaveMessages(String application) {
        return !EngineChecks.isBuiltIn(application);
    }

    /** @param restored primaries with a leader */
    public static Optional<String> warning(ClusterCalls calls, Collection<ShardId> restored) {
        List<ShardId> affected =
                restored.stream().filter(shard -> exchanges(calls, shard)).toList();
        return affected.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "the shards " + affected
                                + " may exchange messages with shards that have not gone back with them. In a route of feature level "
                                + VersionSupport.SERVICES
                                + ", the nodes send again what the senders still keep, and 'quorate status' reports the rest as a possible_loss");
    }

    /** A shard that does not answer must not fail a finished restore, so it counts as one that does. */
    private static boolean exchanges(ClusterCalls calls, ShardId shard) {
        try {
            return calls.onLeader(HandOverOps.STATE, new LogOps.Of(shard))
                    .exchangesMessages()
                    .orElse(false);
        } catch (AdminException unknown) {
            return true;
        }
    }
}
