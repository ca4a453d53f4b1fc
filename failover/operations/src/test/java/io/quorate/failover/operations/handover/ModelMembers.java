package io.quorate.failover.operations.handover;

import io.quorate.failover.operations.handover.ModelPort.Call;
import io.quorate.failover.operations.handover.SafetyRules.Rule;
import io.quorate.statemachine.cluster.metadata.ShardInfo.State;
import io.quorate.statemachine.node.ModelEvacuation;
import io.quorate.statemachine.node.ShardMembers;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Connects an evacuation to the members of a model cluster's shards. */
record ModelMembers(ModelCaller caller, ModelCluster cluster, Predicate<String> locked)
        implements ModelEvacuation.Members {
    private static ShardMembers of(ModelShard shard) {
        return new ShardMembers(shard.id, shard.descriptor.generation(), Set.copyOf(shard.peers));
    }

    @Override
    public List<ShardMembers> all() {
        return caller.send(new Call<>(
                "members",
                cluster,
                ShardId.METADATA,
                false,
                () -> cluster.shards.values().stream()
                        .filter(shard -> shard.state == State.ACTIVE)
                        .map(ModelMembers::of)
                        .toList()));
    }

    @Override
    public void change(ShardMembers expected, ShardMembers next) {
        caller.send(new Call<>("members " + next.roles(), cluster, next.shard(), true, () -> {
            Rule.LAST_COPY_IS_KEPT.check(next.roles().containsValue(Role.VOTER), () -> "no voter is left");
            cluster.find(next.shard())
                    .filter(shard -> of(shard).equals(expected))
                    .ifPresent(shard -> {
                        shard.peers.clear();
                        next.roles()
                                .keySet()
                                .forEach(node -> shard.peers.add(next.on(node).orElseThrow()));
                    });
            return next;
        }));
    }

    @Override
    public boolean isLocked(String lock) {
        return locked.test(lock);
    }

    @Override
    public Peer chooseTarget() {
        boolean drains = caller.task.kind() == ModelTask.Kind.DRAIN;
        return voterOn(new NodeId("n" + (4 + (drains ? caller.world.random.nextInt(3) : 0))));
    }

    @Override
    public Peer voterOn(NodeId node) {
        return cluster.peer(node.value(), Role.VOTER);
    }
}
