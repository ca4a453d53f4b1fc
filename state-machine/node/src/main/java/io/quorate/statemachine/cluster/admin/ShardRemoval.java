package io.quorate.statemachine.cluster.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Removes a shard, and waits until its members have deleted it. Each member that has done so counts as progress. Blocking. */
public record ShardRemoval(ClusterCalls calls, Consumer<String> progress) {
    /** As {@link io.quorate.statemachine.node.ClusterAdmin#removeShard}. */
    public void remove(ShardId shard) {
        AtomicLong deadline = new AtomicLong(calls.deadline());
        calls.onLeader(
                MetadataShard.ID, "shards.remove", ClusterCalls.none().put("shard", shard.value()), deadline.get());
        progress.accept("waiting for the members of shard " + shard + " to delete it");
        Set<String> seen = new HashSet<>();
        Attempts.eventually(deadline::get, "removal of shard " + shard, () -> {
            JsonNode list = calls.onLeader(MetadataShard.ID, "shards.list", ClusterCalls.none(), calls.deadline());
            for (JsonNode record : list.path("shards")) {
                if (record.path("descriptor").path("shard").asText().equals(shard.value())) {
                    String remaining = ShardRecord.read((ObjectNode) record).textOfRemoving();
                    if (seen.add(remaining)) {
                        deadline.updateAndGet(calls::afterProgress);
                    }
                    throw new AdminException("REMOVING", remaining);
                }
            }
            return list;
        });
    }
}
