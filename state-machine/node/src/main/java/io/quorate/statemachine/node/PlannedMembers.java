package io.quorate.statemachine.node;

import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.topology.plan.Topology;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Runs the member changes of one plan as a chain: the first change of a shard is conditional on the members that the plan was made
 * for, and each later one on the result of the one before. Owned by one thread.
 */
final class PlannedMembers {
    private final MemberChanges changes;
    private final Map<ShardId, Topology.Shard> planned;
    private final Map<ShardId, ShardMembers> reached = new HashMap<>();

    /** @param planned the shards as the plan saw them; one that is missing is taken as it is found at its first change */
    PlannedMembers(MemberChanges changes, Map<ShardId, Topology.Shard> planned) {
        this.changes = changes;
        this.planned = planned;
    }

    /** Checks a shard that the plan has created: another plan may have created it first, on other nodes. */
    void created(ShardId shard, Topology.Shard form) {
        if (form.members().isEmpty()) {
            return;
        }
        ShardMembers found = changes.members(shard);
        if (!voters(found.roles()).equals(voters(form.members()))) {
            throw MemberCondition.changed(shard, voters(form.members()), found.roles());
        }
        reached.put(shard, found);
    }

    private static Map<NodeId, Role> voters(Map<NodeId, Role> members) {
        Map<NodeId, Role> voters = new TreeMap<>(members);
        voters.values().removeIf(role -> role != Role.VOTER);
        return voters;
    }

    void add(ShardId shard, String address, Role role) {
        reached.put(shard, changes.add(condition(shard), address, role));
    }

    void remove(ShardId shard, NodeId node) {
        reached.put(shard, changes.remove(condition(shard), node));
    }

    private MemberCondition condition(ShardId shard) {
        return new MemberCondition(reached.computeIfAbsent(shard, this::asPlanned), MemberCondition.Scope.MEMBERS);
    }

    private ShardMembers asPlanned(ShardId shard) {
        ShardMembers found = changes.members(shard);
        Optional<Map<NodeId, Role>> expected =
                Optional.ofNullable(planned.get(shard)).map(Topology.Shard::members);
        if (expected.isPresent() && !expected.get().equals(found.roles())) {
            throw MemberCondition.changed(shard, expected.get(), found.roles());
        }
        return found;
    }
}
