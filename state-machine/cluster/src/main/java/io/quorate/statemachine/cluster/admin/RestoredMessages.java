package io.quorate.statemachine.cluster.admin;

import io.quorate.statemachine.cluster.protocol.HandOverOps;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Tells an operator what a restore may have done to the messages between shards, each of which has gone back to a moment of its own. */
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
                : Optional.of("the shards " + affected
                        + " may exchange messages, and each went back to a moment of its own. A message is missing if its receiver went back further than its"
                        + " sender. Otherwise it may have been applied although its sending is undone, and is applied twice if"
                        + " a client repeats that command. Check what must agree across shards, such as a sum");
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
