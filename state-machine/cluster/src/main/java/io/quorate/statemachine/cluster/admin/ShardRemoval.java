package io.quorate.statemachine.cluster.admin;

import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Removes a shard, and waits until its members have deleted it. Each member that has done so counts as progress. Blocking. */
public record ShardRemoval(ClusterCalls calls, Consumer<String> progress) {
    /** As {@code TypedAdmin.removeShard}. */
    public void remove(ShardId shard) {
        AtomicLong deadline = new AtomicLong(calls.deadline());
        calls.onMetadata(ShardOps.REMOVE, new ShardOps.Name(shard.value(), Optional.empty()));
        progress.accept("waiting for the members of shard " + shard + " to delete it");
        Set<String> seen = new HashSet<>();
        Attempts.eventually(deadline::get, "removal of shard " + shard, () -> {
            for (ShardRecord record : calls.shards(calls.deadline())) {
                if (record.descriptor().shard().equals(shard)) {
                    String remaining = record.textOfRemoving();
                    if (seen.add(remaining)) {
                        deadline.updateAndGet(calls::afterProgress);
                    }
                    throw new AdminException(AdminError.REMOVING, remaining);
                }
            }
            return shard;
        });
    }
}
